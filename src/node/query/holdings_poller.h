// Collects what agents have reported, to any ingester, about the lines that they still hold. Polls
// the other ingesters every second while there are queries, and now and then otherwise, so that an
// agent stays known when its ingester dies. Loop thread only.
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

class holdings_poller {
 public:
  // `heard_here` is null if this node has no ingester. It and `members` outlive the poller.
  holdings_poller(env::environment env, const membership& members, holdings_table* heard_here);

  // Until its task is stopped.
  env::awaitable<void> run();

  // Call this before pinning: it waits until the reports are recent. An ingester that does not
  // answer delays it by a quarter of a second, and only once. Old reports stay true.
  env::awaitable<void> refresh();
  source_coverage judge(const query& q);
  // After a refresh: all hosts that may have lines of that topic, whether they lag or not.
  env::awaitable<std::vector<source_coverage::holder>> hosts_with(std::string topic);

  // For other nodes: what agents have reported here. `silent`: also agents that have gone quiet.
  std::string report(bool silent) const;

 private:
  void ask_others(env::task_group& asking);
  env::awaitable<void> ask(cluster::member m, bool silent);
  env::awaitable<void> wait_for_answers(boot_time begun);
  void take(std::string_view lines);

  env::environment env_;
  const membership& members_;
  api::holdings_client client_;
  holdings_table own_;  // used if there is no ingester
  holdings_table& book_;
  std::map<ulid, boot_time> under_way_;   // who is being asked, since when
  boot_time asked_{};                     // the start of the last finished round
  std::optional<boot_time> asked_all_;    // the last round that included silent agents
  std::vector<host_holdings> all_hosts_;  // cached at counted_; old reports stay true
  std::optional<boot_time> counted_;
  bool running_ = false;
  env::event wanted_;
  env::event heard_;
};

}  // namespace oklog::node
