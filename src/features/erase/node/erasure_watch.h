// Monitors the erasures on a store. It records when an erasure finishes, warns if that takes too
// long or the erasure is not confirmed, and deletes queries that are no longer needed (rule E13).
// Loop thread only.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/erase/node/erasure_receipts.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class storer;

// An erasure's range may end at most this far ahead of the other stores' clocks.
inline constexpr duration erase_ahead_max = std::chrono::minutes(5);

// Returns the lowest record ID that any store or the bucket may still retain.
ulid oldest_id_taken(storer& store);

class erasure_watch {
 public:
  // The arguments must outlive this object.
  erasure_watch(env::environment env, erasure_keeper& keeper, const erasure_receipts& receipts,
                storer& store, metrics_registry& registry);

  // Call this every few seconds.
  env::awaitable<void> look();
  std::vector<api::notice> attention() const;

 private:
  struct unfinished {
    wall_time since;
    std::string waits_for;  // Names the disks and bucket that are not clean. Empty before polling.
    bool stopped = false;
    bool unconfirmed = false;  // True if the last receipt showed that the erasure is not confirmed.
  };

  void list_unfinished();
  bool asks_once(const erasure& e);
  env::awaitable<void> note_ends();
  bool may_delete_question(const erasure& e, const ulid& oldest) const;
  env::awaitable<void> delete_questions();
  env::awaitable<void> save(std::vector<erasure> changed);

  env::environment env_;
  erasure_keeper& keeper_;
  const erasure_receipts& receipts_;
  storer& store_;
  std::map<ulid, unfinished> unfinished_;
  std::set<ulid> excluding_;  // Erasures that skip late lines because of a negation, not -once.
  boot_time next_round_{};
  duration pause_{};
  bool failing_ = false;  // True if the last write failed, which has been logged.
  gauge unfinished_count_;
};

}  // namespace oklog::node
