// What rate_counter needs to know of the values of a counter, which starts again at 0 whenever it
// falls. `a + b` is the history of a followed by b.
#pragma once

#include <cstdint>

#include "oklog/query/series_reader.h"

namespace oklog::logql {

struct counter_history {
  timed_value first;
  timed_value last;
  double count = 1;
  double lost = 0;  // the sum of the values before each restart

  static counter_history of(const series_cell& cell);
  // The increase per second in a window that has these values, extrapolated towards its edges as
  // Prometheus does it. 0 if all values are of one millisecond.
  double rate(std::int64_t window_last_ms, std::int64_t window_ms) const;

  friend counter_history operator+(const counter_history& a, const counter_history& b) {
    const double restart = b.first.value < a.last.value ? a.last.value : 0;
    return {a.first, b.last, a.count + b.count, a.lost + restart + b.lost};
  }
};

}  // namespace oklog::logql
