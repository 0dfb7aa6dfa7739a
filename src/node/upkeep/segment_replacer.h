// Replaces damaged segments: one whose blocks are all good is written anew; for others what other
// stores hold of their time is copied here. Where nobody has all of it, its good blocks are written
// anew, so that others can copy those. Once sound segments hold every record of a damaged one,
// that goes to quarantine/, counted and named in compared.json. Until then it stays, and what can
// be read of it is. Loop thread only; disk and checks on the pool.
#pragma once

#include <map>
#include <set>
#include <string>

#include "node/cluster/membership.h"
#include "node/disk/disk_watch.h"
#include "node/disk/pace.h"
#include "node/store/piece_copier.h"
#include "oklog/api/catalogue_api.h"
#include "oklog/base/backoff.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/node/config.h"
#include "oklog/store/store_log.h"

namespace oklog::node {

class segment_replacer {
 public:
  // All outlive it. `log` is the store's.
  segment_replacer(env::environment env, const store_options& options, store_log& log,
                   const membership& members, const disk_watch& disk, metrics_registry& registry);

  env::awaitable<void> run();

 private:
  // One damaged segment.
  struct attempt {
    boot_time next{};  // tried again
    backoff retry{std::chrono::minutes(1), std::chrono::hours(1)};
    bool refused = false;         // by the disk, when it was to be read again
    bool rescued = false;         // its good blocks are in a segment of their own
    bool reported = false;        // in the loss log
    std::set<hash128> fetched;    // pieces
    std::set<std::string> asked;  // stores that were there at the last attempt
  };
  env::awaitable<void> replace_damaged();
  env::awaitable<void> note_damaged();
  bool anybody_new(const attempt& a) const;
  env::awaitable<void> replace(segment_ptr bad, attempt& a);
  // Whether all of it can be read after all. Error: io, where the disk does not give it; cancelled.
  env::awaitable<result<bool>> sound(segment_ptr bad);
  // Error: io; it was logged.
  env::awaitable<result<bool>> replaceable(segment_ptr bad);
  // False where its blocks have not given what is wanted.
  env::awaitable<bool> write_anew(segment_ptr bad, rebuild what, const attempt& a);
  // If sound segments have all its records but not their labels, they are written again with them.
  // Returns whether it can be replaced now.
  env::awaitable<result<bool>> pass_on_labels(segment_ptr bad);
  // False where the disk does not let it: to be tried again after a while.
  env::awaitable<bool> set_aside(segment_ptr bad);
  // Stores that answer, and the address of each.
  std::map<std::string, std::string> others() const;
  env::awaitable<std::size_t> fetch_beside(segment_ptr bad, attempt& a);
  env::awaitable<std::size_t> fetch_from(const std::string& store, const std::string& api,
                                         segment_ptr bad, attempt& a);

  env::environment env_;
  store_options options_;
  store_log& log_;
  const membership& members_;
  const disk_watch& disk_;
  piece_copier copier_;
  api::catalogue_client client_;
  pace pace_;
  std::map<std::string, attempt> attempts_;  // by the segment's name
  counter replaced_;
};

}  // namespace oklog::node
