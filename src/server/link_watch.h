// Finds the nodes that gossip with this node, but whose API this node cannot reach. A node is
// probed only after a regular poll or a query has failed there, and only until it responds.
// If its gossip keeps arriving from another address meanwhile, it advertises the wrong address.
//
// Use only on the event loop thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "oklog/api/status_api.h"
#include "oklog/env/event.h"

namespace oklog::node {

class link_watch {
 public:
  // `members` must outlive this object.
  link_watch(env::environment env, membership& members);

  // Probes the suspected nodes until its task is stopped.
  env::awaitable<void> run();
  // Returns the error of each node whose latest probe failed, keyed by the node's ID.
  const std::map<ulid, std::string>& failures() const { return failures_; }
  // Notes the sender of a gossip packet that did not come from its advertised IP address.
  void note_packet(const cluster::address& from, std::string_view packet);
  // Returns a warning for each of those nodes that is still running.
  std::vector<api::notice> warnings() const;

 private:
  struct stray_gossip {
    cluster::address source;
    boot_time last;
    // The advertised address, if a probe of it had already failed when the last packet arrived.
    std::optional<cluster::address> failing;
  };

  env::awaitable<void> probe();

  env::environment env_;
  const membership& members_;
  std::set<ulid> suspects_;
  std::map<ulid, std::string> failures_;
  std::map<ulid, stray_gossip> strays_;
  env::event new_suspect_;
};

}  // namespace oklog::node
