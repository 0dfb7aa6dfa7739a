// What listings have shown of one day of one cluster, and what its manifests say. Pure.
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
  bool misdated = false;  // `modified` lies in the bucket's own future
  bool archived = false;  // as entry::archived says
};

struct seen_manifest {
  ulid hash;
  std::uint64_t bytes = 0;
  wall_time modified{};
  // A manifest that has neither was replaced by another one.
  manifest_ptr content = {};
  std::optional<error> unreadable = {};  // of unpack_manifest(), or of the client

  bool replaced() const { return !content && !unreadable; }
};

struct stored_day {
  std::uint64_t day = 0;
  std::vector<seen_object> objects;      // ascending by name
  std::vector<seen_manifest> manifests;  // the newest first
  // All current manifests together, with a time in every mark. If all have vanished, what they said
  // when they were last seen. Null if none was ever read.
  manifest_ptr named;

  // Whether it has a current manifest, and all current ones could be read.
  bool has_manifest() const;
  // Null if there is none.
  const seen_object* seen(const object_name& name) const;
  const manifest_entry* entry(const object_name& name) const;
  // Whether a manifest's mark still applies: the object was not uploaded again afterwards.
  bool is_marked(const manifest_entry& entry) const;
  // The live object that has the records of a merged or erased one; null if the bucket has lost it,
  // or if all of them were erased.
  const manifest_entry* heir_of(const manifest_entry& merged) const;
  // Whether it is merged or erased, and the object that has its records is lost.
  bool is_orphan(const manifest_entry& entry) const;
  // Whether answers must read that object. False if the bucket does not have it.
  bool is_needed(const object_name& name) const;
  // As its manifest describes it, with the size that the listing gave.
  object_ptr describe(const ulid& cluster, const seen_object& object) const;
};
using day_ptr = std::shared_ptr<const stored_day>;

}  // namespace oklog::bucket
