// Writes and reads the line patterns in a segment's footer (docs/dev/format.md, "Shapes").
#pragma once

#include <vector>

#include "oklog/query/shape_table.h"
#include "oklog/query/shortcuts.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// The version of the tables in footers. Tables of version `shape_rules` are also readable, but they
// list an entry under the pattern of its first line even if its message is on a later line.
inline constexpr std::uint32_t kept_shapes_version = 3;
static_assert(shape_rules == 2, "give the tables a new version too");

inline constexpr std::size_t kept_shapes_max = 4096;

// The unmerged patterns of one block, in the order in which they first occur.
struct block_patterns {
  std::vector<pattern_count_row> rows;
};

// Computes the patterns of `block`, which holds `records`. Several threads may call this at once.
// It uses the block's templates unless `disabled` has `template_patterns`. Fails with `corruption`.
result<block_patterns> patterns_of_block(const encoded_block& block, const batch& records,
                                         shortcut_set disabled = {});

class shape_collector {
 public:
  // Returns false once the file has too many patterns, because add() then ignores further blocks.
  bool wants_more() const { return shapes_.ungrouped() == 0; }
  // REQUIRES: the blocks are added in the order in which they are written.
  void add(const block_patterns& patterns);
  // Passes the patterns to the writer, unless there were too many, and resets the collector.
  void finish(store_segment_writer& writer);

 private:
  shape_table shapes_{1, kept_shapes_max};
};

// REQUIRES: the footer's patterns follow the current rules. Fails with `io` or `corruption`.
result<shape_table> read_kept_shapes(const store_segment& segment);

}  // namespace oklog
