// What feeds the evaluator of an alert with matches and with the time. Loop thread only.
#pragma once

#include "oklog/api/standing_api.h"
#include "oklog/env/scheduler.h"

namespace oklog::node {

class alert_input {
 public:
  virtual ~alert_input() = default;
  // Called once, before the two below.
  virtual env::awaitable<void> prepare() = 0;
  // Both run until their task is stopped.
  virtual env::awaitable<void> follow() = 0;
  virtual env::awaitable<void> run_evaluation() = 0;
  // Adds the alerts, how far it lags behind, and its trouble unless `status` has an error already.
  virtual void describe(api::standing_status& status) const = 0;
};

}  // namespace oklog::node
