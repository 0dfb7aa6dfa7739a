// A digest of each hour of the cluster, made from the catalogues of all stores and from the bucket.
// It changes when a record is added anywhere, but not when an equal copy is made. Loop thread only.
//
// Standing queries ask for it all the time. One round of all stores serves every caller within a
// second, and covers all hours that were asked for in the last minute.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "node/cluster/membership.h"
#include "node/coverage/response_tally.h"
#include "node/query/own_part.h"
#include "oklog/api/catalogue_api.h"
#include "oklog/api/records_api.h"
#include "oklog/env/event.h"

namespace oklog::node {

inline constexpr duration hour_digests_fresh_for = std::chrono::seconds(1);
inline constexpr duration hours_wanted_for = std::chrono::minutes(1);

class hour_digest_cache {
 public:
  // `members` and `own` outlive it.
  hour_digest_cache(env::environment env, const membership& members, own_parts& own)
      : env_(env), members_(members), own_(own), catalogues_(env), round_ended_(env.loop) {}

  // Hours since 1970, both included. Error: cancelled.
  env::awaitable<result<api::hour_digests>> get(std::uint64_t first, std::uint64_t last);

 private:
  struct round {
    std::uint64_t first;
    std::uint64_t last;
    boot_time begun;
    bool under_way = true;
    bool done = false;  // if neither is set, the round was cancelled
    api::hour_digests found;
  };
  void widen(std::uint64_t& first, std::uint64_t& last);
  env::awaitable<void> run(round& r);
  // Adds the catalogues of the other stores that answer to `held`.
  env::awaitable<void> ask_stores(response_tally& responses,
                                  std::vector<const store_catalogue*>& held);

  env::environment env_;
  const membership& members_;
  own_parts& own_;
  api::catalogue_client catalogues_;       // its connections are kept between rounds
  std::map<ulid, store_catalogue> known_;  // each store's last; it sends only the changes
  env::event round_ended_;
  std::shared_ptr<round> newest_;
  std::uint64_t wanted_first_ = 0;
  std::uint64_t wanted_last_ = 0;
  boot_time wanted_until_{};
};

}  // namespace oklog::node
