// Whether one candidate is a symptom of another.
#pragma once

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

// Its lines say that calls to the other's service fail or are slow. This holds whatever their
// ranks.
bool blames(const candidate& caller, const candidate& called);
// It adds little to one that ranks higher.
bool echoes(const candidate& lower, const candidate& higher);
// It begins with the other, or while that goes on.
bool comes_during(const candidate& c, const candidate& other);

}  // namespace oklog::changes
