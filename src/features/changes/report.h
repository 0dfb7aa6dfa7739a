// The answer to "what changed?". Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "features/changes/finding.h"
#include "oklog/query/coverage.h"

namespace oklog::changes {

enum class history_state : std::uint8_t {
  enough,
  shortened,   // less than was asked for, but enough to judge
  too_little,  // nothing was judged
};

struct report {
  std::vector<finding> findings;  // the weightiest first
  wall_time from;                 // the range that was judged; its first span begins here
  wall_time to;
  duration span{};
  wall_time usual_from;  // what it was compared with
  wall_time usual_to;
  std::uint64_t lines = 0;  // in the range
  history_state history = history_state::enough;
  bool coarse = false;   // there were too many shapes, values or services to count each
  bool sampled = false;  // durations and shares come from some of the lines
  coverage covered;      // of both times, with the sentences of drop rules
  query_stats stats;
};

}  // namespace oklog::changes
