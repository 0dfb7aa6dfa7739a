// An immutable snapshot of the bucket's contents for one cluster and the clusters that it has
// adopted, as of the last listing. This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "features/bucket/manifests/stored_cluster.h"
#include "oklog/query/coverage.h"

namespace oklog::bucket {

// Describes the partitions that a search needs from the bucket.
struct wanted_hours {
  std::uint64_t from = 0;  // The first and last hour, inclusive.
  std::uint64_t to = 0;
  std::function<bool(std::string_view topic)> topic = {};  // Null selects all topics.
  // Days that begin before this hour must have a manifest, because their data may already have been
  // deleted from the disks (rule B4).
  std::uint64_t listed_before = 0;
  // Returns true if the query can read the same data from a store's disk. Such an object is skipped
  // and is never reported as lost (rule B7).
  std::function<bool(const stored_object& object)> on_disk = {};
  // Before this hour, the bucket also holds lines under a former ID that was not adopted. Those
  // lines have not expired, although this cluster has no objects for them.
  std::uint64_t unadopted_before = 0;
  // If this cluster was restored from a backup, these are the cluster that was backed up and the
  // time up to which the backup was complete. Otherwise, they are 0.
  ulid backup_cluster = {};
  std::int64_t backup_ms = 0;
};

struct found_objects {
  // Sorted by name, without expired objects. All objects of an hour are merged (rule B2).
  std::vector<object_ptr> objects;
  // Reports missing manifests, missing objects and lost records (rule B8). `covered.since` is set
  // if the first manifest, or the retention cutoff of a requested topic, is later than `from`.
  coverage covered;
  // Set by read_contents() if the time range ends after the last day with a manifest. The query
  // result must then warn that lines from this time on may exist only on the nodes' disks.
  std::optional<wall_time> until;
};

struct content_totals {
  std::uint64_t objects = 0;
  std::uint64_t archived = 0;  // How many of the objects are in an archive storage class.
  std::uint64_t bytes = 0;     // Includes manifests and weekly indexes.
  std::optional<std::uint64_t> oldest_window;
  std::optional<std::uint64_t> newest_window;
};

class contents {
 public:
  contents() = default;
  // If `own` is true, the first cluster is this node's cluster and the others were adopted by it.
  // `strangers` holds the IDs of all other clusters under the prefix.
  contents(std::vector<stored_cluster> clusters, bool own, std::vector<ulid> strangers = {});

  found_objects find(const wanted_hours& what) const;
  // Returns an object of this cluster, or null if the object was not in the last listing. Its
  // `listed` flag is set only while a current manifest records it as live.
  object_ptr object(const object_name& name) const;
  // Returns this cluster's objects for the partition, as of the last listing.
  std::vector<object_ptr> objects_of(const partition& where) const;
  // Returns true if this cluster has a manifest for the day.
  bool has_manifest(std::uint64_t day) const;
  // Returns the first day that must have a manifest, or nullopt if this cluster has no manifest.
  std::optional<std::uint64_t> first_day() const;
  // Sorted by name.
  const std::vector<stored_week>& weeks() const { return weeks_; }
  // Returns the hour before which the bucket may hold data that this cluster's stores never had.
  // Returns 0 if this cluster has not adopted another cluster.
  std::uint64_t adopted_before() const;
  content_totals totals() const;
  // Returns true if the last listing showed the object in an archive storage class.
  bool is_archived(std::string_view key) const;

  const std::vector<stored_cluster>& clusters() const { return clusters_; }
  // Returns null if `id` is not in clusters().
  const stored_cluster* cluster(const ulid& id) const;
  const std::vector<ulid>& strangers() const { return strangers_; }

 private:
  day_ptr own_day(std::uint64_t day) const;

  std::vector<stored_cluster> clusters_;
  bool own_ = false;
  std::vector<ulid> strangers_;
  std::vector<stored_week> weeks_;
  std::optional<std::uint64_t> first_day_;
};
using contents_ptr = std::shared_ptr<const contents>;

}  // namespace oklog::bucket
