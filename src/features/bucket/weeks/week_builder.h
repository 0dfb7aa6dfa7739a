// Builds and uploads a weekly index, which combines the filters of a week's objects with a sorted
// ID table (see docs/dev/format.md). No line text is decoded. Loop thread only.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/search/fetcher.h"
#include "features/bucket/weeks/week_plan.h"
#include "oklog/store/compact.h"

namespace oklog::bucket {

struct week_build_options {
  // Holds unlinked temporary files: two of about the size of a part, and one with 8 bytes per ID.
  // IDs that do not fit are left out of the table, so searches use the filters for them.
  std::string dir;
  std::uint64_t room_bytes = 0;
  // The target size of each of the index's parts, of which there are at most 64. Building a part
  // takes one request for each filter size in each object.
  std::uint64_t part_bytes = std::uint64_t{256} << 20;
  std::uint64_t rows_bytes = std::uint64_t{4} << 20;  // Rows assembled in memory at once.
  std::size_t sort_bytes = std::size_t{8} << 20;      // IDs sorted in memory at once.
  // Returns this store's undamaged segments of a partition. May be null.
  std::function<std::vector<segment_ptr>(const partition&)> on_disk = {};
  // The objects that the existing index covers, sorted. A new index is built only if it would add
  // at least one readable object.
  std::vector<object_name> covered = {};
};

struct built_week {
  // If `bytes` is 0, nothing was uploaded because no object is new or none has filters.
  week_name name;
  std::uint64_t bytes = 0;
  std::size_t objects = 0;
  // One message for each defect that makes searches read more data than usual.
  std::vector<std::string> flaws;
};

// The head object is written last, so an incomplete index is never read. Fails with an S3 or disk
// error, with `no_space`, or with `conflict` if an object changes during the build.
env::awaitable<result<built_week>> build_week(env::environment env, client& to, ulid cluster,
                                              week_job job, week_build_options options);

struct checked_week {
  // True if the head is damaged, parts are missing, or enough objects are not covered to justify a
  // rebuild. Always false if a newer version of oklog wrote the index.
  bool build_again = false;
  std::vector<object_name> covered = {};  // Empty unless the index is intact.
};
// Reads the index's head object, and passes on the fetcher's errors. REQUIRES: job.stored.
env::awaitable<result<checked_week>> check_week(env::environment env, fetcher& from, week_job job);
// Returns the objects that the index covers. Fails with the fetcher's error, with `corruption`, or
// with `conflict` if a newer version of oklog wrote the index.
env::awaitable<result<std::vector<object_name>>> objects_of_week(env::environment env,
                                                                 fetcher& from, stored_week week);
// Returns every key that the index could have.
std::vector<std::string> keys_of_week(const stored_week& week);

}  // namespace oklog::bucket
