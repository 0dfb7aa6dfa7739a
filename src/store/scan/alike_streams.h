// Which streams of a block a question treats alike, so that it does not matter which line is of
// which of them.
#pragma once

#include <cstdint>
#include <vector>

#include "oklog/query/grouping.h"
#include "store/scan/scan_labels.h"

namespace oklog {

// For each stream, the index of the first that is like it. `streams` has one run for each, and
// `choice` was made of it. `by` may be null. REQUIRES: one topic.
std::vector<std::uint32_t> find_alike_streams(const block_columns& streams,
                                              const block_choice& choice, const where_clause& where,
                                              const grouping* by);

}  // namespace oklog
