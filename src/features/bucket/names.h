// Builds and parses the keys of a cluster's objects, which all start with "CLUSTER-ID/" (see
// "Buckets" in docs/dev/format.md). This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/time.h"
#include "oklog/segment/store_segment.h"
#include "oklog/store/bucket_options.h"
#include "oklog/store/keep_rules.h"

namespace oklog::bucket {

inline constexpr std::uint64_t days_in_week = 7;
// Days and weeks are counted from 1970, in UTC.
inline std::uint64_t day_of(std::uint64_t window) {
  return window / windows_in_day;
}
inline std::uint64_t week_of(std::uint64_t day) {
  return day / days_in_week;
}

inline wall_time start_of_window(std::uint64_t window) {
  return from_unix_ms(static_cast<std::int64_t>(window * window_ms));
}
std::string format_day(std::uint64_t day);  // "2026-12-22"
std::optional<std::uint64_t> parse_day(std::string_view text);

// Convert between a cluster ID and the prefix "CLUSTER-ID/" of a key or folder.
std::string folder_of(const ulid& cluster);
std::optional<ulid> cluster_of(std::string_view key);

// Identifies the object that stores a partition, as in "hours/2026-12-22T15Z-s000-HASH.zst".
struct object_name {
  partition where;
  ulid hash;
  friend auto operator<=>(const object_name&, const object_name&) = default;
};
// Derives the name from the lines and their labels alone (rule B1).
object_name name_object(const partition& where, const set_digest& records,
                        const set_digest& labels);
std::string key_of(const ulid& cluster, const object_name& name);
std::optional<object_name> parse_object_key(std::string_view key);
// Returns the last component of the object's key.
std::string format(const object_name& name);
std::optional<object_name> parse_object_name(std::string_view text);

// Identifies a manifest, as in "days/2026-12-22-HASH.zst".
struct manifest_name {
  std::uint64_t day = 0;
  ulid hash;
  friend auto operator<=>(const manifest_name&, const manifest_name&) = default;
};
std::string key_of(const ulid& cluster, const manifest_name& name);
std::optional<manifest_name> parse_manifest_key(std::string_view key);

// Computes the HASH component of a name.
ulid name_hash(std::string_view content);

// Identifies the folder that holds the filters of one retention class for one week, as in
// "weeks/2956-HASH/" or "weeks/2956-c90-HASH/".
struct week_name {
  std::uint64_t week = 0;
  retention_class of_class = 0;
  ulid hash;
  friend auto operator<=>(const week_name&, const week_name&) = default;
};
// Returns the folder's key prefix, including the trailing slash.
std::string folder_of(const ulid& cluster, const week_name& name);
std::optional<week_name> parse_week_folder(std::string_view folder);

}  // namespace oklog::bucket
