// Finds the nodes that gossip with this node, but whose API this node cannot reach. A node is
// probed only after a regular poll or a query has failed there, and only until it responds.
//
// Use only on the event loop thread.
#pragma once

#include <map>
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
  // Returns a warning for each of those nodes that is still running.
  std::vector<api::notice> warnings() const;

 private:
  env::awaitable<void> probe();

  env::environment env_;
  const membership& members_;
  std::set<ulid> suspects_;
  std::map<ulid, std::string> failures_;
  env::event new_suspect_;
};

}  // namespace oklog::node
