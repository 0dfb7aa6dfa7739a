// Collects the agents that report to other nodes: on demand, and periodically so that they stay
// known if their node dies. Saves them in `agents.txt`. Loop thread only.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/fleet/fleet_api.h"
#include "features/fleet/node/agent_registry.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/membership.h"

namespace oklog::node {

inline constexpr const char* agents_name = "agents.txt";

class fleet_round {
 public:
  // All outlive it.
  fleet_round(env::environment env, const membership& members, agent_registry& agents);

  // `dir`: the data directory of this node.
  env::awaitable<void> open(std::string dir);
  // Refreshes and saves periodically, until its task is stopped.
  env::awaitable<void> run();
  env::awaitable<void> save();

  // Concurrent and closely following calls share one round of questions.
  env::awaitable<void> refresh() { return round_.refresh(); }
  // A sentence for each node that did not answer.
  std::vector<std::string> missing() const;
  // Tells all other nodes. Those that are away learn it later from the rest.
  env::awaitable<void> tell_to_forget(std::string id);
  // Whether this node passes the report on: it received it, or the node that did is gone.
  bool speaks_for(const heard_agent& a) const;

 private:
  struct peer {
    std::uint64_t last_change = 0;  // we have all its changes up to this number
    std::string failure;            // empty: none
  };
  std::vector<cluster::member> others() const;
  env::awaitable<void> ask_all();
  env::awaitable<result<>> ask_one(const cluster::member& m);
  env::awaitable<void> refresh_and_save();

  env::environment env_;
  const membership& members_;
  agent_registry& agents_;
  api::fleet_peer_client client_;
  std::map<ulid, peer> peers_;  // those in service at the last round
  shared_round round_;
  std::string dir_;
  std::uint64_t saved_number_ = 0;
  std::uint64_t saved_members_ = 0;
  boot_time saved_at_{};
  bool save_failed_ = false;
};

}  // namespace oklog::node
