#include "features/changes/detectors/scene.h"

#include "features/changes/detectors/clues.h"
#include "features/changes/detectors/traces.h"

namespace oklog::changes {
namespace {

constexpr std::uint64_t shipping_lag_ms = 120'000;
constexpr double steady_lines_min = 5;  // Lines per time bucket.
// Low traffic cuts the expected count at most to this share, so total silence is still reported.
constexpr double slack_traffic_min = 0.1;
// A service or value is new only if, at its rate, the baseline would have had this many lines.
constexpr double missed_lines_min = 10;

// Measures overall traffic by comparing each steady series of line counts with its baseline rate.
class traffic_meter {
 public:
  void add(const prefix_sums& lines, index_interval usual) {
    const double rate = ratio_of(lines.in(usual), usual.size());
    if (rate >= steady_lines_min && lines.filled_spans(usual) * 2 > usual.size()) {
      steady_.emplace_back(&lines, rate);
    }
  }
  std::size_t size() const { return steady_.size(); }
  // Returns the lower and upper median of the ratios to the baseline. REQUIRES: size() > 0.
  std::pair<double, double> medians(int span) const {
    std::vector<double> ratios;
    ratios.reserve(size());
    for (const auto& [lines, rate] : steady_) ratios.push_back(lines->at(span) / rate);
    std::sort(ratios.begin(), ratios.end());
    return {ratios[(size() - 1) / 2], ratios[size() / 2]};
  }
  bool all_missing(int span) const {
    return std::all_of(steady_.begin(), steady_.end(),
                       [&](const auto& one) { return one.first->at(span) == 0; });
  }

 private:
  std::vector<std::pair<const prefix_sums*, double>> steady_;
};

void weigh_cluster_time(scene& all) {
  traffic_meter traffic;
  for (const service_scene& s : all.services) traffic.add(s.lines, s.times.usual);
  const bool known = traffic.size() >= 2;
  prefix_sums errors;
  for (const service_scene& s : all.services) errors.add(s.errors);
  const double usual_errors = ratio_of(errors.in(all.times.usual), all.times.usual.size());
  for (int t = 0; t < all.times.range.end; ++t) {
    const double length = in_seconds(all.time_of(t + 1) - all.time_of(t)) / in_seconds(all.step());
    const double time = known && all.lines.at(t) == 0 ? 0 : length;
    const auto [low, high] = known ? traffic.medians(t) : std::pair(time, time);
    all.clock.append(length);
    all.time.append(time);
    all.busy_time.append(std::max(time, low));
    // While errors are elevated, low traffic is part of the incident and cannot explain a drop.
    const double slack = errors.at(t) > 3 * usual_errors + 2 ? time : high;
    all.slack_time.append(
        known && traffic.all_missing(t) ? 0 : std::clamp(slack, slack_traffic_min * time, time));
  }
}

void weigh_service_time(service_scene& s, const scene& all) {
  traffic_meter traffic;
  for (std::size_t i = 0; i < s.shapes.size(); ++i) {
    if (s.counts->shapes[i].level < line_level::warn) traffic.add(s.shapes[i], s.times.usual);
  }
  for (int t = 0; t < all.times.range.end; ++t) {
    const double own = traffic.size() > 0 ? traffic.medians(t).first : 0;
    s.busy_time.append(std::max(all.busy_time.at(t), own));
  }
}

// If a service started logging steadily at some point, its baseline excludes the time before that.
void find_service_history(service_scene& s, const scene& all) {
  s.times = all.times;
  const index_interval usual = all.times.usual;
  const index_interval life = s.lines.trimmed({usual.begin, all.times.range.end});
  const double filled = ratio_of(s.lines.filled_spans(life), all.times.range.end - life.begin);
  if (life.begin < usual.end && filled * (life.begin - usual.begin) < missed_lines_min) return;
  s.is_new = life.begin >= std::min(usual.end, all.times.range.begin - baseline_intervals_min);
  const bool only_trouble = s.errors.in(life)*2 > s.lines.in(life);
  if (!s.is_new && !only_trouble) s.times.usual.begin = life.begin;
}

void find_arrivals(service_scene& s) {
  const int end = s.times.range.end;
  for (const field_counts& value : s.counts->values) {
    const auto first = std::find_if(value.lines.begin(), value.lines.end(),
                                    [](std::uint64_t lines) { return lines > 0; });
    const int span = static_cast<int>(first - value.lines.begin());
    if (span < s.times.usual.begin + baseline_intervals_min) continue;
    const double lines = prefix_sums(value.lines).in({span, end});
    const double missed = ratio_of(lines, s.lines.in({span, end})) * s.lines.in({0, span});
    if (missed < missed_lines_min * s.weight_of(value)) continue;
    if (!value.is_label && lines < missed_lines_min) continue;
    if (names_version(value.name) || names_place(value.name)) s.arrivals.push_back({&value, span});
  }
}

}  // namespace

bool service_scene::rolled_out_in(index_interval spans) const {
  return std::any_of(arrivals.begin(), arrivals.end(),
                     [&](const arrival& a) { return spans.has(a.span); });
}

wall_time scene::time_of(int span) const {
  return std::min(from_unix_ms(static_cast<std::int64_t>(counts->begin_ms)) + span * step(),
                  from_unix_ms(static_cast<std::int64_t>(counts->end_ms)));
}

scene make_scene(const overview& counts, int usual_end) {
  scene all;
  all.counts = &counts;
  const index_interval whole{0, static_cast<int>(counts.spans)};
  for (const service_counts& service : counts.services) {
    service_scene& s = all.services.emplace_back();
    s.counts = &service;
    s.lines = prefix_sums(service.lines);
    s.errors = prefix_sums(service.errors);
    for (const pattern_interval_counts& shape : service.shapes) {
      const prefix_sums& lines = s.shapes.emplace_back(shape.lines);
      if (is_debug(shape.level)) s.debug.add(lines);
      if (is_stack_frame(shape.text)) s.frames.add(lines);
    }
    s.messages = group_messages(service);
    s.line_weight =
        std::max(1.0, ratio_of(s.lines.in(whole), prefix_sums(service.sampled).in(whole)));
    all.lines.add(s.lines);
    all.debug.add(s.debug);
  }
  int first = all.lines.trimmed({0, usual_end}).begin;
  if (counts.stored_from_ms) {
    const wall_time stored = from_unix_ms(static_cast<std::int64_t>(*counts.stored_from_ms));
    first = std::min(first, all.span_at(std::max(stored, all.time_of(0))));
  }
  all.times.usual = {first, usual_end};
  all.times.range = {static_cast<int>(counts.range_begin), whole.end};
  all.times.lag = 1 + static_cast<int>(std::min<std::uint64_t>(shipping_lag_ms / counts.step_ms,
                                                               range_spans / 3));
  for (service_scene& s : all.services) find_service_history(s, all);
  weigh_cluster_time(all);
  for (service_scene& s : all.services) {
    weigh_service_time(s, all);
    find_arrivals(s);
  }
  return all;
}

}  // namespace oklog::changes
