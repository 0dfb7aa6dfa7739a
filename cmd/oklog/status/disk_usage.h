// Computes the disk usage that `oklog status` and `oklog members` show for a node.
#pragma once

#include <algorithm>
#include <cmath>

#include "oklog/api/status_api.h"

namespace oklog::cmd {

// Returns the percentage as `df` computes it, or -1 if it is unknown. Space that is reserved for
// root counts as neither used nor free.
inline int percent_used(const api::disk_status& disk) {
  if (disk.total == 0) return -1;
  const std::uint64_t free = std::min(disk.free, disk.total);
  const std::uint64_t used = disk.used.value_or(disk.total - free);
  if (used + free == 0) return 100;
  const double share = static_cast<double>(used) / static_cast<double>(used + free);
  return static_cast<int>(std::ceil(share * 100 - 1e-6));
}

// Returns null if the usage of none of the node's disks is known.
inline const api::disk_status* fullest_disk_of(const api::node_status& node) {
  const auto fullest = std::ranges::max_element(node.disks, {}, percent_used);
  return fullest == node.disks.end() || percent_used(*fullest) < 0 ? nullptr : &*fullest;
}

}  // namespace oklog::cmd
