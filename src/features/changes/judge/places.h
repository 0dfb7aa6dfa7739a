// Nodes, zones, versions and the like, where the errors of several services gather.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

std::vector<candidate> find_places(const scene& all);

}  // namespace oklog::changes
