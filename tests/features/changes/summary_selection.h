// Generates lines for testing change detection, with a baseline of 150 minutes followed by 30
// minutes to analyze. Both passes of the analysis are computed by brute force.
#pragma once

#include <cmath>
#include <map>

#include "features/changes/detectors/judge.h"
#include "oklog/base/text.h"

namespace oklog::changes {

// Describes identical lines at regular intervals. Minutes are counted from the start of the range.
struct line_flow {
  std::string service;
  std::string text;
  line_level level = line_level::info;
  double per_minute = 10;
  int from = -150;
  int to = 30;
  std::string values = {};  // Such as "a=1 b=2". node, pod, source and version are labels.
  float took_ms = 0;

  pattern_id id() const { return id_of_shape(text); }
  std::vector<line_value> fields() const {
    std::vector<line_value> all;
    for (std::string_view rest = values; !rest.empty();) {
      const std::string name(take_until(rest, '='));
      all.push_back({name, std::string(take_until(rest, ' ')),
                     name == "node" || name == "pod" || name == "source" || name == "version"});
    }
    return all;
  }
  std::uint64_t lines_in(int minute) const {
    if (minute < from || minute >= to) return 0;
    return static_cast<std::uint64_t>(std::ceil((minute - from + 1) * per_minute) -
                                      std::ceil((minute - from) * per_minute));
  }
  bool meets(const std::string& condition) const {
    if (condition.starts_with("_pattern=")) return condition.find(format(id())) != condition.npos;
    if (condition.starts_with("level>=")) return level >= level_of_word(condition.substr(7));
    if (condition.starts_with("took_ms>")) return took_ms > std::stod(condition.substr(8));
    return (" service_name=" + service + " " + values + " ").find(" " + condition + " ") !=
           condition.npos;
  }
};
using line_flows = std::vector<line_flow>;

inline std::uint64_t ms_of_minute(int minute) {
  return static_cast<std::uint64_t>(30'000'000 + minute) * 60'000;
}
inline wall_time at_minute(int minute) {
  return from_unix_ms(static_cast<std::int64_t>(ms_of_minute(minute)));
}

inline void count_flow(service_counts& s, const line_flow& flow, std::uint32_t span,
                       std::uint64_t lines) {
  const std::uint64_t errors = flow.level >= line_level::error ? lines : 0;
  s.sampled[span] = s.lines[span] += lines;
  s.errors[span] += errors;
  std::uint32_t shape = 0;
  while (shape < s.shapes.size() && s.shapes[shape].text != flow.text) ++shape;
  const interval_counts none(s.lines.size());
  if (shape == s.shapes.size()) {
    s.shapes.push_back({flow.id(), flow.text, flow.level, flow.text.starts_with("GET"), none});
  }
  s.shapes[shape].lines[span] += lines;
  if (const std::optional<unit_event> event = unit_event_in(flow.text)) {
    auto unit = std::ranges::find(s.units, event->unit, &unit_counts::name);
    if (unit == s.units.end()) unit = s.units.insert(unit, {event->unit, {none, none, none, none}});
    unit->lines.at(static_cast<std::size_t>(event->kind))[span] += lines;
  }
  duration_counts& took = s.durations.front();
  const auto first = static_cast<std::uint32_t>(took.measures.size());
  if (flow.took_ms > 0) took.measures.resize(first + lines, {span, shape, flow.took_ms});
  for (const line_value& f : flow.fields()) {
    std::size_t v = 0;
    while (v < s.values.size() && (s.values[v].name != f.name || s.values[v].value != f.value)) ++v;
    if (v == s.values.size()) s.values.push_back({f.name, f.value, f.is_label, none, none});
    s.values[v].lines[span] += lines;
    s.values[v].errors[span] += errors;
    took.by_value.resize(s.values.size());
    for (std::uint32_t i = first; i < took.measures.size(); ++i) took.by_value[v].push_back(i);
  }
}

inline overview overview_of_flows(const line_flows& flows, int from = -150, int to = 30) {
  overview all;
  all.begin_ms = ms_of_minute(from);
  all.step_ms = 60'000;
  all.end_ms = ms_of_minute(to);
  all.spans = static_cast<std::uint32_t>(to - from);
  all.range_begin = static_cast<std::uint32_t>(-from);
  std::map<std::string, service_counts> services;
  for (std::uint32_t span = 0; span < all.spans; ++span) {
    for (const line_flow& flow : flows) {
      const std::uint64_t lines = flow.lines_in(from + static_cast<int>(span));
      if (lines == 0) continue;
      service_counts& s = services[flow.service];
      if (s.name.empty()) {
        s.name = flow.service;
        s.lines = s.errors = s.sampled = interval_counts(all.spans);
        s.durations.push_back({"took_ms", "", false, 0.001, {}, {}});
      }
      count_flow(s, flow, span, lines);
    }
  }
  for (auto& [name, service] : services) all.services.push_back(std::move(service));
  return all;
}

inline probe_counts probe_flows(const line_flows& flows, const probe& asked) {
  probe_counts seen;
  std::map<std::string, line_value> values;
  for (int minute = -150; minute < 30; ++minute) {
    const std::uint64_t ms = ms_of_minute(minute);
    if (ms < asked.from_ms || ms >= asked.to_ms) continue;
    for (const line_flow& flow : flows) {
      const std::uint64_t lines = flow.lines_in(minute);
      const auto meets = [&](const std::string& condition) { return flow.meets(condition); };
      if (lines == 0 || !std::all_of(asked.where.begin(), asked.where.end(), meets)) continue;
      if (seen.lines == 0) seen.first_ms = ms;
      seen.last_ms = ms;
      seen.lines += lines;
      if (seen.first_lines.size() < asked.lines_kept) {
        seen.first_lines.push_back({ms, flow.service, flow.id(), flow.text, flow.fields()});
      }
      for (line_value& v : flow.fields()) {
        v.lines = 0;
        values.try_emplace(v.name + "=" + v.value, v).first->second.lines += lines;
      }
    }
  }
  for (const auto& [condition, value] : values) seen.values.push_back(value);
  return seen;
}

inline report judge_flows(const line_flows& flows, const overview& now,
                          const overview* earlier = nullptr) {
  for (candidates found = find_candidates(now, earlier);;) {
    std::vector<probe_counts> seen;
    seen.reserve(found.wanted.size());
    for (const probe& asked : found.wanted) seen.push_back(probe_flows(flows, asked));
    if (!found.is_preliminary) return judge(now, earlier, found, seen);
    found = narrow_candidates(found, seen);
  }
}

}  // namespace oklog::changes
