#include "features/changes/detectors/slowness.h"

#include <cmath>
#include <numeric>
#include <span>
#include <sstream>

#include "features/changes/detectors/clues.h"

namespace oklog::changes {
namespace {

constexpr std::size_t usual_measures_min = 30;
constexpr std::size_t few_measures = 10;
constexpr double slow_lines_min = 5;
constexpr double noticeable_seconds = 0.005;

using measure_list = std::vector<measure>;  // Sorted by time.

std::span<const measure> measures_in(const measure_list& all, index_interval spans) {
  const auto from = [&](int span) {
    return std::partition_point(all.begin(), all.end(),
                                [&](const measure& m) { return static_cast<int>(m.span) < span; });
  };
  return {from(spans.begin), from(spans.end)};
}

double weight_above(std::span<const measure> some, double limit = -HUGE_VAL) {
  double sum = 0;
  for (const measure& m : some) sum += m.amount > limit ? m.weight : 0;
  return sum;
}

// Returns the number of durations above `limit`, corrected for uneven sampling.
double measures_above(std::span<const measure> some, double limit) {
  return ratio_of(weight_above(some, limit), weight_above(some)) * static_cast<double>(some.size());
}

// Returns zero if `some` is empty.
double weighted_percentile(std::span<const measure> some, std::uint32_t percent) {
  measure_list copy(some.begin(), some.end());
  std::span<measure> rest = copy;
  double wanted = weight_above(rest) * percent / 100;
  while (rest.size() > 1) {
    const std::size_t half = rest.size() / 2;
    std::nth_element(rest.data(), rest.data() + half, rest.data() + rest.size(),
                     [](const measure& a, const measure& b) { return a.amount < b.amount; });
    const double lower = weight_above(rest.first(half));
    rest = lower >= wanted ? rest.first(half) : rest.subspan(half);
    if (lower < wanted) wanted -= lower;
  }
  return rest.empty() ? 0 : rest.front().amount;
}

// The geometric mean is robust against a few huge values. Values below `least` count as `least`.
double geometric_mean(std::span<const measure> some, double least) {
  double sum = 0;
  for (const measure& m : some) sum += std::log(std::max<double>(m.amount, least)) * m.weight;
  return std::exp(ratio_of(sum, weight_above(some)));
}

// Rounds to two significant digits for use in a suggested command. REQUIRES: amount > 0.
double rounded_limit(double amount) {
  const double unit = std::pow(10, std::floor(std::log10(amount)) - 1);
  return std::round(amount / unit) * unit;
}

// The durations from the lines that have one field value or one pattern.
struct measure_group {
  const std::vector<std::uint32_t>* members = nullptr;
  const field_counts* value = nullptr;
  const pattern_interval_counts* shape = nullptr;
};

struct slow_period {
  shift change;
  std::uint32_t percent = 0;
  double limit = 0;
  double amount = 0;
  double usual = 0;
};

class slowness_finder {
 public:
  slowness_finder(const scene& all, const service_scene& service, const duration_counts& field)
      : all_(all),
        s_(service),
        field_(field),
        calm_(service.times.usual_before(service.times.earliest(2))),
        by_shape_(service.shapes.size()) {
    if (measures_in(field.measures, calm_).size() < usual_measures_min) calm_ = s_.times.usual;
    for (std::uint32_t i = 0; i < field.measures.size(); ++i) {
      if (field.measures[i].shape < by_shape_.size())
        by_shape_[field.measures[i].shape].push_back(i);
    }
    for (std::size_t i = 0; i < field.by_value.size(); ++i) {
      add_group({&field.by_value[i], &s_.counts->values[i], nullptr});
    }
    for (std::size_t i = 0; i < by_shape_.size(); ++i) {
      add_group({&by_shape_[i], nullptr, &s_.counts->shapes[i]});
    }
  }

  std::optional<candidate> find() const {
    if (measures_in(field_.measures, calm_).size() < usual_measures_min) return std::nullopt;
    const std::optional<slow_period> whole = test(field_.measures);
    std::optional<candidate> best;
    double best_contrast = evidence_min / 2;
    for (const measure_group& group : groups_) {
      if (group.value != nullptr && names_status(group.value->name)) continue;  // Only an effect.
      const measure_list own = with_history(group);
      const std::optional<slow_period> slow = test(own);
      if (!slow) continue;
      const double contrast = contrast_to_others(group, own, *slow, whole.has_value());
      if (contrast <= best_contrast) continue;
      best_contrast = contrast;
      best = describe(*slow, own, group);
    }
    if (best || !whole || is_other_mix(*whole)) return best;
    return describe(*whole, field_.measures, {});
  }

