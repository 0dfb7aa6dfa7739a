// Runs the equivalent of `oklog status -store NODE` on a machine that no fault cuts off.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/api/status_verdict.h"
#include "testing/history/fleet.h"
#include "testing/history/participants.h"

namespace oklog::history {

struct status_reading {
  std::vector<api::node_report> reports;
  api::status_verdict verdict;
  // The verdict's problems, except for those that the history's setup causes permanently, such as a
  // wrong clock. Those problems would otherwise hide a missing report of any other problem.
  std::vector<api::status_problem> problems;

  // Returns the summary and the problems, for the message of a failed check.
  std::string text() const;
};

class status_reader {
 public:
  explicit status_reader(const participants& parts);

  // Returns nullopt if the command would fail because the node does not respond.
  env::awaitable<std::optional<status_reading>> read(std::size_t node);
  // Sends another request from the operator's machine. The status is 0 if there is no response.
  env::awaitable<reply> send(http::method method, std::string url, duration limit);
  // Records that the history has set all wall clocks forward by `step`.
  void note_clock_step(duration step);

 private:
  env::awaitable<void> fetch_status(std::string address, api::node_report& report);
  bool is_caused_by_setup(const api::status_problem& problem) const;
  bool do_clocks_differ() const;

  participants parts_;
  sim::host& machine_;
  std::multimap<duration, duration> clock_steps_;  // The keys are the times of the steps.
  bool steps_made_jump_ = false;
};

}  // namespace oklog::history
