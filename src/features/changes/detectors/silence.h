// Detects lines that have stopped arriving.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Finds silence in the whole service or, failing that, in one pattern or field value.
std::vector<candidate> find_silence(const scene& all, const service_scene& service);
// Finds periods in which most services went silent.
std::vector<candidate> find_general_silence(const scene& all);

}  // namespace oklog::changes
