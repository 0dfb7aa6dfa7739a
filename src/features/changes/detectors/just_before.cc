#include "features/changes/detectors/just_before.h"

#include <cmath>

#include "features/changes/detectors/clues.h"
#include "features/changes/detectors/failed_units.h"
#include "features/changes/line_heading.h"
#include "oklog/base/text.h"

namespace oklog::changes {
namespace {

using std::chrono::minutes;

constexpr minutes own_version_within{30};
constexpr minutes related_line_within{10};
constexpr minutes any_event_within{5};
constexpr std::size_t event_leads_max = 8;  // Versions and rare lines each have this limit.
constexpr std::size_t events_shown_max = 3;
constexpr int same_event_spans = 5;
constexpr double rare_lines_max = 2;
constexpr double interest_min = 6;
constexpr double relation_interest = 2;

// Words in a logger's name, a path or a command's flags do not describe what happened.
std::string prose_of(std::string_view line) {
  std::string prose;
  for (const std::string_view word : split(without_heading(take_until(line, '\n')), ' ')) {
    const std::string_view bare = trim_left(word, "'\"[(");
    if (!bare.starts_with('/') && !bare.starts_with('-')) prose.append(word).append(" ");
  }
  // The rest of a long line is usually a dump of some object. In JSON, the message may come last.
  constexpr std::size_t prose_bytes_max = 160;
  return prose.starts_with('{') ? prose : prose.substr(0, prose_bytes_max);
}

double interest_of_line(double similar_lines, std::string_view line, line_level level) {
  const std::string text = prose_of(line);
  const bool eventful = level == line_level::fatal || tells_of_intervention(text);
  const double of_words = eventful ? 8 : tells_of_change(text) ? 4.5 : 0;
  return of_words - std::log(std::max(1.0, similar_lines));
}

index_interval spans_before(const scene& all, const candidate& c, minutes within) {
  return {std::max(0, all.span_at(c.facts.since - within)), c.change.spans.begin + 1};
}

double lines_ever(const scene& all, const prefix_sums& lines) {
  return lines.in({0, all.times.range.end});
}

void add_version_leads(const scene& all, const candidate& c, bool own,
                       std::vector<event_lead>& leads) {
  const index_interval spans = spans_before(all, c, own ? own_version_within : any_event_within);
  // When comparing with another day, a version in today's first bucket may already be hours old.
  const int seam = all.times.usual.end < all.times.range.begin ? all.times.usual.end : -1;
  for (const service_scene& s : all.services) {
    if (own != (&s == c.service)) continue;
    for (const arrival& a : s.arrivals) {
      if (!spans.has(a.span) || a.span <= seam || !names_version(a.value->name)) continue;
      const bool known = std::any_of(leads.begin(), leads.end(),
                                     [&](const event_lead& l) { return l.version == a.value; });
      if (known || leads.size() == event_leads_max) continue;
      // Start one bucket earlier, because the sample may have missed the version's first lines.
      line_choice first = choice_of(all, &s, {a.span - 1, a.span + 1});
      first.where.push_back(condition_of(*a.value));
      leads.push_back({&s, a.value, probe_of(first)});
    }
  }
}

// Returns a probe for the service's rare patterns in these buckets, and their best relevance score.
std::pair<double, event_lead> rare_lines_lead(const scene& all, const service_scene& s,
                                              index_interval spans) {
  std::vector<std::pair<double, std::size_t>> rare;
  // Probe all patterns of a quiet service, because a word like "deploy" may be outside the message.
  const bool quiet = lines_ever(all, s.lines) <= probe_lines_max;
  for (std::size_t i = 0; i < s.shapes.size(); ++i) {
    const pattern_interval_counts& shape = s.counts->shapes[i];
    const double lines = lines_ever(all, s.shapes[i]);
    if (lines > probe_lines_max || shape.is_access || s.shapes[i].in(spans) == 0) continue;
    if (is_debug(shape.level) || tells_of_deprecation(shape.text)) continue;
    const double interest = interest_of_line(lines, shape.text, shape.level);
    if (quiet || interest + relation_interest >= interest_min) rare.emplace_back(interest, i);
  }
  if (rare.empty()) return {};
  std::sort(rare.rbegin(), rare.rend());
  std::string ids;
  prefix_sums chosen;
  for (const auto& [interest, i] : rare) {
    if (chosen.in(spans) + s.shapes[i].in(spans) > probe_lines_max) continue;
    chosen.add(s.shapes[i]);
    ids += (ids.empty() ? "_pattern=" : ",") + format(s.counts->shapes[i].id);
  }
  probe lines = probe_of(choice_of(all, &s, chosen.trimmed(spans)));
  lines.where.push_back(ids);
  lines.lines_kept = probe_lines_max;
  return {rare.front().first, {&s, nullptr, lines}};
}

double rarest_value_lines(const scene& all, const service_scene& s, const probed_line& line) {
  double rarest = HUGE_VAL;
  for (const line_value& own : line.values) {
    if (own.is_label || own.value.empty() || !is_letter(own.value[0]) ||
        names_sort_of_line(own.name))
      continue;
    for (const field_counts& v : s.counts->values) {
      if (v.name != own.name || v.value != own.value) continue;
      rarest = std::min(rarest, lines_ever(all, prefix_sums(v.lines)));
    }
  }
  return rarest;
}

// Fills in `seen`. Returns false for parts of stack traces, and for routine lines, such as those
// that pods write when they stop or start.
bool describe_rare_line(const scene& all, const service_scene& s, const probed_line& line,
                        sighting& seen) {
  const auto& shapes = s.counts->shapes;
  const auto shape =
      std::find_if(shapes.begin(), shapes.end(),
                   [&](const pattern_interval_counts& one) { return one.id == line.shape; });
  if (shape == shapes.end()) return false;
  const int span = all.span_at(seen.event.at);
  if (shape->level < line_level::error && s.rolled_out_in({span - 1, span + 2})) return false;
  const bool may_be_in_trace =
      shape->level == line_level::none || shape->level == line_level::error;
  if (may_be_in_trace && s.frames.at(span) > 0) return false;
  seen.is_error = shape->level == line_level::error;
  const double similar = lines_ever(all, prefix_sums(shape->lines));
  seen.pattern = shown_shape(shape->text);
  // A pattern such as "flag set" may be common, so also check how rare the line's field values are.
  const double alike = tells_of_intervention(shape->text)
                           ? std::min(similar, rarest_value_lines(all, s, line))
                           : similar;
  // A line is not rare if it also occurred on several other occasions, such as at every startup.
  const prefix_sums lines(shape->lines);
  const double elsewhere = similar - lines.in({span - same_event_spans, all.times.range.end});
  if (alike > rare_lines_max && elsewhere > 0) return false;
  seen.interest = interest_of_line(alike, line.text, shape->level);
  seen.event.similar_lines = static_cast<std::uint64_t>(similar);
  seen.event.choice.where.push_back("_pattern=" + format(shape->id));
  seen.event.choice.to = seen.event.at;
  return true;
}

bool concerns_finding(const earlier_event& e, const finding& f) {
  return e.service == f.service || mentions_service(e.example, f.service) ||
         mentions_service(e.example, f.value) ||
         std::any_of(f.shared.begin(), f.shared.end(), [&](const shared_value& v) {
           return v.value.size() > 3 && mentions_service(e.example, v.value);
         });
}

// Scores the event's relevance to the finding. Returns 0 unless it occurred shortly before.
double interest_for(const sighting& seen, const finding& f, duration step) {
  const earlier_event& e = seen.event;
  const duration ahead = f.since - e.at;
  // Allow one bucket of tolerance, because only a new pattern has an exact start time.
  if (ahead < (f.kind == finding_kind::new_lines ? duration::zero() : -step)) return 0;
  if (f.kind == finding_kind::failed && ahead <= duration::zero()) return 0;
  if (!e.name.empty()) {
    if (e.service == f.service) return ahead <= own_version_within ? 2 * interest_min : 0;
    return ahead <= any_event_within ? interest_min + relation_interest : 0;
  }
  if (e.service == f.service && (seen.pattern == f.pattern || e.example == f.example)) return 0;
  if (e.service == f.service && seen.is_error) return 0;  // It is part of the same failure.
  const bool is_unit = f.kind == finding_kind::failed;
  const bool related =
      concerns_finding(e, f) || (is_unit && is_service_of_unit(e.service, f.service));
  if (is_unit && !related) return 0;  // Other programs' lines rarely explain a crash.
  if (ahead > (related ? related_line_within : any_event_within)) return 0;
  return seen.interest + (related ? relation_interest : 0);
}

}  // namespace

std::vector<event_lead> find_event_leads(const scene& all, const std::vector<candidate>& found) {
  std::vector<event_lead> leads;
  index_interval spans{all.times.range.end, 0};
  for (const candidate& c : found) add_version_leads(all, c, true, leads);
  for (const candidate& c : found) {
    add_version_leads(all, c, false, leads);
    const index_interval own = spans_before(all, c, related_line_within);
    spans = {std::min(spans.begin, own.begin), std::max(spans.end, own.end)};
  }
  std::vector<std::pair<double, event_lead>> rare;
  for (const service_scene& s : all.services) {
    auto lead = rare_lines_lead(all, s, spans);
    if (lead.second.service == nullptr) continue;
    if (&s == found.front().service) lead.first += relation_interest;
    rare.push_back(std::move(lead));
  }
  std::stable_sort(rare.begin(), rare.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  rare.resize(std::min(rare.size(), event_leads_max));
  for (auto& [interest, lead] : rare) leads.push_back(std::move(lead));
  return leads;
}

std::vector<sighting> sightings_of(const scene& all, const event_lead& lead,
                                   const probe_counts& seen) {
  std::vector<sighting> found;
  for (const probed_line& line : seen.first_lines) {
    sighting one;
    earlier_event& e = one.event;
    e.at = from_unix_ms(static_cast<std::int64_t>(line.ms));
    e.service = lead.service->counts->name;
    e.example = line.text;
    e.choice = choice_of(all, lead.service, all.times.range);
    e.choice.from = e.at;
    if (lead.version != nullptr) {
      e.name = lead.version->name;
      e.value = lead.version->value;
      e.choice.where.push_back(condition_of(*lead.version));
      return {one};
    }
    if (describe_rare_line(all, *lead.service, line, one)) found.push_back(std::move(one));
  }
  return found;
}

std::vector<earlier_event> events_before(const scene& all, const candidate& c,
                                         const std::vector<sighting>& sightings) {
  std::vector<std::pair<double, const earlier_event*>> near;
  for (const sighting& seen : sightings) {
    const double interest = interest_for(seen, c.facts, all.step());
    if (interest >= interest_min) near.emplace_back(interest, &seen.event);
  }
  std::stable_sort(near.begin(), near.end(), [](const auto& a, const auto& b) {
    return std::pair(a.first, a.second->at) > std::pair(b.first, b.second->at);
  });
  std::vector<earlier_event> events;
  for (const auto& one : near) {
    if (one.first < std::min(interest_min + relation_interest, near.front().first - 1)) break;
    const bool taken = std::any_of(events.begin(), events.end(), [&](const earlier_event& e) {
      return e.service == one.second->service;
    });
    if (!taken && events.size() < events_shown_max) events.push_back(*one.second);
  }
  return events;
}

}  // namespace oklog::changes
