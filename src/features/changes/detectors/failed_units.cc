#include "features/changes/detectors/failed_units.h"

#include <cstdlib>
#include <map>
#include <set>

#include "features/changes/detectors/clues.h"
#include "features/changes/detectors/folding.h"
#include "oklog/base/text.h"

namespace oklog::changes {
namespace {

// Holds one unit's events from all services, because the journal and a syslog file may both have
// them. `failures` and `kills` count an event once, however many copies of its line there are.
struct unit_history {
  interval_counts failures;
  interval_counts kills;
  prefix_sums lines;
  std::vector<const service_counts*> reporters;

  void add(const service_counts& reporter, const unit_counts& unit) {
    const interval_counts& stops = unit.lines_with(unit_event_kind::termination);
    failures.resize(stops.size());
    kills.resize(stops.size());
    std::uint64_t unmatched_stops = 0;  // The failure that follows may be in the next bucket.
    for (std::size_t t = 0; t < stops.size(); ++t) {
      const std::uint64_t reported = unit.lines_with(unit_event_kind::failure)[t];
      const std::uint64_t excused = std::min(reported, unmatched_stops + stops[t]);
      unmatched_stops = stops[t] - std::min(stops[t], excused);
      kills[t] = std::max(kills[t], unit.lines_with(unit_event_kind::kill)[t]);
      failures[t] = std::max({failures[t], reported - excused, kills[t]});
    }
    for (const interval_counts& some : unit.lines) lines.add(prefix_sums(some));
    reporters.push_back(&reporter);
  }
};

// Returns true if the baseline has three separate episodes of failures, or two that form a regular
// series with the first failure in the range, as those of an hourly job do.
bool fails_routinely(const prefix_sums& failures, const periods& times) {
  const int episode_spans = std::max(3, times.usual.size() / 15);
  std::vector<int> starts;
  for (int t = times.usual.begin; t < times.usual.end; ++t) {
    if (failures.at(t) > 0 && (starts.empty() || t >= starts.back() + episode_spans))
      starts.push_back(t);
  }
  if (starts.size() != 2) return starts.size() > 2;
  const int expected = 2 * starts[1] - starts[0];
  return std::abs(failures.trimmed(times.range).begin - expected) <= 2;
}

std::optional<shift> unusual_failures(const scene& all, const prefix_sums& failures) {
  const index_interval spans = failures.trimmed(all.times.range);
  if (spans.size() == 0) return std::nullopt;
  if (const auto rise = find_rise(failures, all.clock, all.times, {.ranges_back = 2})) return rise;
  if (fails_routinely(failures, all.times)) return std::nullopt;
  return shift{.spans = spans, .usual = all.times.usual, .lines = failures.in(spans), .over = true};
}

std::string unit_event_patterns(std::string_view unit, const unit_history& history,
                                index_interval spans) {
  std::set<pattern_id> ids;
  for (const service_counts* reporter : history.reporters) {
    for (const pattern_interval_counts& shape : reporter->shapes) {
      if (!may_be_unit_event(shape.text) || prefix_sums(shape.lines).in(spans) == 0) continue;
      const std::optional<unit_event> named = unit_event_in(shape.text);
      if (!named || named->unit == unit) ids.insert(shape.id);
    }
  }
  std::string list;
  for (const pattern_id& id : ids) list.append(list.empty() ? "" : ",").append(format(id));
  return list;
}

candidate failed_unit_candidate(const scene& all, std::string_view unit,
                                const unit_history& history, const shift& change) {
  constexpr std::string_view usual_type = ".service";
  candidate c = make_candidate(finding_kind::failed, all, nullptr, change, history.lines);
  finding& f = c.facts;
  f.service = unit.substr(0, unit.size() - (unit.ends_with(usual_type) ? usual_type.size() : 0));
  f.name = "unit";
  f.value = unit;
  const bool was_killed = prefix_sums(history.kills).in(change.spans) > 0;
  f.level = c.gravity = was_killed ? line_level::fatal : line_level::error;
  for (const service_counts* reporter : history.reporters) f.reporters.push_back(reporter->name);
  const std::string patterns = unit_event_patterns(unit, history, change.spans);
  if (!patterns.empty()) f.choice.where.push_back("_pattern=" + patterns);
  f.choice.search = search_for_unit(unit);
  return c;
}

}  // namespace

bool is_service_of_unit(std::string_view service, std::string_view unit) {
  if (unit.starts_with("mariadb") && is_service_of_unit(service, "mysql")) return true;
  const std::vector<std::string_view> parts = split(service, '/');
  return std::ranges::any_of(parts, [unit](std::string_view part) {
    part = part.substr(0, part.rfind(".log"));
    return !part.empty() && unit.starts_with(part) &&
           (unit.size() == part.size() || !is_letter(unit[part.size()]));
  });
}

std::vector<candidate> find_failed_units(const scene& all) {
  std::map<std::string_view, unit_history> units;
  for (const service_scene& s : all.services) {
    for (const unit_counts& unit : s.counts->units) units[unit.name].add(*s.counts, unit);
  }
  std::vector<candidate> found;
  for (const auto& [unit, history] : units) {
    std::optional<shift> change = unusual_failures(all, prefix_sums(history.failures));
    // A unit that often exits with an error may still crash for the first time.
    if (!change) change = unusual_failures(all, prefix_sums(history.kills));
    if (change) found.push_back(failed_unit_candidate(all, unit, history, *change));
  }
  return found;
}

bool belongs_to_failure(const candidate& c, const candidate& failed) {
  const finding& f = c.facts;
  if (c.service == nullptr || !comes_during(c, failed)) return false;
  const bool is_own = is_service_of_unit(f.service, failed.facts.service);
  // A problem that lasts although the unit was restarted is a finding of its own.
  const bool outlasts = failed.change.over && !c.change.over && c.worth == merit::solid;
  if (is_own) return !outlasts || f.kind == finding_kind::silent;
  if (f.kind == finding_kind::silent || f.slower) return false;
  const bool is_from_system = f.service.starts_with("systemd") || f.service == "kernel" ||
                              f.pattern.starts_with("systemd") || f.pattern.starts_with("kernel: ");
  return is_from_system && (mentions_service(f.example, failed.facts.service) || !c.is_trouble());
}

}  // namespace oklog::changes
