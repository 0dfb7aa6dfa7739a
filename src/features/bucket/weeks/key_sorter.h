// Sorts more numbers than fit into memory: sorted runs go into a file, and are merged. Blocking.
#pragma once

#include <cstdint>
#include <functional>
#include <queue>
#include <vector>

#include "features/bucket/weeks/week_id_table.h"
#include "oklog/env/fs.h"

namespace oklog::bucket {

class key_sorter {
 public:
  // `file` is empty, and borrowed.
  key_sorter(env::file& file, std::size_t memory_bytes);

  // All errors are those of the file, or io if it has changed. Of equal keys, some may be dropped.
  result<> add(std::uint64_t key) {
    keys_.push_back(key);
    return keys_.size() < keys_max_ ? result<>() : write_run();
  }
  std::uint64_t size() const { return written_ + keys_.size(); }
  // After this, keys can only be taken.
  result<> finish();
  const id_key_counts& counts() const { return counts_; }
  // The lowest one. REQUIRES: one is left.
  result<std::uint64_t> take();

 private:
  struct run {
    std::uint64_t next = 0;  // in the file, counted in keys
    std::uint64_t end = 0;
    std::vector<std::uint64_t> loaded = {};
    std::size_t taken = 0;  // of these
    std::uint64_t sum = 0;  // of the keys that are still in the file
  };
  using run_head = std::pair<std::uint64_t, std::size_t>;  // its lowest key, and its index

  result<> write_run();
  result<> advance(std::size_t index);

  env::file& file_;
  std::size_t keys_max_;
  std::vector<std::uint64_t> keys_;
  std::uint64_t written_ = 0;
  id_key_counts counts_ = {};
  std::vector<run> runs_;
  std::priority_queue<run_head, std::vector<run_head>, std::greater<>> heads_;
};

}  // namespace oklog::bucket
