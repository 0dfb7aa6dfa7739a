// Adds a probe's results to a candidate: exact counts, an example line and shared field values.
#pragma once

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

probe probe_for_details(const candidate& c);
void add_details(candidate& c, const probe_counts& seen);

}  // namespace oklog::changes
