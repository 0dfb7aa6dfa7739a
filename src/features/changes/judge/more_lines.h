// New and more frequent lines of a service: of one pattern, with one value, all its errors, or all.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

std::vector<candidate> find_more_lines(const scene& all, const service_scene& service);

}  // namespace oklog::changes
