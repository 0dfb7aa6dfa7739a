// Rule B11: which ids in the bucket this cluster may change. It says that it is alive, continues
// the id that it had before a merge, and adopts a cluster whose nodes are lost. Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "features/bucket/bucket_api.h"
#include "features/bucket/node/bucket_context.h"

namespace oklog::node {

class cluster_lives {
 public:
  explicit cluster_lives(const bucket_context& context) : context_(context) {}

  // Notices if the cluster's id has changed. Call it often, also while nothing may be written.
  void watch_id();
  // Errors: those of the client.
  env::awaitable<result<>> round(bucket::contents_ptr known);
  // This cluster, and those that it continues and that were seen not to be running.
  std::vector<ulid> changeable(const bucket::contents& known) const;
  // Adopted clusters that have written since.
  std::vector<ulid> still_running() const;

  // Errors: not_found; conflict, if it is refused; those of the client.
  env::awaitable<result<>> adopt(ulid old);
  // All clusters below the prefix that this one does not continue.
  env::awaitable<result<std::vector<api::bucket_neighbour>>> neighbours();

 private:
  env::awaitable<result<>> continue_former_ids();
  env::awaitable<result<>> look_at_adopted(bucket::contents_ptr known);
  env::awaitable<result<std::optional<wall_time>>> last_alive(ulid cluster);
  // Who continues whom, among all clusters below the prefix but this one: by the older id.
  env::awaitable<result<std::map<ulid, ulid>>> heirs(std::vector<ulid> clusters);
  env::awaitable<result<>> refuse_if_taken(ulid old);
  env::awaitable<result<>> refuse_if_alive(ulid old);

  const bucket_context& context_;
  ulid id_;
  std::set<ulid> former_ids_;  // that are not continued yet
  std::optional<boot_time> said_alive_;
  struct sighting {
    boot_time at;
    bool running = false;
  };
  std::map<ulid, sighting> adopted_;
};

}  // namespace oklog::node
