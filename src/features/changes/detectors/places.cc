#include "features/changes/detectors/places.h"

#include <map>

#include "features/changes/detectors/clues.h"

namespace oklog::changes {
namespace {

constexpr double gathered_share_min = 0.7;

// A service that has lines from one place, such as a node or a zone.
struct resident {
  const service_scene* service = nullptr;
  const field_counts* value = nullptr;
};

// Returns the evidence that the service fails more often in this place than elsewhere, or zero
// unless most of its excess errors occur in this place.
double gathering_evidence(const resident& r, const shift& rise) {
  const service_scene& s = *r.service;
  const prefix_sums errors(r.value->errors);
  const double here = errors.in(rise.spans);
  const double everywhere = s.errors.in(rise.spans);
  const double further = here - expected_in(rise, errors, s.busy_time);
  const double all_further = everywhere - expected_in(rise, s.errors, s.busy_time);
  if (std::min(further, all_further) < std::max(3.0, here / 2)) return 0;
  if (further < gathered_share_min * all_further) return 0;
  const double lines = prefix_sums(r.value->lines).in(rise.spans);
  return share_evidence(here, lines, everywhere - here, s.lines.in(rise.spans) - lines) /
         s.weight_of(*r.value);
}

std::optional<candidate> try_place(const scene& all, const std::vector<resident>& residents) {
  prefix_sums errors;
  for (const resident& r : residents) errors.add(prefix_sums(r.value->errors));
  const auto rise = find_rise(errors, all.busy_time, all.times,
                              {.factor = 2, .busiest_factor = 1.5, .ranges_back = 2});
  if (!rise) return std::nullopt;
  candidate c = make_candidate(finding_kind::place, all, nullptr, *rise, errors);
  c.change.evidence = 0;
  for (const resident& r : residents) {
    const double evidence = gathering_evidence(r, *rise);
    if (evidence < evidence_min / 4) continue;
    c.change.evidence += evidence;
    c.facts.services.push_back(r.service->counts->name);
  }
  if (c.facts.services.size() < 2 || c.change.evidence < evidence_min) return std::nullopt;
  c.choose_value(*residents.front().value);
  c.choose_errors();
  if (is_brief(*rise, errors, all)) c.demote(merit::passing);
  return c;
}

}  // namespace

std::vector<candidate> find_places(const scene& all) {
  std::map<std::string, std::vector<resident>> places;
  for (const service_scene& s : all.services) {
    if (s.errors.in({0, all.times.range.end}) == 0) continue;
    for (const field_counts& v : s.counts->values) {
      if (v.is_label ? !names_sort_of_line(v.name) && !names_status(v.name) : names_place(v.name)) {
        places[condition_of(v)].push_back({&s, &v});
      }
    }
  }
  // Keep only the strongest candidate, because a node and its zone would report the same problem.
  std::vector<candidate> best;
  for (const auto& [condition, residents] : places) {
    if (residents.size() < 2) continue;
    const std::optional<candidate> c = try_place(all, residents);
    if (c && (best.empty() || c->change.evidence > best.front().change.evidence)) best = {*c};
  }
  return best;
}

}  // namespace oklog::changes
