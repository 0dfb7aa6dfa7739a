// Decides which objects and manifests may be deleted (rules B9, B10, E15). This code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "features/bucket/manifests/contents.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

struct garbage {
  std::string key;
  // The replacement of a merged or erased object. Verify its footer before deleting `key`.
  object_ptr successor_object = {};
};

struct garbage_rules {
  wall_time bucket_now;
  timing times;
  // Returns true if this node itself considers the object expired (rule R9).
  std::function<bool(const stored_object&)> is_past;
};

// Returns the day's objects and manifests that are no longer needed.
std::vector<garbage> garbage_of(const stored_cluster& cluster, const stored_day& day,
                                const garbage_rules& rules);

// Returns true if a manifest marks the week's partitions as expired and none of them remains.
bool has_expired(const stored_week& week, const contents& all);

// Returns the first day whose manifest is still needed. All earlier days have no objects left and
// precede `first_kept_day`. The newest manifest is always kept.
std::uint64_t first_needed_day(const stored_cluster& cluster, std::uint64_t first_kept_day);

}  // namespace oklog::bucket
