#include "features/changes/counts/skimmed.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace oklog::changes {
namespace {

double sum_of_first(const interval_counts& lines, std::uint32_t spans) {
  return static_cast<double>(
      std::accumulate(lines.begin(), lines.begin() + spans, std::uint64_t{0}));
}

// Adds a margin to a count, because the blocks that were read may underrepresent a rare pattern.
double generous(double lines) {
  return lines + std::sqrt(lines + 0.5);
}

void add_share_of(const interval_counts& skimmed, double part, double whole, interval_counts& to) {
  if (part <= 0 || whole <= 0) return;
  const double share = std::min(part / whole, 1.0);
  double due = 0.5;
  std::int64_t given = 0;
  for (std::size_t span = 0; span < to.size(); ++span) {
    due += share * static_cast<double>(skimmed[span]);
    const auto all = static_cast<std::int64_t>(due);
    to[span] += static_cast<std::uint64_t>(all - std::exchange(given, all));
  }
}

void estimate_shapes(const interval_counts& skimmed, line_level level, std::uint32_t before,
                     service_counts& service) {
  double read = 0;
  for (const pattern_interval_counts& shape : service.shapes) {
    if (shape.level == level) read += sum_of_first(shape.lines, before);
  }
  for (pattern_interval_counts& shape : service.shapes) {
    if (shape.level != level || shape.text == skimmed_shape) continue;
    const double own = sum_of_first(shape.lines, before);
    // An error that may be new must remain a candidate, so that its service is counted in full.
    if (own > 0 || level < line_level::error)
      add_share_of(skimmed, generous(own), read, shape.lines);
  }
}

bool estimate_service(service_counts& service, std::uint32_t before) {
  interval_counts lines(service.lines.size());
  interval_counts errors(lines.size());
  for (pattern_interval_counts& shape : service.shapes) {
    if (shape.text != skimmed_shape) continue;
    const interval_counts skimmed = std::exchange(shape.lines, interval_counts(lines.size()));
    estimate_shapes(skimmed, shape.level, before, service);
    add_share_of(skimmed, 1, 1, lines);
    if (shape.level >= line_level::error) add_share_of(skimmed, 1, 1, errors);
  }
  if (sum_of_first(lines, before) == 0) return false;
  const double lines_read = sum_of_first(service.lines, before) - sum_of_first(lines, before);
  const double errors_read = sum_of_first(service.errors, before) - sum_of_first(errors, before);
  for (field_counts& value : service.values) {
    if (value.is_label) continue;
    add_share_of(lines, sum_of_first(value.lines, before), lines_read, value.lines);
    add_share_of(errors, sum_of_first(value.errors, before), errors_read, value.errors);
  }
  return true;
}

}  // namespace

std::set<std::string> estimate_skimmed(overview& all) {
  std::set<std::string> names;
  for (service_counts& service : all.services) {
    service.is_estimated = estimate_service(service, all.range_begin);
    if (service.is_estimated) names.insert(service.name);
  }
  return names;
}

}  // namespace oklog::changes
