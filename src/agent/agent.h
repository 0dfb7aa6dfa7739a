// Defines the agent, which combines the spool, the sessions and the list of known ingesters.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/agent_sink.h"
#include "agent/backlog_reporter.h"
#include "agent/block_retrier.h"
#include "agent/fleet_link.h"
#include "agent/forward.h"
#include "agent/loss_reporter.h"
#include "agent/output_lane.h"
#include "agent/rejected_addresses.h"
#include "agent/session_lane.h"
#include "oklog/base/seldom.h"
#include "oklog/forward/home.h"

namespace oklog::node {

// Spreads agents over the ingesters without a coordinator. Each agent periodically checks a random
// ingester, and may move there if it has at least 20% fewer sessions. Always choosing the least
// loaded ingester would overload each one in turn.
class balancer {
 public:
  balancer(agent_parts& parts, session_lane& lane,
           std::function<std::vector<ingester_target>()> others)
      : parts_(parts), lane_(lane), others_(std::move(others)) {}

  env::awaitable<void> run();

 private:
  duration next_pause();
  env::awaitable<duration> check();  // Returns the delay until the next check.
  env::awaitable<bool> try_another();
  env::awaitable<std::uint64_t> sessions_at(session_ptr link);

  agent_parts& parts_;
  session_lane& lane_;
  std::function<std::vector<ingester_target>()> others_;
  unsigned calm_ = 0;  // The number of checks since the last move.
};

class agent {
 public:
  agent(env::environment env, const forward_config& config, forward_metrics& metrics);

  // Opens the spool and starts looking for ingesters.
  env::awaitable<result<>> start();
  // Sets the topic rules to use until an ingester reports its own. REQUIRES: start().
  void expect_topics(plain_topics how) { sink_->set_plain_topics(std::move(how)); }
  enum class contact {
    made,
    plain_lines_only,  // All ingesters that responded are too old for sessions.
    none,              // No address is usable, or stop() was called first.
  };
  env::awaitable<contact> wait_for_ingester();

  // After `plain_lines_only`, these functions check whether an ingester has begun to support
  // sessions. They also work after end().
  bool may_find_sessions() const { return greeter_.may_be_upgraded(); }
  env::awaitable<bool> finds_sessions();

  using input_list = std::vector<std::unique_ptr<input::input>>;
  // Starts reporting undelivered lines to the ingesters. This is only for agents that run until
  // they are stopped. REQUIRES: start().
  void tell_holdings() {
    if (!output_lane_) tasks_.spawn(reporter_->run());
  }
  // Runs until the inputs have ended and all their lines are acknowledged. Returns an exit code.
  env::awaitable<int> run(input_list inputs);
  // Stops all tasks that start() created, even if run() was never called.
  env::awaitable<void> end();

  void stop();
  void reload();
  // See forwarder::why_rejected().
  std::string why_rejected() const;

  // Returns false while status_json() may lack files, because their first scan has not ended.
  bool has_found_sources() const;
  // For /-/status.
  std::string status_json() const;
  // Returns "NAME: reason" for the first few sources that cannot be read.
  std::vector<std::string> failing_sources() const;
  // Returns a warning if lines have waited for a minute or more, or an empty string.
  std::string long_wait() const;
  // Returns the metrics of each source in the Prometheus text format.
  std::string source_metrics() const;

 private:
  static constexpr duration rate_each = std::chrono::seconds(5);
  static constexpr std::uint64_t forget_rates_every = 120;
  struct rate {
    std::uint64_t bytes = 0;  // The total at the last measurement.
    std::uint64_t lines = 0;
    double bytes_a_second = 0;
    double lines_a_second = 0;
  };

  // An ingester that the agent has refused because it belongs to another cluster.
  struct refused_ingester {
    std::string address;
    std::string cluster;  // Empty if the ingester has no cluster ID yet.
    std::string reason;
    boot_time at;
  };

