// Puts the counts of another day in front of today's, so that both are judged as one axis.
#pragma once

#include "features/changes/counts/tables.h"

namespace oklog::changes {

// All spans of `earlier`, then today's range and up to one range before it. Only today's spans
// keep their times. REQUIRES: both have the same step.
overview join_days(const overview& earlier, const overview& today);

}  // namespace oklog::changes
