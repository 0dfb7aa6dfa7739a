// Keeps what is known about the contents of a bucket up to date, by listings and manifests. Nothing
// of it is state of its own: it can always be read again. Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "features/bucket/manifests/contents.h"
#include "features/bucket/s3/client.h"
#include "features/bucket/search/cache.h"

namespace oklog::bucket {

class index {
 public:
  // All outlive it.
  index(env::environment env, client& from, cache& kept, const timing& times);
  ~index();

  // Whose objects it lists (rule B11). Forgets all if that is another cluster than before.
  void set_cluster(const ulid& id);
  const ulid& cluster() const;

  // Runs before a full listing of a cluster comes into use; if it fails, so does the listing.
  using cluster_step = std::function<env::awaitable<result<>>(ulid cluster)>;
  void before_use(cluster_step step);

  // Lists days/, weeks/ and the last days of hours/, once a day everything, and reads the manifests
  // that are new. Calls that overlap share one listing.
  env::awaitable<result<>> refresh();
  // Lists everything now.
  env::awaitable<result<>> refresh_all();
  // Lists that day's objects and lists again, however old it is. Call it after changing the day.
  env::awaitable<result<>> refresh_day(std::uint64_t day);
  // The same for any of contents::clusters().
  env::awaitable<result<>> refresh_day(ulid cluster, std::uint64_t day);
  // Lists the objects of that week again. refresh() looks only at the folders of weeks, and servers
  // with versioning go on listing a folder whose objects are all deleted.
  env::awaitable<result<>> refresh_week(ulid cluster, std::uint64_t week);

  // Null before the first listing.
  contents_ptr current() const;
  // Rule B6: current(), if its listing began at most timing::listing_age_max() ago; otherwise null.
  contents_ptr fresh() const;

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

// The ids below the client's prefix.
env::awaitable<result<std::vector<ulid>>> list_clusters(client& from, caller* by = nullptr);

// If the prefix ends in the id of a cluster, removes that and returns it: keys begin with the id.
std::optional<ulid> take_cluster(location& where);

// For a reader without a node: the contents of the days that meet these windows, of every cluster
// below the client's prefix, or of `only` and those that it continues. Errors: those of the client;
// not_found, if no cluster has written there.
env::awaitable<result<contents_ptr>> read_contents(env::environment env, client& from,
                                                   std::uint64_t from_window,
                                                   std::uint64_t to_window, caller& by,
                                                   std::optional<ulid> only = {});

}  // namespace oklog::bucket
