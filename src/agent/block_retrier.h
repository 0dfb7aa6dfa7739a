// Offers a refused block to another ingester, unless its dates were the reason. A block that
// several refuse, or the only one there is, is set aside so that it holds nothing up, and is
// retried every hour.
#pragma once

#include <functional>

#include "agent/session_lane.h"

namespace oklog::node {

class block_retrier {
 public:
  // `targets`: all ingesters that may be asked.
  block_retrier(agent_parts& parts, std::function<std::vector<ingester_target>()> targets)
      : parts_(parts), targets_(std::move(targets)) {}

  env::awaitable<void> run();

 private:
  enum class verdict { taken, refused, not_now, unknown };
  env::awaitable<void> ask_others(std::uint64_t number);
  env::awaitable<void> try_set_aside_again();
  env::awaitable<verdict> ask(ingester_target target, std::uint64_t number, bool anybody);
  env::awaitable<verdict> send(session_ptr link, std::uint64_t number);
  env::awaitable<result<verdict>> read_verdict(session_link* link);
  env::awaitable<void> set_aside(std::uint64_t number);

  agent_parts& parts_;
  std::function<std::vector<ingester_target>()> targets_;
  boot_time tried_again_{};
};

}  // namespace oklog::node
