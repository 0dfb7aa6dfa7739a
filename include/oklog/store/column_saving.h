// Estimates from samples how much space columns would save for a store's text segments.
#pragma once

#include <cstdint>
#include <vector>

#include "oklog/store/compact.h"

namespace oklog {

struct column_saving {
  std::uint64_t file_bytes = 0;   // The total size of all segments.
  std::uint64_t saved_bytes = 0;  // The part of `file_bytes` that columns would save.
  std::uint64_t template_bytes = 0;  // The part that templates would save in addition.
};

// Encodes about 1 MiB from each of the eight largest topics, and blocks while doing so. A topic
// whose sample cannot be read is assumed to save nothing.
column_saving estimate_column_saving(const std::vector<segment_ptr>& segments, std::uint64_t seed);

}  // namespace oklog
