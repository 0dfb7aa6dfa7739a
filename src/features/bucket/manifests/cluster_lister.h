// Updates a `stored_cluster` by listing one of its folders at a time. Manifests are listed before
// partitions, because an object is always uploaded before the manifest that refers to it. In the
// opposite order, a new object could appear to be lost. Loop thread only.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "features/bucket/manifests/stored_cluster.h"
#include "features/bucket/s3/client.h"
#include "features/bucket/search/cache.h"

namespace oklog::bucket {

// The maximum number of clusters to list, counting this cluster and those that it has adopted.
inline constexpr std::size_t clusters_max = 256;

// Both bounds are inclusive.
struct day_bounds {
  std::uint64_t from = 0;
  std::uint64_t to = ~0ULL;
};

// Runs step(0) to step(count - 1), up to 64 at once. No step starts after the first error.
env::awaitable<result<>> for_each_at_once(
    env::scheduler& loop, std::size_t count,
    std::function<env::awaitable<result<>>(std::size_t)> step);

class cluster_lister {
 public:
  // The arguments must outlive the lister. `kept` and `by` may be null. Discard `known` on error.
  cluster_lister(env::environment env, client& from, cache* kept, caller* by, stored_cluster& known)
      : env_(env), client_(from), cache_(kept), by_(by), known_(known) {}

  // Lists days/, or just the day `only`. Returns the days whose manifests have changed.
  env::awaitable<result<std::vector<std::uint64_t>>> list_days(std::optional<std::uint64_t> only);
  // Reads the current manifests of the given days, skipping manifests that are already loaded.
  env::awaitable<result<>> read_manifests(std::vector<std::uint64_t> days);
  // Lists hours/. REQUIRES: `span` is a single day, lies within one month, or is open-ended.
  env::awaitable<result<>> list_hours(day_bounds span);
  // Lists several ranges of days concurrently.
  env::awaitable<result<>> list_hours(std::vector<day_bounds> spans);
  // Lists all objects of the weeks whose numbers begin with these digits.
  env::awaitable<result<>> list_weeks(std::string digits);
  // Lists the folders of the weekly indexes, and then the contents of new folders only.
  env::awaitable<result<>> list_new_weeks();
  env::awaitable<result<>> list_lives();

 private:
  env::awaitable<result<listing>> list(std::string prefix, std::string after, bool folders);
  env::awaitable<result<>> read_manifests_of(std::uint64_t number);
  env::awaitable<result<day_manifest>> read_manifest(manifest_name name, std::uint64_t bytes);
  void change_day(std::uint64_t number, const std::function<void(stored_day&)>& change);

  env::environment env_;
  client& client_;
  cache* cache_;
  caller* by_;
  stored_cluster& known_;
};

}  // namespace oklog::bucket
