// What may be deleted from the bucket, by its manifests (rules B9, B10, E15). Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "features/bucket/manifests/contents.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

struct garbage {
  std::string key;
  // Of a merged or erased object: the one that has its records. Its footer must be checked first.
  object_ptr heir = {};
};

struct garbage_rules {
  wall_time bucket_now;
  timing times;
  // By this node's own judgement (rule R9).
  std::function<bool(const stored_object&)> is_past;
};

// The objects and lists of one day that nobody needs any more.
std::vector<garbage> garbage_of(const stored_cluster& cluster, const stored_day& day,
                                const garbage_rules& rules);

// Whether a manifest says that its objects have expired, and none is left.
bool has_expired(const stored_week& week, const contents& all);

// Where the manifests may begin once the days before it have no objects left, and are older than
// `first_kept_day`. The last manifest always stays.
std::uint64_t first_needed_day(const stored_cluster& cluster, std::uint64_t first_kept_day);

}  // namespace oklog::bucket
