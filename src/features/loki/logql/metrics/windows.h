// The windows of a range aggregation: at the time T of each step, (T - offset - range, T - offset].
// Time is cut into spans at their edges, so that each line is counted once, in its span.
#pragma once

#include <cstdint>

#include "features/loki/logql/metrics/sample_question.h"
#include "oklog/base/result.h"

namespace oklog::logql {

// The first time rounded down and the last one up to a multiple of the step. Error: invalid, also
// if they were more than `steps_max` steps apart.
result<evaluation_times> rounded_to_steps(const evaluation_times& times, std::size_t steps_max);

// These REQUIRE rounded times.
std::uint32_t count_steps(const evaluation_times& times);
std::int64_t time_of_step(const evaluation_times& times, std::uint32_t step);

// From `first` up to, but not including, `end`.
struct step_range {
  std::uint32_t first = 0;
  std::uint32_t end = 0;
};

class windows {
 public:
  windows(const evaluation_times& times, const range_aggregation& range);

  series_axis axis() const;
  // The steps whose windows have this millisecond.
  step_range steps_at(std::int64_t ms) const;
  // The most windows that have the same millisecond.
  std::uint32_t overlap() const;
  std::int64_t width_ms() const { return end_ms_ - begin_ms_; }
  std::int64_t last_ms(std::uint32_t step) const { return end_ms_ + step * step_ms_ - 1; }

 private:
  std::uint32_t steps_;
  std::int64_t step_ms_;   // at least 1
  std::int64_t begin_ms_;  // of the first window
  std::int64_t end_ms_;    // just after it
};

}  // namespace oklog::logql