 private:
  void add_group(const measure_group& group) {
    const std::size_t size = group.members->size();
    if (size >= few_measures / 2 && size < field_.measures.size()) groups_.push_back(group);
  }

  measure_list measures_of(const measure_group& group) const {
    measure_list own;
    own.reserve(group.members->size());
    for (const std::uint32_t i : *group.members) own.push_back(field_.measures[i]);
    return own;
  }

  measure_list measures_outside(const measure_group& group) const {
    measure_list others;
    auto member = group.members->begin();
    for (std::uint32_t i = 0; i < field_.measures.size(); ++i) {
      while (member != group.members->end() && *member < i) ++member;
      if (member == group.members->end() || *member != i) others.push_back(field_.measures[i]);
    }
    return others;
  }

  // Returns the group's durations with a baseline. A new pod or version uses the whole service's
  // baseline, as does a rare value that used to be no slower than the rest. A new path or message
  // does not, because it may be inherently slow.
  measure_list with_history(const measure_group& group) const {
    measure_list own = measures_of(group);
    const auto past = measures_in(own, calm_);
    if (group.value == nullptr || past.size() >= few_measures) return own;
    const auto common = measures_in(field_.measures, calm_);
    const auto later = measures_in(own, {calm_.end, s_.times.range.end});
    if (!is_replica(group)) {
      const double usual = weighted_percentile(past, 50);
      if (past.size() < 2 || measures_above(later, 4 * usual) < slow_lines_min) return own;
      if (weight_above(common, usual) * 4 < weight_above(common)) return own;
    }
    measure_list joined(common.begin(), common.end());
    joined.insert(joined.end(), later.begin(), later.end());
    return joined;
  }

  static bool is_replica(const measure_group& group) {
    return group.value != nullptr &&
           (names_version(group.value->name) || names_place(group.value->name));
  }

  std::optional<slow_period> test(const measure_list& some) const {
    if (measures_in(some, calm_).size() < few_measures) return std::nullopt;
    const auto median = test(some, 50);
    const auto tail = test(some, 95);
    return tail && (!median || tail->change.evidence >= median->change.evidence) ? tail : median;
  }

  std::optional<slow_period> test(const measure_list& some, std::uint32_t percent) const {
    const auto calm = measures_in(some, calm_);
    const double usual = weighted_percentile(calm, percent);
    const double least =
        std::max(2 * usual, usual + ratio_of(noticeable_seconds, field_.unit_seconds));
    if (least <= 0 || !std::isfinite(least)) return std::nullopt;
    const double limit = rounded_limit(least);
    const auto recent = measures_in(some, s_.times.range);
    const double expected = ratio_of(weight_above(calm, limit), weight_above(calm)) *
                            static_cast<double>(recent.size());
    if (measures_above(recent, limit) < expected + std::max(3.0, 2 * std::sqrt(expected))) {
      return std::nullopt;
    }
    prefix_sums slow;
    prefix_sums measured;
    for (int t = 0; t < s_.times.range.end; ++t) {
      const auto of_span = measures_in(some, {t, t + 1});
      slow.append(measures_above(of_span, limit));
      measured.append(static_cast<double>(of_span.size()));
    }
    const bool median = percent == 50;
    const auto rise = find_rise(slow, measured, s_.times,
                                {.factor = median ? 1.5 : 3,
                                 .busiest_factor = median ? 1.2 : 2,
                                 .ranges_back = 2,
                                 .is_share = true});
    if (!rise || rise->lines < slow_lines_min) return std::nullopt;
    const double amount = weighted_percentile(measures_in(some, rise->spans), percent);
    if (amount < least) return std::nullopt;
    return slow_period{*rise, percent, limit, amount, usual};
  }

  // Returns the evidence that the group slowed at least twice as much as the other lines, or zero.
  double contrast_to_others(const measure_group& group, const measure_list& own,
                            const slow_period& slow, bool whole_is_slow) const {
    const measure_list others = measures_outside(group);
    const auto theirs = measures_in(others, slow.change.spans);
    const double usual = weighted_percentile(measures_in(others, calm_), slow.percent);
    const double growth = ratio_of(weighted_percentile(theirs, slow.percent), usual);
    if (slow.amount < 2 * growth * slow.usual) return 0;
    const double their_limit = weighted_percentile(measures_in(others, calm_), 95) * 2;
    const double also_slow = measures_above(theirs, their_limit);
    if (whole_is_slow && (growth >= 2 || also_slow > slow.change.lines) && test(others)) return 0;
    const auto ours = measures_in(own, slow.change.spans);
    // If a field value and a pattern cover the same lines, prefer the value, which explains more.
    const bool telling = group.value != nullptr && !names_sort_of_line(group.value->name);
    return (telling ? 1 : 0.7) * share_evidence(slow.change.lines - slow.change.expected,
                                                static_cast<double>(ours.size()), also_slow,
                                                static_cast<double>(theirs.size()));
  }

