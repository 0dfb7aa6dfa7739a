// Writes and reads the line patterns in a segment's footer (docs/dev/format.md, "Shapes").
#pragma once

#include "oklog/query/shape_table.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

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
