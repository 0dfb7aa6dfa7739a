// Durations that grew: in a whole service, for one value of a field, or in one pattern.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

// At most one for each field with durations.
std::vector<candidate> find_slowness(const scene& all, const service_scene& service);

}  // namespace oklog::changes
