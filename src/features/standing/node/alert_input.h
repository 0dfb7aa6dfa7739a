// An input supplies an alert's evaluator with matches and the time, on the event loop thread only.
#pragma once

#include "features/standing/node/late_record.h"
#include "features/standing/node/rule_progress.h"
#include "features/standing/node/rule_sight.h"
#include "features/standing/own_lines.h"
#include "features/standing/standing_api.h"
#include "oklog/env/clock_steps.h"
#include "oklog/env/scheduler.h"

namespace oklog::node {

// The dependencies that an input gets from its job. The references must outlive the input.
struct feed_setup {
  rule_source& lines;
  http::client client;  // Used for requests to `node`.
  std::string node;     // The URL of this node's API.
  env::event& changed;  // Notified whenever the evaluator's state may have changed.
  rule_sight& sight;
  // After a clock jump, the input must stop evaluating, because the job is about to restart.
  const env::clock_steps& steps;
  standing::own_lines& ignored;
  late_record& late;
  rule_progress& progress;
  std::string name;  // The name of the rule.
};

class alert_input {
 public:
  virtual ~alert_input() = default;
  // The job calls this once, before follow() and run_evaluation().
  virtual env::awaitable<void> prepare() = 0;
  // Both functions run until their task is cancelled.
  virtual env::awaitable<void> follow() = 0;
  virtual env::awaitable<void> run_evaluation() = 0;
  // Adds the alerts and the input's lag to `status`, and the input's error if none is set yet.
  virtual void describe(api::standing_status& status) const = 0;
};

}  // namespace oklog::node
