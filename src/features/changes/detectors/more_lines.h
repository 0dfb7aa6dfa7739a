// Finds increases in a service's lines: for one pattern, one field value, all errors or all lines.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

std::vector<candidate> find_more_lines(const scene& all, const service_scene& service);

}  // namespace oklog::changes
