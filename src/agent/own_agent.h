// Runs an agent inside a node's process, for `oklog ingeststore -file`. It is an ordinary agent
// with a disk spool and acknowledged sessions. It sends lines to the local ingester, or to other
// ingesters if the local one accepts none. Use it only on the event loop's thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/agent.h"
#include "agent/forward.h"
#include "agent/forward_metrics.h"
#include "oklog/env/caller.h"
#include "oklog/env/env.h"
#include "oklog/env/tls.h"

namespace oklog::node {

class own_agent {
 public:
  using tls_source = std::function<std::shared_ptr<const env::tls_keys>()>;
  struct node_side {
    env::caller& self;    // Authenticates the node to other nodes.
    tls_source tls;       // May return null.
    std::string secret;   // Authenticates the agent to the local node.
    bool by_tls = false;  // True if the local node's ports require TLS.
    plain_topics topics = {};
  };

  // All arguments that are passed by reference must outlive this object.
  own_agent(env::environment env, local_inputs what, node_side node, metrics_registry& registry);
  ~own_agent();

  // `lines` and `api` are the node's own addresses. If this fails, the node cannot start.
  env::awaitable<result<>> begin(const env::address& lines, const env::address& api);
  // Waits briefly for the first scan, so that the node's first status lists the agent's files.
  env::awaitable<void> wait_for_sources();
  // Delivers the remaining lines or leaves them in the spool. REQUIRES: the node accepts lines.
  env::awaitable<void> end();
  void reload();
  // Passes on the cluster's log formats, unless the agent receives them through the fleet.
  void use_formats(const format_set& formats);

  // These return the same data as a standalone agent's /-/status and /metrics.
  std::string status_json() const { return agent_ ? agent_->status_json() : ""; }
  std::string source_metrics() const { return agent_ ? agent_->source_metrics() : ""; }
  // Returns warnings about sources that cannot be read.
  std::vector<std::string> attention() const;
  bool keeps_old_defaults() const { return config_.formats->keeps_old_defaults(); }

 private:
  class caller;
  env::awaitable<void> run();

  std::unique_ptr<caller> self_;
  env::environment env_;
  forward_config config_;
  agent::input_list inputs_;
  bool by_tls_;
  plain_topics topics_;
  forward_metrics metrics_;
  std::unique_ptr<agent> agent_;  // Null until begin() is called.
  env::task_group running_;
  std::string formats_error_;
  bool stopping_ = false;
  bool ended_ = false;  // True if the agent exited without being stopped.
};

}  // namespace oklog::node
