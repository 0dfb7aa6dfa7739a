// Keeps the state journal of a local job on this store's disk and on one replica. The replica is
// the store that would run the job next, or the highest-ranked store in another site (rule K37).
// Use this code only on the event loop thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/journal_api.h"
#include "features/standing/node/journal_files.h"

namespace oklog::node {

struct journal_peer {
  ulid id;
  std::string api;  // "host:port"
  bool in_other_site = false;
};

class replicated_journal {
 public:
  // Returns the other live stores that keep journals, in the order in which they would take over
  // the job, except that stores in other sites come first.
  using peers = std::function<std::vector<journal_peer>()>;

  replicated_journal(env::environment env, api::journal_client client, api::journal_id which,
                     ulid self, std::shared_ptr<journal_disk> disk, peers others);

  env::awaitable<result<std::vector<std::string>>> read();
  env::awaitable<result<>> add(std::string bytes);
  env::awaitable<result<>> replace(std::string whole);
  std::size_t loose_bytes() const { return loose_; }

  // Returns true if a replica is up to date or no other store exists. A replica in this site counts
  // only while no other site is available.
  bool has_replica() const;
  env::awaitable<result<>> find_replica();
  // Replicates the journal to the other stores that are likely to take over the job.
  env::awaitable<void> spread();

 private:
  env::awaitable<void> ask(journal_peer peer, std::string known);
  env::awaitable<result<>> give(journal_peer to, std::string pieces);
  env::awaitable<result<>> offer(journal_peer to);
  std::optional<journal_peer> replica() const;

  env::environment env_;
  api::journal_client client_;
  api::journal_id which_;
  ulid self_;
  std::shared_ptr<journal_disk> disk_;
  peers others_;
  std::uint64_t writer_;
  std::uint64_t last_ = 0;
  // The entries that replace() makes obsolete. It keeps any that another store has added since.
  checkpoint_id_set seen_;
  std::size_t loose_ = 0;
  std::optional<ulid> replica_;  // The store that has every entry that add() has confirmed.
};

}  // namespace oklog::node
