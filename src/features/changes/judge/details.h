// What a look at a candidate's lines adds: exact figures, an example, and the values they share.
#pragma once

#include "features/changes/judge/candidate.h"

namespace oklog::changes {

probe probe_for_details(const candidate& c);
void add_details(candidate& c, const probe_counts& seen);

}  // namespace oklog::changes
