// Detects increased durations in a whole service, for one field value, or in one pattern.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Returns at most one candidate for each duration field.
std::vector<candidate> find_slowness(const scene& all, const service_scene& service);

}  // namespace oklog::changes
