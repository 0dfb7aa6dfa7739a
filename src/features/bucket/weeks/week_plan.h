// Which weeks a cluster should have, and which of its weeks nobody needs. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "features/bucket/manifests/contents.h"
#include "features/bucket/s3/client.h"

namespace oklog::bucket {

inline constexpr std::uint64_t windows_in_week = windows_in_day * days_in_week;

struct week_job {
  std::uint64_t week = 0;
  retention_class of_class = 0;
  std::vector<object_ptr> objects;         // ascending by name, each name once
  std::optional<stored_week> stored = {};  // the newest that the cluster has

  // Changes when the objects or the stored week do.
  std::uint64_t fingerprint() const;
};

// The weeks that ended a day of waiting ago, and whose days have lists; the newest first. They
// include the objects of continued clusters that have no such week. `now`: by the bucket's clock.
std::vector<week_job> finished_weeks(const contents& all, const ulid& cluster, wall_time now,
                                     const timing& times);

// From a listing of one cluster's weeks: the keys of those that were given up half-way, or
// replaced, a day of waiting ago. Each head comes before its parts.
std::vector<std::string> unneeded_week_keys(const listing& weeks, wall_time now,
                                            const timing& times);

}  // namespace oklog::bucket