  // Returns true if the slowdown is only due to more requests of a new or always slow kind.
  bool is_other_mix(const slow_period& whole) const {
    const auto all_now = measures_in(field_.measures, whole.change.spans);
    const double slow = weight_above(all_now, whole.limit);
    return std::any_of(groups_.begin(), groups_.end(), [&](const measure_group& group) {
      const measure_list own = measures_of(group);
      const auto now = measures_in(own, whole.change.spans);
      const auto past = measures_in(own, calm_);
      if (weight_above(now, whole.limit) < 0.7 * slow) return false;
      if (past.empty())
        return group.shape != nullptr && !test(measures_outside(group)) &&
               weight_above(now) < 0.9 * weight_above(all_now);
      return weighted_percentile(past, 50) * 1.5 >
             std::max(whole.limit, weighted_percentile(now, 50));
    });
  }

  std::string limit_condition(double limit) const {
    const bool in_ms = field_.has_unit && limit < 1;
    std::ostringstream text;
    text.precision(15);
    text << field_.name << '>' << (in_ms ? limit * 1000 : limit);
    if (field_.has_unit) text << (in_ms ? "ms" : "s");
    return text.str();
  }

  candidate describe(const slow_period& slow, const measure_list& some,
                     const measure_group& group) const {
    prefix_sums lines;
    for (int t = 0; t < s_.times.range.end; ++t) {
      lines.append(std::round(weight_above(measures_in(some, {t, t + 1}), slow.limit)));
    }
    candidate c = make_candidate(finding_kind::slower, all_, &s_, slow.change, lines);
    if (group.value != nullptr) c.choose_value(*group.value);
    if (group.shape != nullptr) c.choose_shape(*group.shape);
    c.facts.level = c.gravity = line_level::none;
    c.facts.choice.where.push_back(limit_condition(slow.limit));
    c.facts.choice.extract = field_.extract;
    const bool has_unit = field_.unit_seconds > 0;
    const double unit = has_unit ? field_.unit_seconds : 1;
    c.facts.slower = {field_.name, slow.percent, slow.amount * unit, slow.usual * unit, has_unit};
    const auto now = measures_in(some, slow.change.spans);
    const double least = slow.limit / 100;
    c.slowing = geometric_mean(now, least) / geometric_mean(measures_in(some, calm_), least);
    const auto requests = std::count_if(now.begin(), now.end(), [&](const measure& m) {
      return m.shape < by_shape_.size() && s_.counts->shapes[m.shape].is_access;
    });
    c.is_relay = requests * 2 > std::ssize(now);
    // Demote mild or brief slowdowns, such as from cold caches, garbage collection or load spikes.
    const bool rush = s_.busy_time.in(slow.change.spans) > 1.5 * all_.time.in(slow.change.spans);
    const bool was_mild = slow.change.over && slow.amount < 3 * slow.usual;
    if (was_mild || lines.filled_spans(slow.change.spans) < 3) c.demote(merit::passing);
    if (is_brief(slow.change, lines, all_) || (slow.change.over && rush)) c.demote(merit::faint);
    const auto is_in_debug_line = [&](const measure& m) {
      return m.shape < by_shape_.size() && is_debug(s_.counts->shapes[m.shape].level);
    };
    if (std::ranges::all_of(now, is_in_debug_line)) c.demote(merit::faint);
    return c;
  }

  const scene& all_;
  const service_scene& s_;
  const duration_counts& field_;
  index_interval calm_;  // The part of the baseline before any slowdown can begin.
  std::vector<std::vector<std::uint32_t>> by_shape_;
  std::vector<measure_group> groups_;
};

}  // namespace

std::vector<candidate> find_slowness(const scene& all, const service_scene& service) {
  std::vector<candidate> found;
  for (const duration_counts& field : service.counts->durations) {
    if (auto c = slowness_finder(all, service, field).find()) found.push_back(std::move(*c));
  }
  return found;
}

}  // namespace oklog::changes
