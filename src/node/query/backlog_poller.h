// Collects agents' reports about their unsent lines from all ingesters. It polls every second
// during queries and less often otherwise, so the reports survive an ingester's failure. Loop
// thread only.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/cluster/membership.h"
#include "node/coverage/sources.h"
#include "oklog/api/holdings_api.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/query/query.h"
#include "oklog/query/source_coverage.h"

namespace oklog::node {

class backlog_poller {
 public:
  // `heard_here` is null if this node has no ingester. It and `members` must outlive the poller.
  backlog_poller(env::environment env, const membership& members, holdings_table* heard_here);

  env::awaitable<void> run();  // Polls until its task is stopped.

  // Waits until the reports are recent, and must be called before pinning. An unresponsive ingester
  // causes a single delay of 250 ms, and its earlier reports remain valid.
  env::awaitable<void> refresh();
  source_coverage judge(const query& q);
  // Refreshes the reports and returns all hosts that may have lines of `topic`, lagging or not.
  env::awaitable<std::vector<source_coverage::holder>> hosts_with(std::string topic);

  // Returns this node's reports for other nodes. If `silent` is true, it adds inactive agents.
  std::string report(bool silent) const;

 private:
  void ask_others(env::task_group& asking);
  env::awaitable<void> ask(cluster::member m, bool silent);
  env::awaitable<void> wait_for_answers(boot_time begun);
  void take(std::string_view lines);

  env::environment env_;
  const membership& members_;
  api::backlog_client client_;
  holdings_table own_;  // This is used if the node has no ingester.
  holdings_table& book_;
  std::map<ulid, boot_time> under_way_;   // The start time of each pending request.
  boot_time asked_{};                     // The start of the last finished round.
  std::optional<boot_time> asked_all_;    // The last round that included inactive agents.
  std::vector<host_backlog> all_hosts_;   // Cached at counted_, as old reports remain valid.
  std::optional<boot_time> counted_;
  bool running_ = false;
  env::event wanted_;
  env::event heard_;
};

}  // namespace oklog::node
