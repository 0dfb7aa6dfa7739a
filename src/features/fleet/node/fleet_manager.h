// Receives reports from agents and responds with the inputs that they should run. Every node gives
// the same response, because all nodes have the documents and exchange reports (fleet_round.h).
//
// A report is a long poll, so the node responds when the agent's orders change or the requested
// timeout expires. Waiting uses no CPU time. Use this class only on the event loop thread.
#pragma once

#include <array>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "features/fleet/node/fleet_round.h"
#include "node/documents/document_keeper.h"
#include "oklog/base/metrics.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"

namespace oklog::node {

class local_data;

class fleet_manager final : public api::fleet_service {
 public:
  // All arguments must outlive this object.
  fleet_manager(env::environment env, const membership& members, document_keeper& documents,
                const authorizer& auth, const local_data& data, metrics_registry& registry);

  // Registers the document kinds "input" and "agent".
  void add_kinds();
  // Loads the saved agents. `dir` is the data directory of this node.
  env::awaitable<void> open(std::string dir) { return round_.open(std::move(dir)); }
  // Serves agents until the task is cancelled.
  env::awaitable<void> run();
  // Immediately tells waiting agents to try another node, and rejects further reports.
  env::awaitable<void> close();

  // Returns warnings about the agents that this node counts, such as clones and failed inputs.
  std::vector<std::string> attention() const;

  // --- api::fleet_service
  ulid node() const override { return members_.self().id; }
  env::awaitable<result<api::agent_report_response>> hear(const http::request& by,
                                                          fleet::agent_report how,
                                                          std::string known,
                                                          duration wait) override;
  env::awaitable<api::fleet_view> view() override;
  env::awaitable<result<fleet::fleet_preview>> reach(fleet::proposal change,
                                                     const std::atomic<bool>& cancelled) override;
  env::awaitable<result<>> forget(std::string id) override;
  api::heard_agents own(std::uint64_t since) const override;
  void forget_here(const std::string& id) override { (void)agents_.forget(id, env_.clock.boot()); }

 private:
  struct counts {
    std::array<std::uint64_t, 4> in_state{};  // Indexed by api::agent_state.
    std::vector<loss::event> lost_of_late;
    std::vector<std::string> twice;  // IDs that two agents are using at the same time.
    std::vector<std::string> config_warnings;
    std::vector<std::string> input_warnings;

    std::uint64_t total() const { return std::accumulate(in_state.begin(), in_state.end(), 0ULL); }
    bool are_many_lost() const;
  };
  counts count() const;
  result<> can_answer(bool leaving) const;
  // Returns the `order_maker` for the current documents.
  const fleet::order_maker& maker();
  api::agent_report_response answer_to(const std::string& id, bool secure) const;
  void withhold_other_topics(const access::principal& who, const std::string& id,
                             fleet::orders& orders);
  env::awaitable<void> watch_documents();
  env::awaitable<void> update_gauges();
  env::awaitable<result<>> judge_share(document::title of, std::string next);

  env::environment env_;
  const membership& members_;
  document_keeper& documents_;
  const authorizer& authorizer_;
  const local_data& data_;  // Provides the log formats.
  agent_registry agents_;
  fleet_round round_;
  std::array<gauge, 4> in_state_;
  loss::stall silent_{env_, "agent_silent"};
  bool open_ = false;
  env::event moved_;  // Signalled when the documents change, and by close().
  std::uint64_t made_for_ = 0;
  api::written_documents_ptr made_of_;
  std::optional<fleet::order_maker> maker_;
  std::string withheld_;  // The warning about the last input that was withheld from an agent.
  boot_time withheld_until_{};
};

}  // namespace oklog::node
