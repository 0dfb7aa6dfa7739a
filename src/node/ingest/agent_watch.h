// Passes what agents report about themselves to the node's loss log, and detects agents whose lines
// have stopped moving. Detection relies on HELD reports, so it also works for agents that are too
// old to send their losses. Use only on the event loop thread.
#pragma once

#include "node/ingest/ingester.h"
#include "oklog/session/losses.h"

namespace oklog::node {

// Watches the agent at the other end of one session.
class agent_watch {
 public:
  explicit agent_watch(ingester& in) : in_(in) {}

  void hear(session::holdings now);
  void hear(session::losses l, const line_sender& who);
  // Call this when a valid block arrives on the session.
  void note_progress();
  // Call this at least once a minute while the rate limit keeps the agent's reports waiting.
  void note_held_back();

 private:
  ingester& in_;
  session::holdings last_;
  boot_time progressed_{};
  // The agent's own entries may already explain why its lines are waiting.
  bool has_problem_ = false;
  std::uint64_t set_aside_ = 0;
};

// Reports the agents that had lines waiting and then stopped reporting to any node.
void report_silent_agents(const env::environment& env, const holdings_table& known,
                          const membership& members);

}  // namespace oklog::node
