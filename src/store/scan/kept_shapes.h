// Writes and reads the line patterns in a segment's footer (docs/dev/format.md, "Shapes").
#pragma once

#include "oklog/query/shape_table.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// The version of the tables in footers. Tables of version `shape_rules` are also readable, but they
// list an entry under the pattern of its first line even if its message is on a later line.
inline constexpr std::uint32_t kept_shapes_version = 3;
static_assert(shape_rules == 2, "give the tables a new version too");

inline constexpr std::size_t kept_shapes_max = 4096;

class shape_collector {
 public:
  void add(const batch& records);
  // Passes the patterns to the writer, unless there were too many, and resets the collector.
  void finish(store_segment_writer& writer);

 private:
  field_reader reader_;
  shape_table shapes_{1, kept_shapes_max};
};

// REQUIRES: the footer's patterns follow the current rules. Fails with `io` or `corruption`.
result<shape_table> read_kept_shapes(const store_segment& segment);

}  // namespace oklog
