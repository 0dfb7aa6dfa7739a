#include "query/patterns/pattern_scales.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

namespace oklog {
namespace {

// None, trace, debug, info, warn, error, fatal.
constexpr std::array<double, line_levels> severity_weights{1, 0.5, 0.5, 1, 2, 4, 8};

// Returns the random variation to expect in a count, which is two standard deviations.
double chance_in_count(double lines) {
  return 2 * std::sqrt(lines);
}

}  // namespace

pattern_scales::pattern_scales(std::span<const pattern_count_row> rows, bool all_new)
    : all_new_(all_new) {
  for (const pattern_count_row& row : rows) {
    const auto first = std::ranges::find_if(row.counts, [](std::uint64_t n) { return n > 0; });
    first_span_ = std::min(first_span_, static_cast<std::size_t>(first - row.counts.begin()));
  }
}

double pattern_scales::weight_of(const pattern_count_row& row) const {
  const double rise = all_new_ ? static_cast<double>(row.lines) : steepest_rise(row);
  return severity_weights[static_cast<std::size_t>(row.level)] * std::log2(std::max(2.0, rise));
}

// Compares each range of 1, 2, 4 ... time buckets with the time before it, allowing for random
// variation in both. The first bucket may be nearly empty, so its duration is not counted.
double pattern_scales::steepest_rise(const pattern_count_row& row) const {
  const std::size_t spans = row.counts.size();
  std::vector<double> before(spans + 1);
  for (std::size_t i = 0; i < spans; ++i) {
    before[i + 1] = before[i] + static_cast<double>(row.counts[i]);
  }
  double steepest = 0;
  for (std::size_t at = first_span_ + 2; at < spans; ++at) {
    if (row.counts[at] == 0) continue;
    const double usual =
        (before[at] + chance_in_count(before[at]) + 1) / static_cast<double>(at - first_span_ - 1);
    for (std::size_t length = 1; at + length <= spans; length *= 2) {
      const double lines = before[at + length] - before[at];
      const double expected = std::max(1.0, usual * static_cast<double>(length));
      steepest = std::max(steepest, (lines - chance_in_count(lines)) / expected);
    }
  }
  return steepest;
}

}  // namespace oklog
