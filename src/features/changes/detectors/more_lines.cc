#include "features/changes/detectors/more_lines.h"

#include <map>

#include "features/changes/detectors/clues.h"
#include "oklog/base/text.h"

namespace oklog::changes {
namespace {

constexpr int lasting_spans_min = 5;
constexpr double handful_of_lines = 20;
constexpr double outburst_lines = 100;

// Returns true if the rise is long but most of its excess lines fall in just three time buckets.
bool is_few_clumps(const shift& rise, const prefix_sums& lines) {
  if (rise.spans.size() < 8) return false;
  std::vector<double> excess;
  for (int t = rise.spans.begin; t < rise.spans.end; ++t)
    excess.push_back(lines.at(t) - rise.expected / rise.spans.size());
  std::sort(excess.rbegin(), excess.rend());
  return excess[0] + excess[1] + excess[2] >= 0.8 * (rise.lines - rise.expected);
}

class rise_finder {
 public:
  rise_finder(const scene& all, const service_scene& service) : all_(all), s_(service) {}

  std::vector<candidate> find() && {
    for (const message_lines& message : s_.messages) {
      if (is_debug(message.level()) || try_together(message)) continue;
      for (const pattern_lines& pattern : message.patterns) {
        if (!try_pattern(pattern)) try_members(pattern);
      }
    }
    try_all_errors();
    if (!s_.is_new) try_values();
    try_all_lines();
    return std::move(found_);
  }

 private:
  const pattern_interval_counts& shape(std::size_t i) const { return s_.counts->shapes[i]; }

  // Tests a message's patterns together, because they are not merged if it has only a few values.
  bool try_together(const message_lines& message) {
    if (message.patterns.size() < 2 || message.patterns.size() > joined_patterns_max) return false;
    double largest = 0;
    for (const pattern_lines& one : message.patterns) {
      largest = std::max(largest, one.lines.in(s_.times.range));
    }
    // If the message is not new and one of its patterns dominates, report that pattern alone.
    const bool known = message.lines.in(s_.times.usual_before(s_.times.earliest(2))) > 0;
    return (!known || largest < 0.8 * message.lines.in(s_.times.range)) &&
           try_pattern(message.together());
  }

  // Tests the family's patterns one by one. They are not "new", but may be persistent warnings.
  void try_members(const pattern_lines& family) {
    if (family.shape.level < line_level::warn || !family.shape.id.is_family()) return;
    for (const std::size_t i : family.members) {
      if (s_.shapes[i].filled_spans(s_.times.range) >= lasting_spans_min)
        try_pattern(lines_of_shape(*s_.counts, i));
    }
  }

  bool try_pattern(const pattern_lines& tried) {
    const pattern_interval_counts& pattern = tried.shape;
    const prefix_sums& lines = tried.lines;
    if (lines.in(s_.times.range) < 2) return false;
    const bool error = pattern.level >= line_level::error;
    const bool plain = gravity_of(pattern) < line_level::warn;
    const auto rise =
        find_rise(lines, s_.busy_time, s_.times,
                  {.evidence = evidence_min / (plain ? 1 : 2), .ranges_back = error ? 2 : 1});
    if (!rise || (rise->evidence < evidence_min && rise->expected > 0)) return false;
    if (plain && lines.filled_spans(rise->spans) < lasting_spans_min) return false;
    // Every pattern in a new service is new, so report one only if it has a large share of lines.
    const double share = ratio_of(rise->lines, s_.lines.in(rise->spans));
    if (s_.is_new && share < (plain ? 0.9 : error ? 0.05 : 0.2)) return false;
    if (rise->expected == 0 && is_reworded(s_, pattern.level, *rise)) return true;

    const bool told_apart = !s_.counts->lacks_shapes || pattern.level > s_.counts->lacking_level;
    const bool is_new = rise->expected == 0 && told_apart;
    candidate& c = add(is_new ? finding_kind::new_lines : finding_kind::more, *rise, lines);
    c.choose_pattern(tried);
    c.is_relay = is_plain_request(pattern);
    c.worth = plain ? merit_of_plain(c) : merit_of_trouble(c, lines);
    return true;
  }

  bool follows_rollout(const shift& rise) const {
    return s_.rolled_out_in({rise.spans.begin - 3, rise.spans.begin + 3});
  }
  double growth_in(const shift& rise) const {
    return ratio_of(s_.lines.in(rise.spans), expected_in(rise, s_.lines, all_.busy_time));
  }

  merit merit_of_plain(const candidate& c) const {
    if (s_.is_new) return merit::passing;
    if (follows_rollout(c.change) && !c.is_relay && growth_in(c.change) < 2) return merit::faint;
    if (c.change.lines < handful_of_lines && c.change.over) return merit::faint;
    const double many = c.change.expected == 0 ? handful_of_lines : outburst_lines;
    if (!c.change.over) return c.change.lines >= many ? merit::solid : merit::passing;
    return c.change.expected == 0 || c.change.lines >= 10 * c.change.expected ? merit::passing
                                                                              : merit::faint;
  }

