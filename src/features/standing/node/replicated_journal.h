// The state journal of a job that runs on this store. It is kept on this disk, and on one replica:
// the store that would run the job next, or the first one in another site (rule K37). Loop thread
// only.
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
  // The other stores in service that keep journals, in the order in which they would take over;
  // those of other sites first.
  using peers = std::function<std::vector<journal_peer>()>;

  replicated_journal(env::environment env, api::journal_client client, api::journal_id which,
                     ulid self, std::shared_ptr<journal_disk> disk, peers others);

  env::awaitable<result<std::vector<std::string>>> read();
  env::awaitable<result<>> add(std::string bytes);
  env::awaitable<result<>> replace(std::string whole);
  std::size_t loose_bytes() const { return loose_; }

  // Whether a replica is up to date, or no other store exists. One in this site will do only while
  // no other site is there.
  bool has_replica() const;
  env::awaitable<result<>> find_replica();
  // Brings the other likely successors up to date.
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
  // The pieces that replace() covers. Another store that briefly runs this job may add others.
  piece_set seen_;
  std::size_t loose_ = 0;
  std::optional<ulid> replica_;  // has all that add() has confirmed
};

}  // namespace oklog::node
