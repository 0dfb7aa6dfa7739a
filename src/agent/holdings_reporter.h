// Works out each second which lines this agent has not delivered yet. Its session reports that
// (session/holdings.h).
//
// An input says up to what time it has read its source. That time counts once all that the sink had
// by then is acknowledged. The times of lines left in the spool by an earlier run are unknown, so
// nothing new is claimed until those are acknowledged.
#pragma once

#include <deque>
#include <functional>
#include <string>

#include "agent/session_lane.h"

namespace oklog::node {

class holdings_reporter {
 public:
  // `parts` outlives it. `read_until_ms`: as input::read_until_ms(), of all inputs together.
  holdings_reporter(agent_parts& parts, std::string agent, std::string host,
                    std::function<std::uint64_t()> read_until_ms);

  env::awaitable<void> run();
  // Reports that the agent ends with nothing left, if there is a session. Takes at most half a
  // second.
  env::awaitable<void> leave();

 private:
  // What was written before `until_ms` is acknowledged as soon as everything up to `added` is.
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
  std::uint64_t set_aside_at_ms_ = 0;  // until_ms_ as it was then; 0: nothing is set aside
  bool running_ = false;
};

}  // namespace oklog::node
