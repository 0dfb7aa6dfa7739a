// Detects that an ingester has been cut off from the stores. It keeps accepting lines, because it
// may be the last node that is running, but other nodes' queries cannot find them (rule K19). Use
// only on the event loop thread.
#pragma once

#include <map>

#include "node/cluster/membership.h"
#include "oklog/env/env.h"
#include "oklog/loss/report.h"
#include "oklog/record/batch.h"

namespace oklog::node {

inline constexpr duration isolated_after = std::chrono::seconds(30);

class isolation_watch {
 public:
  // `members` must outlive this object.
  isolation_watch(env::environment env, const membership& members)
      : env_(env), members_(members), last_contact_(env.clock.boot()) {}

  // Every store polls every ingester once a second. The ID is 0 if the store runs an old version.
  void note_poll(const ulid& store) { polls_[store] = env_.clock.boot(); }
  void note_received(const batch& lines);
  // Runs until it is cancelled. Lines that arrive during the isolation are added to the loss log at
  // once, so that a crash or a restart does not lose the report.
  env::awaitable<void> run();
  // Returns true if fewer stores than the replication factor have polled for `isolated_after`.
  bool is_isolated() const { return env_.clock.boot() - last_contact_ >= isolated_after; }

 private:
  env::awaitable<void> check();

  env::environment env_;
  const membership& members_;
  std::map<ulid, boot_time> polls_;  // The time of each store's last poll, if it was recent.
  boot_time last_contact_;           // The last time at which enough stores had polled.
  loss::event unreported_;           // The lines that have arrived since then.
};

}  // namespace oklog::node
