// What listings have shown of one day of one cluster, and what its lists say. Pure.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "features/bucket/lists/day_list.h"

namespace oklog::bucket {

struct seen_object {
  object_name name;
  std::uint64_t bytes = 0;
  wall_time modified{};
  bool misdated = false;  // `modified` lies in the bucket's own future
  bool archived = false;  // as entry::archived says
};

struct seen_list {
  ulid hash;
  std::uint64_t bytes = 0;
  wall_time modified{};
  // A list that has neither was replaced by another one.
  list_ptr content = {};
  std::optional<error> unreadable = {};  // of unpack_list(), or of the client

  bool replaced() const { return !content && !unreadable; }
};

struct stored_day {
  std::uint64_t day = 0;
  std::vector<seen_object> objects;  // ascending by name
  std::vector<seen_list> lists;      // the newest first
  // All current lists together, with a time in every mark. If all have vanished, what they said
  // when they were last seen. Null if none was ever read.
  list_ptr named;

  // Whether it has a current list, and all current ones could be read.
  bool has_list() const;
  // Null if there is none.
  const seen_object* seen(const object_name& name) const;
  const list_entry* entry(const object_name& name) const;
  // Whether a list's mark still applies: the object was not uploaded again afterwards.
  bool is_marked(const list_entry& entry) const;
  // The live object that has the records of a merged or erased one; null if the bucket has lost it,
  // or if all of them were erased.
  const list_entry* heir_of(const list_entry& merged) const;
  // Whether it is merged or erased, and the object that has its records is lost.
  bool is_orphan(const list_entry& entry) const;
  // Whether answers must read that object. False if the bucket does not have it.
  bool is_needed(const object_name& name) const;
  // As its list describes it, with the size that the listing gave.
  object_ptr describe(const ulid& cluster, const seen_object& object) const;
};
using day_ptr = std::shared_ptr<const stored_day>;

}  // namespace oklog::bucket
