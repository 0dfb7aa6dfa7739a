// Simulates clients whose results take several rounds or a long time to produce. They query many
// matches with context, and list labels and topics. If the plan has demanding clients, some of them
// also stop reading for minutes, so that nodes fail and return while their queries are running.
#pragma once

#include "testing/history/history.h"
#include "testing/history/questions.h"

namespace oklog::history {

class readers {
 public:
  readers(sim::world& world, fleet& nodes, questions& checker, const plan& p, ledger& book,
          demanding_figures& figures);

  // Starts queries until stop() is called, and then waits for those that are still running.
  env::awaitable<void> run();
  void stop() { stopping_ = true; }
  // Starts several queries with context within a few seconds.
  env::awaitable<void> query_in_burst();

 private:
  void start_query(env::task_group& tasks, std::size_t node);
  question draw_old_query(std::size_t node);
  bool has_reliable_labels() const;
  env::awaitable<reply> fetch(std::size_t node, std::string target, duration pause);
  env::awaitable<void> query_lines(std::size_t node, duration pause);
  env::awaitable<void> query_with_context(std::size_t node, duration pause);
  env::awaitable<void> list_values(std::size_t node);

  sim::world& world_;
  fleet& nodes_;
  questions& checker_;
  const plan& plan_;
  ledger& book_;
  demanding_figures& figures_;
  prng random_;
  duration faults_end_{};
  bool stopping_ = false;
};

}  // namespace oklog::history
