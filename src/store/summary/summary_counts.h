// Counts blocks of files by service from their streams and summaries, without opening them (L7).
#pragma once

#include <span>
#include <vector>

#include "store/scan/scan_search.h"

namespace oklog {

// Whether it is wanted whole, and lies in one span and nowhere else. Reads nothing.
bool may_count_by_summary(const scan_task& task, const scan_block& block);

// Of such blocks, adds to `counts` and `stats` those that need not be opened, and returns their
// numbers. Blocking.
std::vector<std::size_t> count_by_summaries(const scan_task& task,
                                            std::span<const scan_block> blocks,
                                            time_histogram& counts, query_stats& stats);

}  // namespace oklog
