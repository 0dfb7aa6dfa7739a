// The agent inside a node's process, for `oklog ingeststore -file`. It is an ordinary agent, with a
// spool on disk and acknowledged sessions. It sends to the node's own ingester, and to others if
// that one accepts nothing. Loop thread only.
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
    env::caller& self;    // how the node proves itself to others
    tls_source tls;       // may give null
    std::string secret;   // identifies us to the node's own ports
    bool by_tls = false;  // those ports require TLS
    plain_topics topics = {};
  };

  // What is passed by reference outlives it.
  own_agent(env::environment env, local_inputs what, node_side node, metrics_registry& registry);
  ~own_agent();

  // `lines`, `api`: the node's own addresses. After an error the node cannot start.
  env::awaitable<result<>> begin(const env::address& lines, const env::address& api);
  // Hands over what was read, or keeps it in the spool. REQUIRES: the node still takes lines.
  env::awaitable<void> end();
  void reload();

  // The same as a standalone agent's /-/status and /metrics.
  std::string status_json() const { return agent_ ? agent_->status_json() : ""; }
  std::string source_metrics() const { return agent_ ? agent_->source_metrics() : ""; }
  // What cannot be read, in sentences.
  std::vector<std::string> attention() const;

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
  std::unique_ptr<agent> agent_;  // null before begin()
  env::task_group running_;
  bool stopping_ = false;
  bool ended_ = false;  // ended without being stopped
};

}  // namespace oklog::node
