// Which candidates are shown, in which order, and which of them are symptoms of others.
#pragma once

#include <vector>

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

// Those that are worth a look at their lines, the weightiest first.
std::vector<candidate> shortlist(std::vector<candidate> found);
std::vector<finding> rank_and_fold(std::vector<candidate> found);

}  // namespace oklog::changes
