#include "features/changes/detectors/other_day.h"

#include <algorithm>
#include <map>

#include "features/changes/counts/dated_names.h"

namespace oklog::changes {
namespace {

// Describes where one day's time buckets go in the joined series.
struct day_placement {
  std::uint32_t from = 0;  // The first of the day's buckets to keep.
  std::uint32_t to = 0;
  std::uint32_t spans = 0;  // The total number of buckets for both days.

  void copy(const interval_counts& day, interval_counts& joined) const {
    joined.resize(spans);
    for (std::size_t t = from; t < day.size(); ++t) joined[t - from + to] = day[t];
  }
};

class service_joiner {
 public:
  void add(const service_counts& day, const day_placement& place) {
    joined_.name = day.name;
    joined_.name_regex = day.name_regex;
    joined_.lacks_shapes |= day.lacks_shapes;
    joined_.lacking_level = std::max(joined_.lacking_level, day.lacking_level);
    place.copy(day.lines, joined_.lines);
    place.copy(day.errors, joined_.errors);
    place.copy(day.sampled, joined_.sampled);
    std::vector<std::uint32_t> shapes;
    for (const pattern_interval_counts& s : day.shapes) {
      const auto [at, added] = shapes_.try_emplace({s.id, s.level}, shapes_.size());
      if (added) joined_.shapes.push_back({s.id, s.text, s.level, s.is_access, {}});
      place.copy(s.lines, joined_.shapes[at->second].lines);
      shapes.push_back(static_cast<std::uint32_t>(at->second));
    }
    std::vector<std::size_t> values;
    for (const field_counts& v : day.values) {
      const auto [at, added] = values_.try_emplace({v.name, v.value}, values_.size());
      if (added) joined_.values.push_back({v.name, v.value, v.is_label, {}, {}});
      place.copy(v.lines, joined_.values[at->second].lines);
      place.copy(v.errors, joined_.values[at->second].errors);
      values.push_back(at->second);
    }
    for (const unit_counts& unit : day.units) {
      const auto [at, added] = units_.try_emplace(unit.name, units_.size());
      if (added) joined_.units.push_back({unit.name, {}});
      for (std::size_t kind = 0; kind < unit_event_kinds; ++kind)
        place.copy(unit.lines.at(kind), joined_.units[at->second].lines.at(kind));
    }
    for (const duration_counts& d : day.durations) add_durations(d, place, shapes, values);
  }

  service_counts take() { return std::move(joined_); }

 private:
  void add_durations(const duration_counts& day, const day_placement& place,
                     const std::vector<std::uint32_t>& shapes,
                     const std::vector<std::size_t>& values) {
    const auto [at, added] =
        durations_.try_emplace({day.name, day.extract, day.has_unit}, durations_.size());
    if (added) {
      joined_.durations.push_back({day.name, day.extract, day.has_unit, day.unit_seconds, {}, {}});
    }
    duration_counts& joined = joined_.durations[at->second];
    const auto first = static_cast<std::uint32_t>(joined.measures.size());
    std::uint32_t skipped = 0;
    for (measure m : day.measures) {
      skipped += m.span < place.from;
      if (m.span < place.from) continue;
      m.span = m.span - place.from + place.to;
      m.shape = m.shape < shapes.size() ? shapes[m.shape] : ~0U;
      joined.measures.push_back(m);
    }
    joined.by_value.resize(values_.size());
    for (std::size_t v = 0; v < day.by_value.size(); ++v) {
      for (const std::uint32_t i : day.by_value[v]) {
        if (i >= skipped) joined.by_value[values[v]].push_back(i - skipped + first);
      }
    }
  }

  service_counts joined_;
  std::map<std::pair<pattern_id, line_level>, std::size_t> shapes_;
  std::map<std::pair<std::string, std::string>, std::size_t> values_;
  std::map<std::tuple<std::string, std::string, bool>, std::size_t> durations_;
  std::map<std::string, std::size_t> units_;
};

}  // namespace

overview join_days(const overview& earlier, const overview& today) {
  const std::uint32_t from = today.range_begin - std::min(today.range_begin, range_spans);
  overview joined;
  joined.step_ms = today.step_ms;
  joined.begin_ms = today.begin_ms + from * today.step_ms - earlier.spans * today.step_ms;
  joined.end_ms = today.end_ms;
  joined.spans = earlier.spans + today.spans - from;
  joined.range_begin = earlier.spans + today.range_begin - from;
  if (earlier.stored_from_ms) {
    joined.stored_from_ms =
        std::max(*earlier.stored_from_ms, earlier.begin_ms) - earlier.begin_ms + joined.begin_ms;
  }
  std::map<std::string, service_joiner> services;
  for (const service_counts& s : earlier.services) {
    services[without_dates(s.name)].add(s, {0, 0, joined.spans});
  }
  for (const service_counts& s : today.services) {
    services[without_dates(s.name)].add(s, {from, earlier.spans, joined.spans});
  }
  for (auto& [name, service] : services) joined.services.push_back(service.take());
  return joined;
}

}  // namespace oklog::changes