  merit merit_of_trouble(const candidate& c, const prefix_sums& lines) const {
    const shift& rise = c.change;
    const bool error = c.gravity >= line_level::error;
    const bool few = rise.lines < handful_of_lines;
    const bool brief = is_brief(rise, lines, all_);
    const int spans = lines.filled_spans(rise.spans);
    if (c.gravity == line_level::fatal) return spans >= 3 || !few ? merit::solid : merit::passing;
    if (rise.evidence < evidence_min) return error && spans >= 4 ? merit::passing : merit::faint;
    // Pods often log warnings and errors while they stop and start.
    if (follows_rollout(rise) && (error ? brief && few : rise.over || few)) return merit::faint;
    if (follows_rollout(rise) && !error && !tells_of_failure(c.facts.pattern))
      return merit::passing;
    // Routine errors come in bursts, so a small number of lines matters only if spread over time.
    const bool known = rise.expected > 0;
    if (known && !few && rise.lines < 10 * rise.expected && is_few_clumps(rise, lines))
      return merit::passing;
    if (!rise.over && (!few || spans >= lasting_spans_min + (known ? 3 : 0))) return merit::solid;
    const double many = brief ? outburst_lines : (known ? 2 : 1) * handful_of_lines;
    if (error && rise.lines >= many) return merit::solid;
    return known && (few || (brief && !error)) ? merit::faint : merit::passing;
  }

  // Returns true if existing candidates at or above `level` account for at least half of the rise.
  bool is_explained(const shift& rise, line_level level) const {
    double excess = 0;
    for (const candidate& c : found_) {
      const index_interval spans = c.change.spans;
      const bool overlaps = spans.begin < rise.spans.end && rise.spans.begin < spans.end;
      if (overlaps && c.gravity >= level && c.change.evidence >= evidence_min) {
        excess += c.excess();
      }
    }
    return excess * 2 >= rise.lines - rise.expected;
  }

  void try_all_errors() {
    const auto rise = find_rise(s_.errors, s_.busy_time, s_.times, {.ranges_back = 2});
    if (!rise || is_explained(*rise, line_level::error)) return;
    if (s_.is_new && rise->lines < 0.05 * s_.lines.in(rise->spans)) return;
    double relayed = 0;
    for (std::size_t i = 0; i < s_.shapes.size(); ++i) {
      if (shape(i).is_access && shape(i).level >= line_level::error) {
        relayed += s_.shapes[i].in(rise->spans);
      }
    }
    candidate& c = add(finding_kind::more, *rise, s_.errors);
    c.choose_errors();
    c.is_relay = relayed * 2 > rise->lines;
    c.worth = merit_of_trouble(c, s_.errors);
  }

  // Finds a message with a changed outcome (status=429, cache=miss), or a flood from one client.
  void try_values() {
    std::map<std::string_view, int> values_of_field;
    for (const field_counts& value : s_.counts->values) ++values_of_field[value.name];
    std::optional<candidate> best;
    for (const field_counts& value : s_.counts->values) {
      if (value.is_label) continue;
      std::optional<candidate> c = try_value(value, values_of_field[value.name] <= 3);
      if (c && (!best || c->change.evidence > best->change.evidence)) best = std::move(c);
    }
    if (best) found_.push_back(std::move(*best));
  }

  std::optional<candidate> try_value(const field_counts& value, bool of_few) const {
    const prefix_sums lines(value.lines);
    const shift range{s_.times.range, s_.times.usual_before(s_.times.earliest(1))};
    if (lines.in(range.spans) < 1.5 * expected_in(range, lines, s_.lines)) return std::nullopt;
    const auto rise =
        find_rise(lines, s_.lines, s_.times, {.line_weight = s_.line_weight, .is_share = true});
    if (!rise || lines.filled_spans(rise->spans) < lasting_spans_min) return std::nullopt;
    if (names_version(value.name) || names_sort_of_line(value.name)) return std::nullopt;
    const bool comes_with_rollout = rise->expected == 0 && follows_rollout(*rise);
    const bool status = names_status(value.name);
    const bool refusal =
        status && value.value.size() == 3 && value.value >= "400" && value.value < "600";
    // A new numeric value is not a flooding client, because it probably names a process or a batch.
    const bool serial = rise->expected == 0 && all_digits(value.value);
    const bool flood = !serial && rise->lines >= outburst_lines && growth_in(*rise) >= 1.5 &&
                       rise->lines * 3 >= s_.lines.in(rise->spans);
    const bool outcome = status || (of_few && rise->expected > 0 && !names_place(value.name));
    if (!refusal && (comes_with_rollout || !(flood || outcome))) return std::nullopt;
    if (is_explained(*rise, line_level::none) || is_due_to_debug(*rise, s_.debug, s_.busy_time))
      return std::nullopt;
    candidate c = make_candidate(finding_kind::more, all_, &s_, *rise, lines);
    c.choose_value(value);
    c.is_relay = refusal;
    if (refusal && value.value >= "500") {
      c.gravity = line_level::error;
    } else if (rise->over) {
      c.worth = merit::faint;
    }
    return c;
  }

  void try_all_lines() {
    const auto rise = find_rise(s_.lines, all_.busy_time, s_.times);
    if (!rise || s_.lines.filled_spans(rise->spans) < lasting_spans_min) return;
    if (is_explained(*rise, line_level::none) || is_due_to_debug(*rise, s_.debug, all_.busy_time))
      return;
    add(finding_kind::more, *rise, s_.lines).worth = rise->over ? merit::faint : merit::passing;
  }

  candidate& add(finding_kind kind, const shift& rise, const prefix_sums& lines) {
    return found_.emplace_back(make_candidate(kind, all_, &s_, rise, lines));
  }

  const scene& all_;
  const service_scene& s_;
  std::vector<candidate> found_;
};

}  // namespace

std::vector<candidate> find_more_lines(const scene& all, const service_scene& service) {
  return rise_finder(all, service).find();
}

}  // namespace oklog::changes
