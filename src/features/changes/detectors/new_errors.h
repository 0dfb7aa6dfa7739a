// Finds errors that a service has not logged before, however few lines they have.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Sets the `newness` of the candidates that cover such errors, and adds candidates for the others.
void add_new_errors(const scene& all, std::vector<candidate>& found);
// Decides which of these errors are findings because their service rarely has new errors.
void promote_rare_errors(const scene& all, std::vector<candidate>& found);

}  // namespace oklog::changes
