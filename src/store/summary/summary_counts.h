// Counts blocks of files by service from their streams and summaries, without opening them (L7).
#pragma once

#include <span>
#include <vector>

#include "store/scan/scan_search.h"

namespace oklog {

// Adds to `counts` and `stats` every block for which that is enough, and marks it as `finished`.
// Blocking.
void count_by_summaries(const scan_task& task, std::span<const scan_block> blocks,
                        std::vector<bool>& finished, time_histogram& counts, query_stats& stats);

}  // namespace oklog
