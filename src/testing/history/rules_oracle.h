// Changes the cluster's rules, and checks that the nodes neither lose nor invent any.
#pragma once

#include <memory>

#include "oklog/env/scheduler.h"
#include "testing/history/participants.h"

namespace oklog::history {

class rules_oracle {
 public:
  explicit rules_oracle(const participants& parts);
  ~rules_oracle();

  // Runs from the first fault until the task is cancelled at the end of the history.
  env::awaitable<void> run();
  // Call this when the last fault has ended.
  void heal();
  // Makes the final checks. Call this once the cluster has finished its repairs.
  env::awaitable<void> settle();

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::history
