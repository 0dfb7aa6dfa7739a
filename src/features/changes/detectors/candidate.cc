#include "features/changes/detectors/candidate.h"

#include <cmath>

#include "features/changes/detectors/clues.h"

namespace oklog::changes {

void candidate::choose_value(const field_counts& value) {
  facts.name = value.name;
  facts.value = value.value;
  facts.choice.where.push_back(condition_of(value));
}

void candidate::choose_shape(const pattern_interval_counts& shape, const std::string& further_ids) {
  facts.pattern = shown_shape(shape.text);
  facts.level = shape.level;
  gravity = gravity_of(shape);
  facts.choice.where.push_back("_pattern=" + format(shape.id) + further_ids);
  for (const pattern_interval_counts& other : service->counts->shapes) {
    if (other.id != shape.id || other.level == shape.level) continue;
    facts.choice.where.push_back(
        shape.level == line_level::none ? "!level" : "level=" + std::string(name(shape.level)));
    return;
  }
}

void candidate::choose_pattern(const pattern_lines& pattern) {
  choose_shape(pattern.shape, pattern.further_ids);
  shapes = pattern.members;
}

void candidate::choose_errors() {
  facts.level = gravity = line_level::error;
  facts.choice.where.emplace_back("level>=error");
}

candidate make_candidate(finding_kind kind, const scene& all, const service_scene* service,
                         const shift& change, const prefix_sums& lines) {
  candidate c;
  c.change = change;
  c.service = service;
  finding& f = c.facts;
  f.kind = kind;
  if (service != nullptr) f.service = service->counts->name;
  f.since = all.time_of(change.spans.begin);
  if (change.over) f.until = all.time_of(change.spans.end);
  f.lines = static_cast<std::uint64_t>(lines.in(change.spans));
  f.usual_count = ratio_of(lines.in(change.usual), all.time.in(change.usual));
  f.usual_lines = f.usual_count * all.clock.in(change.spans);
  f.choice = choice_of(all, service, change.spans);
  for (int t = all.times.range.begin; t < all.times.range.end; ++t) {
    f.counts.push_back(static_cast<std::uint64_t>(lines.at(t)));
  }
  return c;
}

line_level gravity_of(const pattern_interval_counts& shape) {
  const bool unmarked = shape.level == line_level::none && !shape.is_access;
  const bool fails = unmarked && tells_of_failure(shape.text) && !is_statistic(shape.text);
  return fails ? line_level::warn : shape.level;
}

bool is_plain_request(const pattern_interval_counts& shape) {
  return shape.is_access && !shape.text.contains('\n');
}

bool begin_together(const candidate& a, const candidate& b) {
  const shift& later = a.change.spans.begin > b.change.spans.begin ? a.change : b.change;
  const double pause = ratio_of(later.spans.size(), std::max(later.lines, later.expected));
  return std::abs(a.change.spans.begin - b.change.spans.begin) <= 3 + std::min(3.0, 2 * pause);
}

bool is_brief(const shift& change, const prefix_sums& lines, const scene& all) {
  const int spans = lines.filled_spans(change.spans);
  return change.over && spans <= 3 && (spans - 1) * all.step() <= std::chrono::minutes(3);
}

bool is_reworded(const service_scene& s, line_level level, const shift& rise) {
  if (!s.rolled_out_in({rise.spans.begin - s.times.range.size(), rise.spans.begin + 3})) {
    return false;
  }
  const double left_max = level >= line_level::error ? 0.3 : 0.7;
  return std::ranges::any_of(s.messages, [&](const message_lines& message) {
    const double usual = expected_in(rise, message.lines, s.busy_time);
    const double left = message.lines.in(rise.spans);
    return message.level() == level && left <= left_max * usual && usual - left >= 0.4 * rise.lines;
  });
}

bool is_due_to_debug(const shift& change, const prefix_sums& debug, const prefix_sums& chances) {
  const double difference = debug.in(change.spans) - expected_in(change, debug, chances);
  const double whole = change.lines - change.expected;
  return whole > 0 ? difference > whole / 2 : difference < whole / 2;
}

line_choice choice_of(const scene& all, const service_scene* service, index_interval spans) {
  line_choice choice;
  if (service != nullptr) choice.where.push_back(service->counts->condition());
  choice.from = all.time_of(spans.begin);
  choice.to = all.time_of(spans.end) - std::chrono::milliseconds(1);
  return choice;
}

std::string condition_of(const field_counts& value) {
  return value.name + "=" + value.value;
}

probe probe_of(const line_choice& choice) {
  return {.where = choice.where,
          .extract = choice.extract,
          .from_ms = static_cast<std::uint64_t>(unix_ms(choice.from)),
          .to_ms = static_cast<std::uint64_t>(unix_ms(choice.to)) + 1,
          .search = choice.search};
}

}  // namespace oklog::changes
