// One file of the cache: the bytes of a range, the size of its object, and a hash that binds both
// to the object and the offset. Files are never synced, since the hash finds what a crash has torn.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "features/bucket/s3/client.h"
#include "oklog/base/hash.h"

namespace oklog::bucket {

inline constexpr std::size_t cache_trailer_bytes = 16;

// "KEYHASH-OFFSET-SERIAL.range"
struct cache_name {
  hash128 object;  // of its key
  std::uint64_t offset = 0;
  std::uint64_t serial = 0;  // later files have higher ones
  friend auto operator<=>(const cache_name&, const cache_name&) = default;
};
std::string cache_file_name(const cache_name& name);
std::optional<cache_name> parse_cache_name(std::string_view text);

std::string pack_cache_file(const cache_name& name, fetched_range range);
// Error: corruption.
result<fetched_range> unpack_cache_file(const cache_name& name, std::string content);

}  // namespace oklog::bucket
