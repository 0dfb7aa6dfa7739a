// What stores and ingesters say to each other: the routes of an ingester under /ingest, as Go's OK
// Log names them, and (ingest_client.h) the client that a store uses.
//
//   GET  next[?shard=N&wait=1s&reads=N]     200 the id of a claimed segment, with X-Oklog-Shard and
//                                           -Raw-Bytes; 404 when there is none; 409 the store
//                                           cannot read what may be in it (reads:
//                                           cluster/abilities.h)
//   GET  waiting[?wait=1s&store=ID&run=N&heard=STARTS.UPTIME_MS.UNIX_MS]
//                                           200 as soon as next would give one, and claims nothing;
//                                           of several that wait one is told at once, the others a
//                                           little later, if it is still there; 404 where there is
//                                           none within the wait. Both with
//                                           X-Oklog-Low-Water: STARTS.UPTIME_MS.UNIX_MS.MEMBER;
//                                           nothing older is unconsumed there (cluster/roster.h).
//                                           heard: the last one that this store has taken down.
//                                           200 with X-Oklog-Waiting: the unclaimed segments
//   POST release?store=ID&run=N             200 "Released OK". The store's process `run` is
//                                           stopping, and will not rely on any low-water mark again
//   POST renew?id=ID                        200 "Renewed OK": the lease begins anew; 404
//   GET  read?id=ID                         200 its bytes, with X-Oklog-Hash, -Shard, -Bytes, and
//                                           -Awaited if a sender waits for its replicas; 404
//   POST commit?id=ID&hash=HEX&stores=ID,ID[&damaged=1]
//                                           200 "Commit OK"; 404; 428 not read; 409 another hash,
//                                           a lease that was lost, or fewer stores have it on disk
//                                           than copies are wanted (rule K8)
//   POST failed?id=ID                       200 "Failed OK"; 404
//   GET  _segmentstate                      200 text for people
#pragma once

#include <optional>
#include <string>

#include "oklog/cluster/roster.h"
#include "oklog/env/scheduler.h"
#include "oklog/http/router.h"
#include "oklog/ingest/ingest_log.h"

namespace oklog::api {

inline constexpr duration next_wait_max = std::chrono::seconds(10);

// Identifies one process of a store. Older versions do not send `run`, which is then 0.
struct store_process {
  ulid store;
  std::uint64_t run = 0;
};

// What the routes need of a node. Called on the loop.
class ingest_service {
 public:
  virtual ~ingest_service() = default;
  // Waits up to `wait` for a flushed segment (of that shard) and claims it. Error: not_found.
  virtual env::awaitable<result<ingest::claim>> next(std::optional<std::uint32_t> shard,
                                                     duration wait) = 0;
  // True as soon as a segment can be claimed and it is the caller's turn; false after `wait`.
  virtual env::awaitable<bool> waiting(duration wait) = 0;
  virtual std::uint64_t unclaimed_segments() const = 0;
  // What the store is told: nothing that is not consumed is older (rule K19). It has taken down
  // `heard` (rule K27); 0 and nothing where it does not say so, as older versions.
  virtual cluster::low_water low_water(const store_process& by,
                                       const cluster::low_water& heard) = 0;
  // Stops delaying old records for a store's process that is stopping (rule K27).
  virtual void release(const store_process& by) = 0;
  // Whether a store that reads these formats may claim anything. Error: conflict, with a sentence.
  virtual result<> may_claim(cluster::formats reads) const = 0;
  // Whose it is: the name of this node in the cluster.
  virtual ulid member() const = 0;
  struct content {
    ingest::decision what = ingest::decision::not_found;
    std::optional<ingest::segment_content> of;  // where `what` is done
    bool awaited = false;                       // A sender is waiting for its replicas.
  };
  virtual env::awaitable<result<content>> read(std::string id) = 0;
  virtual env::awaitable<result<std::string>> read_piece(const ingest::segment_content& content,
                                                         std::uint64_t offset) = 0;
  // The consumer is at work on it. False where nobody has claimed it.
  virtual bool renew(const std::string& id) = 0;
  // Renews the lease while bytes go out; `done` when they all have, or never will.
  virtual void keep_reading(const std::string& id, bool done) = 0;
  // `stores` have all of it on disk. `damaged`: the consumer could not read all of it; the file
  // goes to quarantine (rule K10). Error: conflict, where they are too few.
  virtual env::awaitable<result<ingest::decision>> commit(std::string id, hash128 hash,
                                                          std::vector<ulid> stores,
                                                          bool damaged) = 0;
  virtual env::awaitable<result<ingest::decision>> failed(std::string id) = 0;
  virtual std::string segment_state() = 0;
};

// `service` outlives the router.
void add_ingest_routes(http::router& routes, ingest_service& service);

}  // namespace oklog::api
