// Decides which candidates are shown, in which order, and which are symptoms of others.
#pragma once

#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Returns the candidates that are worth probing, with the highest score first.
std::vector<candidate> shortlist(std::vector<candidate> found);
std::vector<finding> rank_and_fold(std::vector<candidate> found);
// Returns the new errors that are neither among the findings nor among their symptoms.
std::vector<finding> other_new_errors(std::vector<candidate> found,
                                      const std::vector<finding>& shown);

}  // namespace oklog::changes
