// Lines that stopped coming.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

// All of the service's lines, or else those of one pattern or with one value.
std::vector<candidate> find_silence(const scene& all, const service_scene& service);
// The lines of most services.
std::vector<candidate> find_general_silence(const scene& all);

}  // namespace oklog::changes
