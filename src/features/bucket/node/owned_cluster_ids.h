// Tracks the cluster IDs whose objects this cluster may modify (rule B11). Also writes a heartbeat,
// adopts the cluster's own former ID after a merge, and adopts lost clusters. Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "features/bucket/bucket_api.h"
#include "features/bucket/node/bucket_context.h"
#include "features/bucket/node/former_ids.h"

namespace oklog::node {

class owned_cluster_ids {
 public:
  owned_cluster_ids(const bucket_context& context, const former_ids& former)
      : context_(context), former_(former) {}

  // Detects a change of the cluster's ID. Call this often, even while writes are not allowed.
  void watch_id();
  // Passes on S3 client errors.
  env::awaitable<result<>> round(bucket::contents_ptr known);
  // Returns this cluster and the adopted clusters that are known to have stopped.
  std::vector<ulid> changeable(const bucket::contents& known) const;
  // Returns the adopted clusters that have written to the bucket since their adoption.
  std::vector<ulid> still_running() const;

  // Fails with `not_found`, with `conflict` if the adoption is refused, or with an S3 client error.
  // `is_former` declares that this cluster's nodes used the ID, even if there is no record of that.
  env::awaitable<result<>> adopt(ulid old, bool is_former);
  // Returns the other clusters under the prefix that this cluster has not adopted.
  env::awaitable<result<std::vector<api::bucket_neighbour>>> neighbours();

 private:
  env::awaitable<result<>> continue_former_ids();
  env::awaitable<result<>> look_at_adopted(bucket::contents_ptr known);
  env::awaitable<result<std::optional<wall_time>>> last_alive(ulid cluster);
  // Maps each adopted ID to the cluster that adopted it, ignoring this cluster's own adoptions.
  env::awaitable<result<std::map<ulid, ulid>>> adopting_clusters(std::vector<ulid> clusters);
  env::awaitable<result<>> refuse_if_taken(ulid old);
  env::awaitable<result<>> refuse_if_alive(ulid old);
  env::awaitable<result<>> inherit_columns(ulid old);
  env::awaitable<result<>> mark_as_former(bucket::contents_ptr known, ulid old);

  const bucket_context& context_;
  const former_ids& former_;
  ulid id_;
  std::set<ulid> former_ids_;  // Earlier IDs of this cluster that are not yet adopted.
  std::optional<boot_time> said_alive_;
  struct sighting {
    boot_time at;
    bool running = false;
  };
  std::map<ulid, sighting> adopted_;
};

}  // namespace oklog::node
