// What a bucket held of one cluster, and of those that it continues, at its last listing. An
// immutable value. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/bucket/stored_object.h"
#include "oklog/query/coverage.h"

namespace oklog::bucket {

// What a search asks the bucket for.
struct wanted_hours {
  std::uint64_t from = 0;  // windows, both included
  std::uint64_t to = 0;
  std::function<bool(std::string_view topic)> topic = {};  // null: all
  // Each day that begins before this window must have a list: disks may lack its hours (rule B4).
  std::uint64_t listed_before = 0;
};

struct found_objects {
  // Ascending by name. All objects of an hour count together (rule B2); none is past its time.
  std::vector<object_ptr> objects;
  // Rule B8: days without a list, listed objects that are gone, records that were lost. `since` is
  // set if the first list, or the expiry of one of these topics, is later than `from`.
  coverage covered;
};

struct content_totals {
  std::uint64_t objects = 0;
  std::uint64_t bytes = 0;  // of all kinds of objects
  std::optional<std::uint64_t> oldest_window;
  std::optional<std::uint64_t> newest_window;
};

class contents {
 public:
  found_objects find(const wanted_hours& what) const;
  // Of this cluster; null if the last listing did not show it.
  object_ptr object(const object_name& name) const;
  // Of this cluster, as the last listing showed them.
  std::vector<object_ptr> objects_of(const partition& where) const;
  // Whether this cluster has a list of that day.
  bool has_list(std::uint64_t day) const;
  // Ascending by name.
  const std::vector<stored_week>& weeks() const;
  // Hours before this window may be in the bucket although no store of this cluster had them; 0:
  // it continues no other cluster.
  std::uint64_t adopted_before() const;
  content_totals totals() const;
};
using contents_ptr = std::shared_ptr<const contents>;

}  // namespace oklog::bucket
