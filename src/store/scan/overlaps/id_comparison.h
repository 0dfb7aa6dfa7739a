// Finds the blocks that share an id with a block of another file. It reads the ids of each block
// once, in order of time, and keeps a short hash of each until no further block can have it. A
// collision of hashes only makes two blocks seem to share an id. Blocking; one thread at a time.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "oklog/query/coverage.h"
#include "oklog/segment/block_ref.h"

namespace oklog {

class id_comparison {
 public:
  static constexpr std::size_t blocks_max = std::size_t{1} << 21;

  struct block {
    const block_ref* ref = nullptr;        // outlives the comparison
    std::uint64_t from_ms = ulid::ms_max;  // only the ids of these times are compared
    std::uint64_t to_ms = 0;
  };

  // `seconds` takes all ids of one stream and second as equal, and reads little of packed ids.
  enum class precision : std::uint8_t { seconds, ids };

  // REQUIRES: at most blocks_max.
  id_comparison(std::vector<block> blocks, precision by, std::size_t bytes_max);

  precision by() const { return by_; }
  // Those of which it has not shown that they share nothing.
  std::vector<block> suspects() const;

  bool done() const { return next_ == spans_.size(); }
  // A few milliseconds of work. Errors: those of a block; no_space at a limit.
  result<> step(query_stats& stats);
  // `file` is null for blocks in memory. REQUIRES: done().
  bool shares(const block_ref& ref, const data_file* file) const {
    return sharing_.contains({&ref, file});
  }

 private:
  // The time from where the blocks of one step begin to where those of the next one do.
  struct span {
    std::uint64_t from_ms = 0;
    std::size_t blocks_end = 0;
    std::vector<std::uint64_t> marks = {};  // of ids: the hash, and the block in the low bits
  };

  result<> read(std::size_t number, query_stats& stats);
  result<> add_seconds(std::size_t number, std::string_view head);
  void add_marks(std::size_t number, const std::vector<id_run>& runs);
  void note_equal(std::span<const std::uint64_t> marks);

  std::vector<block> blocks_;  // by from_ms
  precision by_;
  std::vector<span> spans_;
  std::size_t next_ = 0;  // span
  std::size_t room_;      // for so many more marks
  std::set<std::pair<const block_ref*, const data_file*>> sharing_;
  std::string buffer_;
};

}  // namespace oklog
