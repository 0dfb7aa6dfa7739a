// What an operator asks and tells a store about its bucket (`oklog bucket`).
//
//   GET  /-/bucket                a bucket_report
//   POST /-/bucket/adopt?id=ID    this cluster continues that one; answers with a bucket_report
//   POST /-/bucket/accept-loss    answers with the bucket_losses that it has accepted
//   POST /-/bucket/erase-versions deletes the old versions that hold lines of any erasure, also of
//                                 finished ones; answers with an erased_versions
//   POST /-/bucket/_list          between nodes: the bucket has changed, so the store lists it now
//
// 404: the store has no bucket, or no such cluster has written there. 409: refused. 503: the bucket
// is away, or the store may not change it yet.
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
  std::vector<std::string> names;  // of the first loss_names_max
  void add(std::string name);
};

// What makes answers partial until somebody accepts it.
struct bucket_losses {
  named_losses lost;        // objects that a manifest names, and the bucket lacks
  named_losses damaged;     // objects without a valid footer
  named_losses incomplete;  // objects that lack records which were damaged on every disk
  named_losses days;        // whose list was lost
  bool empty() const { return lost.count + damaged.count + incomplete.count + days.count == 0; }
};

// This cluster, or one that it continues.
struct bucket_life {
  ulid id;
  std::uint64_t objects = 0;
  std::uint64_t bytes = 0;
  std::optional<wall_time> from;          // the start of its oldest hour
  std::optional<wall_time> to;            // the end of its newest hour
  std::optional<wall_time> listed_until;  // the end of its last day that has a list
};

struct bucket_neighbour {
  ulid id;
  std::optional<wall_time> last_alive;
  std::optional<ulid> continued_by;
};

struct bucket_report {
  std::string where;               // s3://BUCKET/PREFIX
  std::string problem;             // why the rest is missing or out of date; empty: it is not
  std::vector<bucket_life> lives;  // this cluster first
  std::vector<bucket_neighbour> others;
  bucket_losses losses;
  std::vector<std::string> untold;  // after an adoption: stores that have not listed the bucket yet
};

struct erased_versions {
  std::uint64_t deleted = 0;
  std::vector<std::string> obstacles;  // sentences about those that remain
};

ordered_json to_json(const bucket_report& report);
// Missing and invalid members count as empty.
bucket_report read_bucket_report(const json& from);
bucket_losses read_bucket_losses(const json& from);
erased_versions read_erased_versions(const json& from);

class bucket_admin {
 public:
  virtual ~bucket_admin() = default;
  virtual env::awaitable<bucket_report> report() = 0;
  virtual env::awaitable<result<bucket_report>> adopt(ulid old) = 0;
  virtual env::awaitable<result<bucket_losses>> accept_losses() = 0;
  virtual env::awaitable<result<erased_versions>> erase_versions() = 0;
  virtual env::awaitable<result<>> list_now() = 0;
};
// `admin` outlives the router; null if the store has no bucket.
void add_bucket_routes(http::router& routes, bucket_admin* admin);

// `api`: "host:port". Errors: unavailable, also from an older version; those of the connection.
env::awaitable<result<>> ask_to_list_bucket(env::environment env, std::string api, duration wait);

}  // namespace oklog::api
