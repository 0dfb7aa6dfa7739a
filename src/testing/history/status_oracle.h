// Checks that the status reports every problem, and no problem that has ended (rule R11).
#pragma once

#include <memory>

#include "oklog/env/scheduler.h"
#include "testing/history/participants.h"

namespace oklog::history {

class load;

class status_oracle {
 public:
  status_oracle(const participants& parts, load& senders);
  ~status_oracle();

  // Runs from the first fault until the task is cancelled at the end of the history.
  env::awaitable<void> run();
  // Call this when the last fault has ended.
  void heal();
  // Call this whenever the history sets all wall clocks forward.
  void note_clock_step(duration step);
  // Call this before an operator may accept losses in the bucket.
  void begin_accepting_losses();
  // Waits for the status to be OK on every node. Call this once the repairs have finished.
  env::awaitable<void> settle();
  // Causes one more long fault in the healthy cluster, and waits for the status to be OK again.
  env::awaitable<void> run_incident();

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::history
