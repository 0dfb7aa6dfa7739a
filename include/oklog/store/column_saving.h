// What columns would save of the segments that a store keeps as text, estimated from samples.
#pragma once

#include <cstdint>
#include <vector>

#include "oklog/store/compact.h"

namespace oklog {

struct column_saving {
  std::uint64_t file_bytes = 0;   // of all segments
  std::uint64_t saved_bytes = 0;  // of these
};

// Blocking: encodes about 1 MiB of each of the eight largest topics. A topic whose sample cannot be
// read counts as saving nothing.
column_saving estimate_column_saving(const std::vector<segment_ptr>& segments, std::uint64_t seed);

}  // namespace oklog
