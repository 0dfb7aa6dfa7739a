// Which ids an object may hold.
#pragma once

#include "features/bucket/stored_object.h"

namespace oklog::bucket {

// Both ends are included.
struct id_range {
  ulid min;
  ulid max;
};

// Its whole hour, unless a list says more.
inline id_range ids_of(const stored_object& object) {
  if (object.listed) return {object.min, object.max};
  const std::uint64_t ms = object.name.where.window * window_ms;
  return {ulid::lowest(ms), ulid::highest(ms + window_ms - 1)};
}

}  // namespace oklog::bucket
