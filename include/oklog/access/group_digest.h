// A cookie is too small for the names of hundreds of groups, so it holds their digests instead.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/hash.h"

namespace oklog::access {

inline constexpr std::size_t group_digest_bytes = 9;

// Returns a short string that rules::who() accepts in place of the group's name. It is never valid
// UTF-8, so a token cannot contain it. The hash is not cryptographic, so `group` must be a name
// from the access file, and never one that a user could have chosen.
inline std::string group_digest(std::string_view group) {
  const std::uint64_t hash = xxh3_64(group, 0);
  std::string digest(1, '\xff');
  for (unsigned shift = 0; shift < 64; shift += 8) digest += static_cast<char>(hash >> shift);
  return digest;
}

}  // namespace oklog::access
