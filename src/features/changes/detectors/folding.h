// Decides whether one candidate is a symptom of another.
#pragma once

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// Returns true if the caller's lines report failed or slow calls to the service of `called`. The
// ranks of the two candidates do not matter.
bool blames(const candidate& caller, const candidate& called);
// Returns true if `lower` is a symptom of the higher-ranked candidate and adds little to it.
bool echoes(const candidate& lower, const candidate& higher);
// Returns true if both candidates are services or messages that went quiet at the same time.
bool go_quiet_together(const candidate& a, const candidate& b);
// Returns true if `error` may be the reason why several services went quiet along with `silent`.
bool may_starve(const candidate& error, const candidate& silent);
// Returns true if `c` starts together with `other` or while `other` is ongoing.
bool comes_during(const candidate& c, const candidate& other);

}  // namespace oklog::changes
