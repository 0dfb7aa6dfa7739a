// Places an earlier day's counts before today's, so that both can be evaluated as one series.
#pragma once

#include "features/changes/counts/tables.h"

namespace oklog::changes {

// Returns all buckets of `earlier`, followed by today's range and up to one range length before it.
// Only today's buckets keep their real times. REQUIRES: both have the same bucket width.
overview join_days(const overview& earlier, const overview& today);

}  // namespace oklog::changes
