// Keeps the state journal of a local job on this store's disk and on one replica. The replica is
// the store that would run the job next, or the highest-ranked store in another site (rule K37).
// Use this code only on the event loop thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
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

// The time within which another store must fetch the entries that this store offers.
inline constexpr duration journal_offer_wait = std::chrono::seconds(10);

class replicated_journal {
 public:
  // Returns the other live stores that keep journals, in the order in which they would take over
  // the job, except that stores in other sites come first.
  using peers = std::function<std::vector<journal_peer>()>;

  replicated_journal(env::environment env, api::journal_client client, api::journal_id which,
                     ulid self, std::shared_ptr<journal_disk> disk, peers others);

  env::awaitable<result<std::vector<std::string>>> read();
  // Returns true if read_new() has anything to do. This needs no I/O.
  bool has_news() const { return disk_->peer_writes() != peer_writes_ || fetched_ != read_; }
  env::awaitable<result<std::vector<std::string>>> read_new() { return read_disk(true); }
  bool has_read(const ulid& store) const { return read_.contains(store); }
  env::awaitable<result<>> add(std::string bytes);
  env::awaitable<result<>> add_locally(std::string bytes);
  // Returns the encoded IDs of the entries that the job has read or added.
  std::string seen() const { return seen_.encode(); }
  // `replaced` must be the value that seen() had when the job encoded `whole`.
  env::awaitable<result<>> replace(std::string whole, std::string replaced);
  std::size_t loose_bytes() const { return loose_; }

  // Returns true if a replica is up to date or no other store exists. A replica in this site counts
  // only while no other site is available.
  bool has_replica() const;
  env::awaitable<result<>> find_replica();
  bool is_replica(const ulid& store) const { return replica_ == store; }
  // Copies the entries of another store to the local disk, where read_new() finds them.
  env::awaitable<result<>> fetch(journal_peer peer);
  bool has_fetched(const ulid& store) const { return fetched_.contains(store); }

 private:
  env::awaitable<result<std::vector<std::string>>> read_disk(bool only_new);
  env::awaitable<void> ask(journal_peer peer);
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
  std::uint64_t peer_writes_ = 0;  // The value of journal_disk::peer_writes() at the last read.
  std::set<ulid> fetched_;         // The stores whose entries were copied to the local disk.
  std::set<ulid> read_;            // The value of `fetched_` at the last read.
  std::size_t loose_ = 0;
  std::optional<ulid> replica_;  // The store that has every entry that add() has confirmed.
};

}  // namespace oklog::node
