// Finds new versions and rare lines that appeared shortly before a candidate began.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// A probe that may reveal a new version or rare lines in one service.
struct event_lead {
  const service_scene* service = nullptr;
  const field_counts* version = nullptr;  // Null when looking for rare lines.
  probe lines;
};

struct sighting {
  earlier_event event;
  std::string pattern;  // Set only for a rare line.
  double interest = 0;  // Set only for a rare line.
  bool is_error = false;
};

// REQUIRES: `found` is sorted by descending score.
std::vector<event_lead> find_event_leads(const scene& all, const std::vector<candidate>& found);
std::vector<sighting> sightings_of(const scene& all, const event_lead& lead,
                                   const probe_counts& seen);
// Returns up to three events, at most one per service, with the most relevant first.
std::vector<earlier_event> events_before(const scene& all, const candidate& c,
                                         const std::vector<sighting>& sightings);

}  // namespace oklog::changes
