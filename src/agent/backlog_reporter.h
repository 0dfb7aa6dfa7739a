// Determines every second which lines this agent has not yet delivered, so that its session can
// report them (see session/holdings.h).
//
// Each input reports the time up to which it has read its source. The agent reports that time once
// all lines added by then are acknowledged. The reported time does not advance until the lines left
// by an earlier run are acknowledged, because their read times are unknown.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "agent/session_lane.h"

namespace oklog::node {

class backlog_reporter {
 public:
  // `parts` must outlive this object. `read_until_ms` combines read_until_ms() of all inputs.
  backlog_reporter(agent_parts& parts, std::string agent, std::string host,
                   std::function<std::uint64_t()> read_until_ms);

  env::awaitable<void> run();
  // Sends the last report before the agent exits, if a session is open. `is_done` is true if
  // nothing is left to read or send. This takes at most half a second.
  env::awaitable<void> leave(bool is_done);

 private:
  // All lines written before `until_ms` are delivered once the mark `added` is acknowledged.
  struct sample {
    input::mark added;
    std::uint64_t until_ms;
  };
  env::awaitable<void> report();
  void look();
  void note_sample();
  bool nothing_waits() const;
  std::uint64_t acknowledged_until();
  std::uint64_t limited_by_set_aside(std::uint64_t until_ms);
  void tell();

  agent_parts& parts_;
  std::function<std::uint64_t()> read_until_ms_;
  std::deque<sample> samples_;
  std::uint64_t until_ms_ = 0;
  std::uint64_t set_aside_at_ms_ = 0;  // `until_ms_` when a block was first set aside, or 0.
  bool running_ = false;
};

}  // namespace oklog::node
