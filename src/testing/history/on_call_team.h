// Creates a history's alert rules, sends their lines, changes the rules during the faults, and
// collects everything that the cluster reports about them for the oracle (alert_oracle.h).
#pragma once

#include <functional>
#include <list>

#include "testing/history/alert_rules.h"
#include "testing/history/history.h"
#include "testing/history/late_lines.h"
#include "testing/history/pager.h"

namespace oklog::history {

class on_call_team {
 public:
  on_call_team(sim::world& world, fleet& nodes, late_lines& sender, const plan& p, ledger& book,
               std::function<void(std::string)> wrong);

  // Saves the rules, and returns once they have been running for a while.
  env::awaitable<void> set_up();
  // Sends lines, changes rules and reads the status until its task is cancelled.
  env::awaitable<void> work();
  env::awaitable<void> serve() { return pager_.serve(); }
  // Called just before all clocks leap forward.
  void note_leap() { leaps_.push_back({world_.elapsed(), now_ms()}); }
  // Stops sending lines, because the faults are over.
  void heal();
  // Returns true until the lines that were sent during the faults have been delivered or given up.
  bool is_sending() const { return is_sending_; }
  // Makes every condition false, and returns once all alerts have ended or that is overdue.
  env::awaitable<void> settle();
  void check(alerting_figures& figures);

 private:
  struct clock_leap {
    duration at{};
    std::int64_t from_ms = 0;  // The time that the clocks showed before the leap.
  };
  struct sent_alert_line {
    simulated_rule* rule;
    std::uint64_t number;
    simulated_rule::line_content content;
    duration written;
  };
  using line_chooser = std::function<std::vector<simulated_rule::line_content>(simulated_rule&)>;

  std::int64_t now_ms() const;
  std::int64_t skew_ms() const;
  void send_lines(env::task_group& sending, const line_chooser& choose, std::uint64_t age_ms);
  env::awaitable<void> send_until_healed();
  env::awaitable<reply> request(http::method method, std::string target, std::string body = "",
                                std::string version = "");
  // Applies a JSON merge patch to a rule, or removes the rule if the patch is null.
  env::awaitable<void> edit(std::string name, json patch);
  env::awaitable<void> change(simulated_rule& rule);
  env::awaitable<void> watch_reports();
  env::awaitable<void> read_reports(std::size_t node);
  void note_report(const std::string& name, const json& range);
  simulated_rule* find_rule(const std::string& name);
  std::string unended_alert() const;

  sim::world& world_;
  fleet& nodes_;
  late_lines& sender_;
  const plan& plan_;
  ledger& book_;
  std::function<void(std::string)> wrong_;
  prng random_;
  pager pager_;
  std::vector<simulated_rule> rules_;
  std::list<sent_alert_line> lines_;
  std::optional<duration> healed_at_;
  std::int64_t healed_ms_ = 0;
  bool is_settling_ = false;
  std::vector<clock_leap> leaps_;
  std::string listed_alert_;  // An alert that was firing when the rules were last listed.
  bool is_sending_ = true;
};

}  // namespace oklog::history
