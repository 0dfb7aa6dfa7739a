// Finds the blocks of a count that overlap with other files in time, but share no id with them
// (rule L8). Lists of streams and earlier counts decide what they can; then the seconds of each
// stream are compared, and last the ids. Where that fails or needs too much, blocks just go on
// overlapping: the scan merges them by hashes, and reports those that it cannot read. One thread at
// a time.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "store/scan/block_order.h"
#include "store/scan/overlaps/id_comparison.h"
#include "store/scan/overlaps/overlap_memo.h"

namespace oklog {

class overlap_check {
 public:
  // Reads nothing. `blocks` are from order_blocks(), in ascending order.
  overlap_check(const std::vector<scan_block>& blocks, std::size_t bytes_max);
  overlap_check(const overlap_check&) = delete;
  overlap_check& operator=(const overlap_check&) = delete;

  bool done() const { return !comparison_; }
  // Blocking, for a few milliseconds. REQUIRES: not done().
  void step(query_stats& stats);
  // The numbers of the blocks that are alone in their topic after all. REQUIRES: done().
  std::vector<std::size_t> cleared() const;

 private:
  // The overlapping blocks of one file, or of memory.
  struct file_blocks {
    std::vector<scan_block> blocks;  // by offset; alone_in_topic until something speaks against it
    std::vector<id_comparison::block> compared;  // of each
    key_range ids{ulid_max, ulid_min};
    stream_list streams;  // empty: not known
    bool sorted = false;  // some block is; no other gains from being alone

    void prepare();
    const std::shared_ptr<data_file>& file() const { return blocks.front().ref.file; }
    std::vector<std::uint32_t> meeting(const file_blocks& other) const;
  };
  struct file_pair {
    std::array<file_blocks*, 2> files;
    std::array<std::vector<std::uint32_t>, 2> blocks;  // that may share an id with the other file

    bool on_disk() const { return files[0]->file() && files[1]->file(); }
    paired_offsets offsets() const;
    // fn(side, block) for each of `blocks`.
    template <class Fn>
    void for_each(Fn fn) const;
  };

  void group(const std::vector<scan_block>& blocks);
  bool find_pairs();
  void add_pair(file_blocks& first, file_blocks& second);
  std::vector<id_comparison::block> blocks_to_compare();
  void conclude(const file_pair& pair, bool compared) const;

  std::size_t bytes_max_;
  std::vector<file_blocks> files_;  // by lowest id
  std::vector<file_pair> unknown_;
  std::size_t records_ = 0;
  std::optional<id_comparison> comparison_;
};

}  // namespace oklog
