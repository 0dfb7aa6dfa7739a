// Finds nodes, zones or versions in which the errors of several services are concentrated.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

std::vector<candidate> find_places(const scene& all);

}  // namespace oklog::changes
