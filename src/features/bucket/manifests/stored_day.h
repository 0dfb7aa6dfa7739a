// Holds the listed objects and the manifests of one day of one cluster. This code does no I/O.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "features/bucket/manifests/day_manifest.h"

namespace oklog::bucket {

struct seen_object {
  object_name name;
  std::uint64_t bytes = 0;
  wall_time modified{};
  bool misdated = false;  // True if `modified` is ahead of the bucket's clock.
  bool archived = false;  // See `entry::archived`.
};

struct seen_manifest {
  ulid hash;
  std::uint64_t bytes = 0;
  wall_time modified{};
  // If neither `content` nor `unreadable` is set, a newer manifest has replaced this one.
  manifest_ptr content = {};
  std::optional<error> unreadable = {};  // An error from unpack_manifest() or the S3 client.

  bool replaced() const { return !content && !unreadable; }
};

struct stored_day {
  std::uint64_t day = 0;
  std::vector<seen_object> objects;      // Sorted by name.
  std::vector<seen_manifest> manifests;  // Newest first.
  // The union of all current manifests, with `marked` set in every entry that is not live. If the
  // manifests disappear, this keeps their last known contents. Null if no manifest was ever read.
  manifest_ptr named;

  // Returns true if the day has a current manifest and all current manifests are readable.
  bool has_manifest() const;
  // These functions return null if the name is not found.
  const seen_object* seen(const object_name& name) const;
  const manifest_entry* entry(const object_name& name) const;
  // Returns true if the entry is not live and the object was not re-uploaded after `entry.marked`.
  bool is_marked(const manifest_entry& entry) const;
  // Returns the live object that replaces a merged or erased object. Returns null if the
  // replacement is lost or if all the records were erased.
  const manifest_entry* successor_object_of(const manifest_entry& merged) const;
  // Returns true if the entry is merged or erased and its replacement is lost.
  bool is_orphan(const manifest_entry& entry) const;
  // Returns true if the object exists in the bucket and queries must read it.
  bool is_needed(const object_name& name) const;
  // Returns the manifest's description of the object, with the size from the listing.
  object_ptr describe(const ulid& cluster, const seen_object& object) const;
};
using day_ptr = std::shared_ptr<const stored_day>;

}  // namespace oklog::bucket
