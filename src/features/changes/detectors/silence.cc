#include "features/changes/detectors/silence.h"

#include "features/changes/detectors/clues.h"

namespace oklog::changes {
namespace {

constexpr double silent_value_share_min = 0.1;  // As a fraction of the service's baseline lines.

// Returns the part of the fall without any lines, or the whole fall if some lines kept arriving.
index_interval silent_part(const shift& fall, const prefix_sums& lines, int lag) {
  if (fall.over) {
    const index_interval inner{fall.spans.begin + (lines.at(fall.spans.begin) > 0),
                               fall.spans.end - (lines.at(fall.spans.end - 1) > 0)};
    return lines.in(inner) == 0 ? inner : fall.spans;
  }
  const index_interval last{lines.trimmed(fall.spans).end, fall.spans.end};
  return last.size() >= lag && last.size() * 2 >= fall.spans.size() ? last : fall.spans;
}

candidate silent_candidate(const scene& all, const service_scene* service, const shift& whole,
                           const prefix_sums& lines) {
  shift fall = whole;
  fall.spans = silent_part(whole, lines, all.times.lag);
  candidate c = make_candidate(finding_kind::silent, all, service, fall, lines);
  c.change = whole;
  // When comparing with another day, skip the baseline buckets, because join_days() shifted them.
  const int real = all.times.usual.end < all.times.range.begin ? all.times.usual.end : 0;
  c.facts.choice.from = all.time_of(lines.trimmed({real, fall.spans.begin}).end - 1);
  return c;
}

// Returns true if the lines other than debug lines have not become much less frequent.
bool lost_only_debug(const shift& fall, const prefix_sums& lines, const prefix_sums& debug,
                     const prefix_sums& chances) {
  if (debug.in(fall.usual) == 0) return false;
  const double usual = expected_in(fall, lines, chances) - expected_in(fall, debug, chances);
  return usual < 3 || (lines.in(fall.spans) - debug.in(fall.spans)) * 2 > usual;
}

// Returns true if other lines replaced the lost ones, such as lines from the remaining pods.
bool is_made_up_for(const shift& fall, const prefix_sums& peers, const scene& all) {
  const shift lately{fall.spans, {std::max(fall.usual.begin, fall.usual.end - 30), fall.usual.end}};
  const double lost = expected_in(lately, peers, all.slack_time) - peers.in(fall.spans);
  return lost < 0.6 * (fall.expected - fall.lines);
}

bool has_successor(const service_scene& s, const shift& fall, line_level level) {
  for (std::size_t i = 0; i < s.shapes.size(); ++i) {
    const prefix_sums& lines = s.shapes[i];
    if (s.counts->shapes[i].level <= std::max(level, line_level::info) &&
        lines.in(fall.usual) < lines.in(fall.spans) && lines.in(fall.spans) * 2 >= fall.expected) {
      return true;
    }
  }
  return false;
}

// Returns true if the lines continue under another service name, as they do when an agent stops
// naming services after their files or interpreters.
bool was_renamed(const scene& all, const service_scene& s, const shift& fall) {
  return std::ranges::any_of(all.services, [&](const service_scene& other) {
    return std::ranges::any_of(other.counts->values, [&](const field_counts& value) {
      if (!value.is_label || (value.name != "source" && value.name != "app")) return false;
      if (value.value != s.counts->name) return false;
      const prefix_sums lines(value.lines);
      return lines.in(fall.usual) < lines.in(fall.spans) &&
             lines.in(fall.spans) * 2 >= fall.expected;
    });
  });
}

void find_silent_patterns(const scene& all, const service_scene& s, std::vector<candidate>& found) {
  for (std::size_t i = 0; i < s.shapes.size(); ++i) {
    const pattern_interval_counts& shape = s.counts->shapes[i];
    if (shape.level != line_level::info && shape.level != line_level::none) continue;
    const auto fall = find_fall(s.shapes[i], all.slack_time, s.times);
    if (!fall || fall->over || gravity_of(shape) >= line_level::warn) continue;
    if (has_successor(s, *fall, shape.level)) continue;
    candidate& c = found.emplace_back(silent_candidate(all, &s, *fall, s.shapes[i]));
    c.choose_shape(shape);
    c.is_relay = shape.is_access;
    if (fall->expected * 3 < expected_in(*fall, s.lines, all.slack_time)) c.demote(merit::passing);
    if (s.rolled_out_in({fall->spans.begin - 10, fall->spans.begin + 5})) {
      c.worth = c.worth == merit::solid ? merit::passing : merit::faint;
    }
  }
}

void find_silent_values(const scene& all, const service_scene& s, std::vector<candidate>& found) {
  for (const field_counts& value : s.counts->values) {
    if (value.lines.empty() || value.lines.back() > 0) continue;
    const prefix_sums lines(value.lines);
    if (lines.in(s.times.usual) < silent_value_share_min * s.lines.in(s.times.usual)) continue;
    if (names_version(value.name) || names_sort_of_line(value.name)) continue;
    const auto fall = find_fall(lines, all.slack_time, s.times, s.weight_of(value));
    if (!fall || fall->over) continue;
    if (s.rolled_out_in({fall->spans.begin - 10, fall->spans.begin + 5})) continue;
    if (is_due_to_debug(*fall, s.debug, all.slack_time) &&
        lost_only_debug(*fall, s.lines, s.debug, all.slack_time))
      continue;
    prefix_sums peers;
    for (const field_counts& other : s.counts->values) {
      if (other.name == value.name) peers.add(prefix_sums(other.lines));
    }
    const bool replaced = is_made_up_for(*fall, peers, all);
    const bool field_is_gone = peers.in(fall->spans) <= fall->lines;
    if (field_is_gone || (replaced && !names_place(value.name))) continue;
    candidate& c = found.emplace_back(silent_candidate(all, &s, *fall, lines));
    c.choose_value(value);
    // If a field has many values, one of them may pause purely by chance.
    if (replaced || fall->evidence < 2 * evidence_min) c.demote(merit::faint);
  }
}

}  // namespace

std::vector<candidate> find_silence(const scene& all, const service_scene& service) {
  const index_interval usual = service.times.usual;
  if (service.is_new || service.errors.in(usual)*2 > service.lines.in(usual)) return {};
  const auto fall = find_fall(service.lines, all.slack_time, service.times);
  if (fall && was_renamed(all, service, *fall)) return {};
  if (fall && !lost_only_debug(*fall, service.lines, service.debug, all.slack_time)) {
    candidate c = silent_candidate(all, &service, *fall, service.lines);
    // A service that appeared recently and then stopped may just be a finished job.
    if (usual.begin > all.times.usual.begin) c.demote(merit::passing);
    return {c};
  }
  std::vector<candidate> found;
  find_silent_patterns(all, service, found);
  find_silent_values(all, service, found);
  return found;
}

std::vector<candidate> find_general_silence(const scene& all) {
  const auto fall = find_fall(all.lines, all.clock, all.times);
  if (!fall || all.slack_time.in(fall->spans) * 2 > all.clock.in(fall->spans)) return {};
  if (lost_only_debug(*fall, all.lines, all.debug, all.clock)) return {};
  candidate c = silent_candidate(all, nullptr, *fall, all.lines);
  // Some lines still arrive, so the drop may just be a quiet hour.
  if (fall->lines * 20 > fall->expected) c.demote(merit::passing);
  return {c};
}

}  // namespace oklog::changes
