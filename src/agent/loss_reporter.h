// Runs the loss log of a standalone agent, and decides when the agent's session sends its entries
// to the cluster (see session/losses.h). A node's built-in agent uses the node's log instead.
#pragma once

#include <string>

#include "agent/session_lane.h"
#include "oklog/loss/log.h"

namespace oklog::node {

// This is created before the agent's inputs, which need an environment that points to the log.
struct agent_losses {
  explicit agent_losses(const env::environment& env) : log(env, registry) {}

  metrics_registry registry;  // Holds all of the agent's metrics.
  loss::log log;
};

class loss_reporter {
 public:
  // Spawns its tasks in `parts.tasks`. `topic` is the agent's default topic, and may be empty.
  loss_reporter(agent_parts& parts, std::string topic);

  // Ends all conditions, and makes the session send the final entries.
  void leave();

 private:
  env::awaitable<void> check();
  void send_if_due();
  session::losses message() const;

  agent_parts& parts_;
  std::string id_;
  std::string topic_;
  std::string sent_;  // Summarizes the entries that were last sent, to detect changes.
  boot_time sent_at_{};
  bool leaving_ = false;
};

}  // namespace oklog::node
