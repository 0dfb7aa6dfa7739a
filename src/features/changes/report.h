// Defines the result of `oklog changes`.
#pragma once

#include <cstdint>
#include <vector>

#include "features/changes/finding.h"
#include "oklog/query/coverage.h"

namespace oklog::changes {

enum class history_state : std::uint8_t {
  enough,
  shortened,   // The baseline is shorter than requested, but long enough to use.
  too_little,  // The baseline is too short, so only failed units are reported.
};

struct report {
  std::vector<finding> findings;  // Sorted by importance.
  // Errors that their service has not logged before, but that are not part of any finding.
  std::vector<finding> new_errors;
  bool omits_new_errors = false;  // True if there are more of them than the list may hold.
  wall_time from;                 // The start of the evaluated range and of its first time bucket.
  wall_time to;
  duration span{};
  wall_time usual_from;  // The start of the baseline period.
  wall_time usual_to;
  std::uint64_t lines = 0;  // The number of lines in the evaluated range.
  history_state history = history_state::enough;
  bool coarse = false;   // True if there were too many patterns, values or services to count.
  bool sampled = false;  // True if durations and percentages are based on a sample.
  coverage covered;      // Covers the range and the baseline. Includes notes about drop rules.
  query_stats stats;
};

}  // namespace oklog::changes
