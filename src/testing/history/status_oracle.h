// Checks that the status reports every problem, and no problem that has ended.
#pragma once

#include <memory>

#include "oklog/env/scheduler.h"
#include "testing/history/participants.h"

namespace oklog::history {

class status_oracle {
 public:
  explicit status_oracle(const participants& parts);
  ~status_oracle();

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
