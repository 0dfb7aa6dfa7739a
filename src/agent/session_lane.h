// One stream of blocks to the ingesters. There are two: one for current records, and one for old
// records, which are acknowledged more slowly and would hold the others up.
//
// A lane has one session at a time. It leaves an ingester that is busy, stalls, stops, or has more
// senders than another, and resends what was not acknowledged. A move neither loses nor duplicates
// records, since they keep their ids.
#pragma once

#include <functional>
#include <vector>

#include "agent/agent_sink.h"
#include "oklog/env/task_group.h"
#include "oklog/sender/session_link.h"

namespace oklog::node {

// The latest holdings, which the lane for current records sends.
struct holdings_report {
  session::holdings said;
  std::uint64_t number = 0;  // 0: nothing to report
  std::uint64_t told = 0;    // the last number that was sent
};

// Shared by all parts of an agent that talk to ingesters.
struct agent_parts {
  env::environment env;
  spool& store;
  outgoing& out;
  agent_sink& sink;
  forward_metrics& metrics;
  env::event& news;  // blocks to send, replies from ingesters
  session_greeter& greeter;
  env::task_group& tasks;
  holdings_report held = {};
};

class session_lane {
 public:
  struct settings {
    bool old = false;     // for blocks with old records
    duration patience{};  // no answer for this long: try another ingester
    duration idle_max{};  // nothing to send for this long: close. 0: never
  };
  // `others`: the ingesters that are known besides `targets`, asked before each search.
  session_lane(agent_parts& parts, settings how, const std::vector<env::address>& targets,
               std::function<std::vector<ingester_target>()> others);

  // Runs until stopped. Returns false if it gave up on all targets.
  env::awaitable<bool> run();
  // Switches to an open session, and leaves the current one.
  void move_to(session_ptr to);
  void fail_fast() { finder_.fail_fast(); }

  const session_ptr& current() const { return current_; }
  // Why the last session ended, or why none can be opened.
  const std::string& error() const {
    return current_ || finder_.last_failure().empty() ? error_ : finder_.last_failure();
  }

 private:
  void take(session_ptr link);
  env::awaitable<void> tend();
  bool is_stalled(const session_link& link) const;
  bool wants_another(const session_link& link) const;
  env::awaitable<void> look_elsewhere(session_ptr link);
  void leave(const session_ptr& link);
  env::awaitable<void> close_gracefully(session_ptr link);
  void log_old_lines();
  void give_up(session_link& link);
  env::awaitable<void> give(session_ptr link);
  env::awaitable<result<>> send_holdings(session_ptr link);
  env::awaitable<result<>> send_block(session_ptr link, std::uint64_t number);
  env::awaitable<bool> redate_old_lines(const spooled_block& block, const std::string& data);
  env::awaitable<void> hear(session_ptr link);
  bool read_replies(session_link& link);
  void answered(session_link& link, const session::ack& a);
  void refused(session_link& link, const session::nak& no);
  bool note_forbidden(std::uint64_t number);
  void refused_for_dates(session_link& link, const spooled_block& block, const session::nak& no);
  env::awaitable<void> offer_later(std::uint64_t number, duration pause);
  void end_of(session_link& link, const session::refusal& why);

  agent_parts& parts_;
  settings how_;
  std::function<std::vector<ingester_target>()> others_;
  ingester_finder finder_;
  session_ptr current_;
  std::vector<link_ptr> parting_;  // left, with replies outstanding
  boot_time busy_at_{};            // when there was last something to send
  boot_time ask_again_{};          // earliest time for the next search
  std::string error_;
  std::uint64_t old_lines_ = 0;  // redated in the spool, and not logged yet
};

}  // namespace oklog::node
