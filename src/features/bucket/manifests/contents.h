// What a bucket held of one cluster, and of those that it continues, at its last listing. An
// immutable value. Pure.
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

// What a search asks the bucket for.
struct wanted_hours {
  std::uint64_t from = 0;  // windows, both included
  std::uint64_t to = 0;
  std::function<bool(std::string_view topic)> topic = {};  // null: all
  // Each day that begins before this window must have a manifest: disks may lack its hours (rule
  // B4).
  std::uint64_t listed_before = 0;
  // Rule B7: objects that a pinned store has are left out, and not missed if they are gone.
  std::function<bool(const stored_object& object)> on_disk = {};
};

struct found_objects {
  // Ascending by name. All objects of an hour count together (rule B2); none is past its time.
  std::vector<object_ptr> objects;
  // Rule B8: days without a manifest, listed objects that are gone, records that were lost. `since`
  // is set if the first manifest, or the expiry of one of these topics, is later than `from`.
  coverage covered;
  // Only from read_contents(), if `to` is later than the last manifest: lines from this time on may
  // still be on the disks of the nodes alone. The answer must say so.
  std::optional<wall_time> until;
};

struct content_totals {
  std::uint64_t objects = 0;
  std::uint64_t archived = 0;  // of these
  std::uint64_t bytes = 0;     // of all kinds of objects
  std::optional<std::uint64_t> oldest_window;
  std::optional<std::uint64_t> newest_window;
};

class contents {
 public:
  contents() = default;
  // `own`: the first one is this node's cluster, and the others are those that it continues.
  // `strangers`: all further ids below the prefix.
  contents(std::vector<stored_cluster> clusters, bool own, std::vector<ulid> strangers = {});

  found_objects find(const wanted_hours& what) const;
  // Of this cluster; null if the last listing did not show it. It is `listed` only while a
  // current manifest names it as live.
  object_ptr object(const object_name& name) const;
  // Of this cluster, as the last listing showed them.
  std::vector<object_ptr> objects_of(const partition& where) const;
  // Whether this cluster has a manifest of that day.
  bool has_manifest(std::uint64_t day) const;
  // The day from which this cluster's manifests begin; earlier days need none. Nothing before its
  // first.
  std::optional<std::uint64_t> first_day() const;
  // Ascending by name.
  const std::vector<stored_week>& weeks() const { return weeks_; }
  // Hours before this window may be in the bucket although no store of this cluster had them; 0:
  // it continues no other cluster.
  std::uint64_t adopted_before() const;
  content_totals totals() const;
  // Whether the last listing showed the object with that key in an archive class.
  bool is_archived(std::string_view key) const;

  const std::vector<stored_cluster>& clusters() const { return clusters_; }
  // Null if it is not one of them.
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
