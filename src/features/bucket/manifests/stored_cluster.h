// Holds the results of listing the objects under one cluster ID. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "features/bucket/manifests/stored_day.h"

namespace oklog::bucket {

// Represents "lives/OLD-ID", which records that the cluster has adopted the cluster OLD-ID.
struct adopted_cluster {
  ulid cluster;
  wall_time adopted{};
  // True if a lost cluster was restored. False if this is the cluster's own ID from before a merge.
  bool restored = true;
};
std::string key_of(const ulid& cluster, const adopted_cluster& life);
// Returns the ID of the adopted cluster.
std::optional<ulid> parse_life_key(std::string_view key);
std::string life_text(const adopted_cluster& life);

struct stored_cluster {
  ulid id;
  std::map<std::uint64_t, day_ptr> days;
  std::vector<stored_week> weeks;  // Sorted by name.
  std::vector<adopted_cluster> lives;

  // Returns null if nothing is known about the day.
  day_ptr day(std::uint64_t day) const;
  // Returns the merged origin of all of the cluster's manifests.
  manifest_origin origin() const;
  // Returns the last day that has, or once had, a manifest.
  std::optional<std::uint64_t> last_listed_day() const;
  std::optional<std::uint64_t> newest_window() const;
};

}  // namespace oklog::bucket
