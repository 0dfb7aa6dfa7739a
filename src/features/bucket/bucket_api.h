// Defines the HTTP routes that `oklog bucket` uses to inspect and manage a store's bucket.
//
//   GET  /-/bucket                Returns a bucket_report.
//   POST /-/bucket/adopt?id=ID    Adopts the objects of cluster ID and returns a bucket_report.
//                                 `former=1` declares that this cluster's nodes used that ID.
//   POST /-/bucket/accept-loss    Accepts the current losses and returns them as bucket_losses.
//   POST /-/bucket/erase-versions Deletes old object versions that contain erased lines, even for
//                                 finished erasures, and returns an erased_versions.
//   POST /-/bucket/_list          Makes the store list the bucket now. Only nodes call this route.
//
// The status is 404 if the store has no bucket or the cluster is not in it, 409 if the request is
// refused, and 503 if the bucket is unreachable or the store may not modify it yet.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/ulid.h"
#include "oklog/env/env.h"
#include "oklog/http/router.h"

namespace oklog::api {

inline constexpr std::size_t loss_names_max = 100;

struct named_losses {
  std::uint64_t count = 0;
  std::vector<std::string> names;  // Holds only the first `loss_names_max` names.
  void add(std::string name);
};

// Describes lost data in the bucket. Query results are partial until an operator accepts the loss.
struct bucket_losses {
  named_losses lost;        // Objects that are in a manifest but missing from the bucket.
  named_losses damaged;     // Objects without a valid footer.
  named_losses incomplete;  // Objects that omit records which were damaged on every disk.
  named_losses days;        // Days whose manifest was lost.
  // Earlier IDs of this cluster's nodes whose objects have not been adopted.
  std::vector<ulid> former_ids;
  bool has_lost_data() const {
    return lost.count + damaged.count + incomplete.count + days.count > 0;
  }
  bool empty() const { return !has_lost_data() && former_ids.empty(); }
};

// Summarizes the objects of this cluster or of a cluster that it has adopted.
struct cluster_usage {
  ulid id;
  std::uint64_t objects = 0;
  std::uint64_t bytes = 0;
  std::optional<wall_time> from;          // The start of the oldest stored hour.
  std::optional<wall_time> to;            // The end of the newest stored hour.
  std::optional<wall_time> listed_until;  // The end of the last day that has a manifest.
  bool former = false;                    // True if this cluster's nodes used the ID earlier.
};

struct bucket_neighbour {
  ulid id;
  std::optional<wall_time> last_alive;
  std::optional<ulid> continued_by;
};

struct bucket_report {
  std::string where;    // s3://BUCKET/PREFIX
  std::string problem;  // If not empty, explains why the other fields are missing or stale.
  std::vector<cluster_usage> lives;  // The first element describes this cluster.
  std::vector<bucket_neighbour> others;
  bucket_losses losses;
  std::vector<std::string> untold;  // Stores that have not listed the bucket since the adoption.
};

struct erased_versions {
  std::uint64_t deleted = 0;
  std::vector<std::string> obstacles;  // Messages that explain why some versions remain.
};

ordered_json to_json(const bucket_report& report);
// These functions treat missing or invalid JSON fields as empty.
bucket_report read_bucket_report(const json& from);
bucket_losses read_bucket_losses(const json& from);
erased_versions read_erased_versions(const json& from);

class bucket_admin {
 public:
  virtual ~bucket_admin() = default;
  virtual env::awaitable<bucket_report> report() = 0;
  virtual env::awaitable<result<bucket_report>> adopt(ulid old, bool is_former) = 0;
  virtual env::awaitable<result<bucket_losses>> accept_losses() = 0;
  virtual env::awaitable<result<erased_versions>> erase_versions() = 0;
  virtual env::awaitable<result<>> list_now() = 0;
};
// `admin` must outlive the router. It is null if the store has no bucket.
void add_bucket_routes(http::router& routes, bucket_admin* admin);

// Makes the store at `api` ("host:port") list the bucket. Fails with a connection error, or with
// `unavailable`, which is also the error if the store is too old to have this route.
env::awaitable<result<>> ask_to_list_bucket(env::environment env, std::string api, duration wait);

}  // namespace oklog::api
