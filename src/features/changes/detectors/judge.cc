#include "features/changes/detectors/judge.h"

#include "features/changes/detectors/clues.h"
#include "features/changes/detectors/details.h"
#include "features/changes/detectors/failed_units.h"
#include "features/changes/detectors/just_before.h"
#include "features/changes/detectors/more_lines.h"
#include "features/changes/detectors/new_errors.h"
#include "features/changes/detectors/other_day.h"
#include "features/changes/detectors/places.h"
#include "features/changes/detectors/ranking.h"
#include "features/changes/detectors/silence.h"
#include "features/changes/detectors/slowness.h"
#include "features/changes/detectors/traces.h"

namespace oklog::changes {

struct candidates::notes {
  overview both_days;
  scene all;
  std::vector<candidate> listed;  // Candidates, whose probes precede the probes for `leads`.
  std::vector<event_lead> leads;
  std::vector<trace_lead> traces;
  int trace_rounds = 0;
  bool omits_new_errors = false;
};

namespace {

constexpr int trace_rounds_max = 6;

history_state history_of_scene(const scene& all) {
  const index_interval usual = all.times.usual;
  if (all.time.in(usual) < baseline_intervals_min) return history_state::too_little;
  const bool begins_late = usual.begin > 2 * all.lines.longest_gap(usual) + 1;
  return begins_late ? history_state::shortened : history_state::enough;
}

template <class T>
void append_found(std::vector<T>& all, std::vector<T> more) {
  std::move(more.begin(), more.end(), std::back_inserter(all));
}

// Returns true if the candidate is a burst of lines that mean nothing by themselves.
bool is_memory_dump(const candidate& c) {
  if (c.shapes.empty() || !is_wordless(c.facts.pattern)) return false;
  return std::ranges::count_if(c.facts.counts, [](std::uint64_t lines) { return lines > 0; }) < 5;
}

// Returns true if the candidate covers lines that find_failed_units() evaluates.
bool is_about_unit_events(const candidate& c) {
  return !c.shapes.empty() && !c.service->counts->units.empty() &&
         may_be_unit_event(c.facts.pattern);
}

std::vector<candidate> all_candidates(const scene& all) {
  std::vector<candidate> found = find_places(all);
  append_found(found, find_general_silence(all));
  for (const service_scene& service : all.services) {
    append_found(found, find_more_lines(all, service));
    append_found(found, find_silence(all, service));
    append_found(found, find_slowness(all, service));
  }
  // Demote minor candidates that rest on estimates, because verifying each needs a full count.
  for (candidate& c : found) {
    const bool is_blip =
        c.worth == merit::passing && c.gravity < line_level::error && !c.facts.slower;
    if (is_blip && c.service != nullptr && c.service->counts->is_estimated) c.demote(merit::faint);
  }
  add_new_errors(all, found);
  std::erase_if(found, is_memory_dump);
  std::erase_if(found, is_about_unit_events);
  append_found(found, find_failed_units(all));
  return found;
}

// Asks for the stack traces that remain to be read, or else for the details of the best candidates.
candidates next_probes(const std::shared_ptr<candidates::notes>& kept) {
  candidates found{{}, !kept->traces.empty() && kept->trace_rounds++ < trace_rounds_max, kept};
  if (found.is_preliminary) {
    for (const trace_lead& lead : kept->traces) found.wanted.push_back(lead.lines);
    return found;
  }
  std::erase_if(kept->listed, is_trace_fragment);
  promote_rare_errors(kept->all, kept->listed);
  const auto new_errors = [&] {
    return std::ssize(kept->listed) -
           std::ranges::count(kept->listed, novelty::known, &candidate::newness);
  };
  const auto all_new_errors = new_errors();
  kept->listed = shortlist(std::move(kept->listed));
  kept->omits_new_errors = new_errors() < all_new_errors;
  kept->leads = find_event_leads(kept->all, kept->listed);
  for (const candidate& c : kept->listed) found.wanted.push_back(probe_for_details(c));
  for (const event_lead& lead : kept->leads) found.wanted.push_back(lead.lines);
  return found;
}

}  // namespace

candidates find_candidates(const overview& now, const overview* earlier) {
  const auto kept = std::make_shared<candidates::notes>();
  if (earlier != nullptr) {
    kept->both_days = join_days(*earlier, now);
    kept->all = make_scene(kept->both_days, static_cast<int>(earlier->spans));
  } else {
    kept->all = make_scene(now, static_cast<int>(now.range_begin));
  }
  if (history_of_scene(kept->all) == history_state::too_little) {
    kept->listed = find_failed_units(kept->all);  // A crash is significant without any baseline.
    return next_probes(kept);
  }
  kept->listed = all_candidates(kept->all);
  kept->traces = find_trace_leads(kept->all, kept->listed);
  return next_probes(kept);
}

candidates narrow_candidates(const candidates& found, std::span<const probe_counts> seen) {
  std::vector<trace_lead> unfinished;
  for (std::size_t i = 0; i < std::min(seen.size(), found.kept->traces.size()); ++i) {
    auto rest = join_traces(found.kept->all, found.kept->traces[i], seen[i], found.kept->listed);
    if (rest) unfinished.push_back(std::move(*rest));
  }
  found.kept->traces = std::move(unfinished);
  return next_probes(found.kept);
}

report judge(const overview& now, const overview* earlier, const candidates& found,
             std::span<const probe_counts> seen) {
  const scene& all = found.kept->all;
  std::vector<candidate> listed = found.kept->listed;
  std::vector<sighting> sightings;
  for (std::size_t i = 0; i < std::min(seen.size(), found.wanted.size()); ++i) {
    if (i < listed.size()) {
      add_details(listed[i], seen[i]);
    } else {
      append_found(sightings, sightings_of(all, found.kept->leads[i - listed.size()], seen[i]));
    }
  }
  std::erase_if(listed, is_trace_fragment);
  for (candidate& c : listed) c.facts.just_before = events_before(all, c, sightings);

  const overview& usual = earlier != nullptr ? *earlier : now;
  const wall_time usual_axis = from_unix_ms(static_cast<std::int64_t>(usual.begin_ms));
  report r;
  r.findings = rank_and_fold(listed);
  r.new_errors = other_new_errors(std::move(listed), r.findings);
  r.omits_new_errors = found.kept->omits_new_errors || r.new_errors.size() > new_errors_max;
  r.new_errors.resize(std::min(r.new_errors.size(), new_errors_max));
  r.from = all.time_of(all.times.range.begin);
  r.to = all.time_of(all.times.range.end);
  r.span = all.step();
  r.usual_from = usual_axis + all.times.usual.begin * all.step();
  r.usual_to = usual_axis + all.times.usual.end * all.step();
  r.lines = static_cast<std::uint64_t>(all.lines.in(all.times.range));
  r.history = history_of_scene(all);
  r.coarse = now.coarse || usual.coarse;
  return r;
}

}  // namespace oklog::changes
