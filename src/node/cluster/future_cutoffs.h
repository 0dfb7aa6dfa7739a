// A retention cutoff never moves back, so one that damage has moved into the future would hide all
// lines permanently. Older versions have no checksum, and may still save or send such a cutoff.
#pragma once

#include "oklog/base/time.h"
#include "oklog/cluster/roster.h"

namespace oklog::node {

// Resets each cutoff that no store can have reached by `now`. Returns true if there were any.
bool clear_future_cutoffs(cluster::roster& all, wall_time now);

}  // namespace oklog::node
