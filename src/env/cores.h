// Finds out how many CPU cores this process can keep busy.
#pragma once

#include "oklog/env/fs.h"

namespace oklog::env {

// Returns the number of cores in the process's affinity mask, which is at least 1.
unsigned cores_in_affinity_mask();

// Lowers `cores` to the smallest CPU quota of the enclosing cgroups. A fraction of a core is
// rounded up. This call blocks, because it reads /proc and /sys.
unsigned cores_within_quota(filesystem& fs, unsigned cores);

}  // namespace oklog::env
