// What listings have shown below the id of one cluster. Pure.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "features/bucket/manifests/stored_day.h"

namespace oklog::bucket {

// "lives/OLD-ID": the cluster continues that one.
struct earlier_life {
  ulid cluster;
  wall_time adopted{};
  // False if the same nodes had that id before two parts of the cluster merged.
  bool restored = true;
};
std::string key_of(const ulid& cluster, const earlier_life& life);
// The cluster that is continued.
std::optional<ulid> parse_life_key(std::string_view key);
std::string life_text(const earlier_life& life);

struct stored_cluster {
  ulid id;
  std::map<std::uint64_t, day_ptr> days;
  std::vector<stored_week> weeks;  // ascending by name
  std::vector<earlier_life> lives;

  // Null if nothing is known of it.
  day_ptr day(std::uint64_t day) const;
  // Of all its manifests together.
  manifest_origin origin() const;
  // The last day that has a manifest, or had one.
  std::optional<std::uint64_t> last_listed_day() const;
  std::optional<std::uint64_t> newest_window() const;
};

}  // namespace oklog::bucket
