// Stores the lists of erased records in the bucket, always without the erasure's query and hosts
// (rules E12, E13; see "Buckets" in docs/dev/format.md). Loop thread only.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "features/bucket/s3/client.h"
#include "oklog/erasure/erasure.h"

namespace oklog::bucket {

// Identifies "erasures/ID-FIRST-LAST-HASH". The name is derived from the list, so a node need not
// download a list that it already has, and a longer list never overwrites a shorter one.
struct erasure_name {
  ulid id;
  std::uint64_t first_window = 0;  // The hour of the oldest erased record.
  std::uint64_t last_window = 0;
  ulid hash;
  friend auto operator<=>(const erasure_name&, const erasure_name&) = default;
};
// REQUIRES: the list is not empty.
erasure_name name_erasure(const ulid& id, const erased_records& list);
std::string erasures_folder_of(const ulid& cluster);
std::string key_of(const ulid& cluster, const erasure_name& name);
std::optional<erasure_name> parse_erasure_key(std::string_view key);

// Returns the names in ascending order. All of the functions below pass on S3 client errors.
env::awaitable<result<std::vector<erasure_name>>> list_erasures(client& from, ulid cluster);
// Fails with `corruption` if the list is damaged or does not match its name.
env::awaitable<result<erasure>> read_erasure(env::environment env, client& from, ulid cluster,
                                             erasure_name name);
// Uploads the erasure without its query, then reads the object back to verify it.
env::awaitable<result<>> write_erasure(env::environment env, client& to, ulid cluster,
                                       erasure_ptr what);

struct erased_in_bucket {
  erased_ptr listed;                    // Never null.
  std::vector<std::string> unreadable;  // One message for each list that was skipped.
};
// Reads the lists that overlap the given hours, for readers that run without a node. Includes every
// cluster under the prefix, because an erasure also applies to the lines of adopted clusters.
env::awaitable<result<erased_in_bucket>> read_erased(env::environment env, client& from,
                                                     std::uint64_t from_window,
                                                     std::uint64_t to_window);

}  // namespace oklog::bucket
