// Runs an alert rule on one node, on the event loop thread. `alert_feed` reads the matches,
// `alert_evaluator` evaluates them, `alert_sender` notifies, and a `state_journal` saves the state.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "features/standing/alert_api.h"
#include "features/standing/node/standing_job.h"
#include "features/standing/replaced_alerts.h"
#include "node/erasures/erasure_source.h"
#include "node/rule_source.h"
#include "oklog/api/list_api.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct alert_setup {
  std::string own_api;  // The URL of this node's API.
  // Returns the base URL of the web UI, for links in notifications.
  std::function<std::string()> page;
  rule_source* lines = nullptr;        // Must outlive the jobs. Only alert_tester() accepts null.
  erasure_source* erasures = nullptr;  // Must outlive the jobs. May be null.
  api::list_service* lists = nullptr;  // Must outlive the jobs. If null, alerts cannot use lists.
  // Returns the time at which a restored cluster was resumed, in unix milliseconds, or 0.
  std::function<std::int64_t()> gap_end = [] { return std::int64_t{0}; };
  // Returns a rule's last pause, which is from 0 to 0 if the rule has never been paused.
  std::function<standing::time_range_ms(const std::string& name)> last_pause =
      [](const std::string&) { return standing::time_range_ms(); };
  // Returns the rules that an alert recently replaced. If this is set, `open_journal` is required.
  std::function<std::vector<standing::replaced_rule>(const document::title&)> replaced = nullptr;
  journal_factory open_journal = nullptr;
};

// `metrics` must outlive the jobs.
job_factory alert_maker(env::environment env, alert_setup how, metrics_registry& metrics);

// Validates a document of kind "alert". The `invalid` error is worded for the document's author.
result<> check_alert(std::string_view text);

// Rejects an unpaused rule for new patterns while there are `outdated` nodes, because any of them
// might have to run it (rule K30). Error: invalid.
result<> check_nodes_know(std::string_view text, const std::vector<ulid>& outdated);

// Returns a function that sends a test notification to each receiver of an alert (alert_api.h).
api::test_alert alert_tester(env::environment env, alert_setup how);

}  // namespace oklog::node