  const refused_ingester* recent_refusal() const;
  std::string connection_error() const;
  bool accepts(const session::welcome& host) const;
  void note_home(bool changed);
  std::string cluster_change() const;
  env::awaitable<void> wait_until_home_is_saved();
  result<> admit(const session::welcome& host, const ingester_target& target);
  void learn(const session::welcome& host, const ingester_target& target);
  bool learn_ingester(const session::peer& p);
  void log_rejected_address(const std::string& address, std::string_view reason);
  void learn_cluster(const session::welcome& host);
  void hear_update(const session::welcome& update);
  env::awaitable<void> refresh_welcome();
  void log_clock_offset();
  env::awaitable<void> follow_host_name();
  std::uint16_t ingester_port() const;
  std::vector<ingester_target> others() const;
  std::vector<ingester_target> everybody() const;
  env::awaitable<void> load_home();
  void report_spool_damage() const;
  void report_new_spool(const std::string& host);
  env::awaitable<duration> report_stalls();
  std::vector<loss::event> failing_inputs(const std::vector<input::source_status>& all) const;
  result<> begin_output();
  void begin_lanes();
  void renew_sessions();
  env::awaitable<void> begin_fleet();
  env::awaitable<void> wait_for_fleet(bool again);
  fleet::agent_report describe() const;
  std::vector<input::source_status> sources() const;
  input::source_status full_refused_status() const;
  env::awaitable<void> look_for_adoption();
  env::awaitable<void> adopt(std::string note);
  env::awaitable<void> run_lane(session_lane* lane);
  env::awaitable<void> run_input(input::input* source);
  env::awaitable<void> save_home();
  env::awaitable<void> give_up_later();
  env::awaitable<void> measure_rates();
  void measure_busy();
  void forget_rates();
  env::awaitable<void> read_secrets_again();
  env::awaitable<void> begin_formats();
  std::string config_warning() const;
  bool all_acknowledged() const;
  std::uint64_t read_until_ms() const;
  bool all_read() const;
  std::uint64_t waiting_records() const;
  duration waited() const;
  void show_waiting();
  void stop_inputs();
  int report();

  env::environment env_;
  const forward_config& config_;
  forward_metrics& metrics_;
  env::event news_;
  env::task_group tasks_;
  env::task_group feeding_;
  std::unique_ptr<home_cluster> home_;
  session_greeter greeter_;
  bool only_tls_;  // True if every configured address uses TLS.
  std::unique_ptr<spool> spool_;
  std::unique_ptr<outgoing> out_;
  std::unique_ptr<agent_sink> sink_;
  std::optional<agent_parts> parts_;
  std::unique_ptr<session_lane> lane_;
  std::unique_ptr<session_lane> old_lane_;
  std::unique_ptr<output_lane> output_lane_;  // Null if lines are sent to ingesters.
  std::unique_ptr<balancer> balancer_;
  std::unique_ptr<block_retrier> retrier_;
  std::unique_ptr<backlog_reporter> reporter_;
  std::optional<loss_reporter> losses_;  // Unset in a node's built-in agent.
  std::unique_ptr<fleet_link> fleet_;  // Null if the agent is not in a fleet.
  loss::stall failing_{env_, "input_failing"};
  loss::stall set_aside_{env_, "lines_set_aside"};
  std::map<ulid, ingester_target> learned_;
  input_list inputs_;
  std::map<std::string, rate> rates_;  // Keyed by source name.
  // Keeps an "adopt" file that cannot be deleted from taking effect twice.
  std::uint64_t adoption_inode_ = 0;
  std::string host_name_;
  boot_time refreshed_at_{};
  bool doubts_clock_ = false;  // True if an update suggests that the clock offset is wrong.
  std::int64_t logged_offset_ms_ = 0;
  rejected_addresses rejected_;
  std::optional<refused_ingester> refused_;
  std::optional<wall_time> logged_move_;
  bool learned_before_move_ = false;  // True if `learned_` lists the nodes of a former cluster.
  bool logged_old_ = false;
  std::optional<seldom> wait_warnings_;  // Set while lines have been waiting for too long.
  bool has_run_before_ = false;          // True if the spool named a cluster at startup.
  bool home_changed_ = false;
  bool saving_home_ = false;
  bool input_failed_ = false;
  bool stopping_ = false;
  bool given_up_ = false;  // True once the agent has stopped looking for an ingester.
};

}  // namespace oklog::node
