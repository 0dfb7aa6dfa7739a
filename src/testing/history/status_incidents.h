// Causes one long fault in a healthy cluster. The plan's faults are too short for most stalls to be
// reported, and they overlap, so that one problem in the status would hide the absence of another.
#pragma once

#include <string>
#include <vector>

#include "testing/history/load.h"
#include "testing/history/status_operator.h"

namespace oklog::history {

class status_incidents {
 public:
  status_incidents(const participants& parts, load& senders, status_reader& reader,
                   status_operator& admin);

  // Chooses an incident, and returns when its cause has been removed. It checks the stalls that
  // only an incident can cause. The caller must watch the queries and the queues in the meantime.
  env::awaitable<void> run();
  // Returns true while the incident may make query results partial.
  bool affects_queries() const { return affects_queries_; }

 private:
  env::awaitable<void> block_link();
  env::awaitable<void> hang_disk();
  env::awaitable<void> stop_stores();
  env::awaitable<void> block_bucket();
  env::awaitable<void> block_destination();
  env::awaitable<void> cut_off_agent();
  env::awaitable<void> lose_machine();

  env::awaitable<void> send_lines(std::size_t ingester);
  env::awaitable<void> hold_fault(duration length);
  env::awaitable<bool> is_backlog_known(std::string agent);
  env::awaitable<void> expect_problem(std::string code, std::string cause);
  env::awaitable<void> check_removal(std::string id, bool has_lost_lines);

  participants parts_;
  load& senders_;
  status_reader& reader_;
  status_operator& admin_;
  prng random_;
  // The running nodes, in a random order.
  std::vector<std::size_t> nodes_;
  std::vector<std::size_t> stores_;
  std::vector<std::size_t> ingesters_;
  bool affects_queries_ = false;
};

}  // namespace oklog::history
