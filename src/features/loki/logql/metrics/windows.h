// For a step at time T, a range aggregation uses the window (T - offset - range, T - offset]. Time
// is split into buckets at the window edges, so that each line is counted in only one bucket.
#pragma once

#include <cstdint>

#include "features/loki/logql/metrics/sample_request.h"
#include "oklog/base/result.h"

namespace oklog::logql {

// Rounds the start time down and the end time up to a multiple of the step. Fails with
// errc::invalid if the times are invalid or were more than `steps_max` steps apart.
result<evaluation_times> rounded_to_steps(const evaluation_times& times, std::size_t steps_max);

// REQUIRES for these two functions: `times` has been rounded to steps.
std::uint32_t count_steps(const evaluation_times& times);
std::int64_t time_of_step(const evaluation_times& times, std::uint32_t step);

// The steps from `first` up to, but not including, `end`.
struct step_range {
  std::uint32_t first = 0;
  std::uint32_t end = 0;
};

class windows {
 public:
  windows(const evaluation_times& times, const range_aggregation& range);

  series_axis axis() const;
  // Returns the steps whose windows contain this millisecond.
  step_range steps_at(std::int64_t ms) const;
  // Returns the maximum number of windows that contain the same millisecond.
  std::uint32_t overlap() const;
  std::int64_t width_ms() const { return end_ms_ - begin_ms_; }
  std::int64_t last_ms(std::uint32_t step) const { return end_ms_ + step * step_ms_ - 1; }

 private:
  std::uint32_t steps_;
  std::int64_t step_ms_;   // At least 1.
  std::int64_t begin_ms_;  // The start of the first window.
  std::int64_t end_ms_;    // The exclusive end of the first window.
};

}  // namespace oklog::logql
