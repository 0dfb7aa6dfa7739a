// What happened shortly before a candidate began: new versions, and rare lines.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

// Where to look for such events.
struct event_lead {
  const service_scene* service = nullptr;
  const field_counts* version = nullptr;  // null for rare lines
  probe lines;
};

struct sighting {
  earlier_event event;
  std::string pattern;  // of a rare line
  double interest = 0;  // the same
};

// REQUIRES: the weightiest come first.
std::vector<event_lead> find_event_leads(const scene& all, const std::vector<candidate>& found);
std::vector<sighting> sightings_of(const scene& all, const event_lead& lead,
                                   const probe_counts& seen);
// At most three, and one of each service; the closest relation first.
std::vector<earlier_event> events_before(const scene& all, const candidate& c,
                                         const std::vector<sighting>& sightings);

}  // namespace oklog::changes
