// A lane sends a stream of blocks to the ingesters. An agent has one lane for current records and
// one for old records, which are acknowledged more slowly and would delay the others.
//
// A lane has one session at a time. It leaves an ingester that is busy, stalled, stopping or more
// loaded than another, and resends the unacknowledged blocks. This neither loses nor duplicates
// records, because they keep their IDs.
#pragma once

#include <functional>
#include <vector>

#include "agent/agent_sink.h"
#include "oklog/env/task_group.h"
#include "oklog/sender/session_link.h"

namespace oklog::node {

// The latest report of undelivered lines and losses, which is sent by the lane for current records.
struct backlog_report {
  session::holdings said;
  std::uint64_t number = 0;  // 0 if there is nothing to report.
  std::uint64_t told = 0;    // The number of the last report that was sent.
  std::function<session::losses()> losses;
  std::uint64_t losses_number = 0;  // The number of the last report that must include the losses.
};

// Holds the objects shared by all parts of an agent that communicate with ingesters.
struct agent_parts {
  env::environment env;
  spool& store;
  outgoing& out;
  agent_sink& sink;
  forward_metrics& metrics;
  env::event& news;  // Signals new blocks to send, and replies from ingesters.
  session_greeter& greeter;
  env::task_group& tasks;
  backlog_report held = {};
};

class session_lane {
 public:
  struct settings {
    bool old = false;     // True if the lane sends blocks with old records.
    duration patience{};  // How long to wait for a reply before trying another ingester.
    duration idle_max{};  // An idle session is closed after this long, or never if it is 0.
  };
  // `others` returns the known ingesters apart from `targets`. It is called before each search.
  session_lane(agent_parts& parts, settings how, const std::vector<env::address>& targets,
               std::function<std::vector<ingester_target>()> others);

  // Runs until the task is cancelled. Returns false if the lane gave up on all targets.
  env::awaitable<bool> run();
  // Switches to a session that is already open, and ends the current session.
  void move_to(session_ptr to);
  void fail_fast() { finder_.fail_fast(); }

  const session_ptr& current() const { return current_; }
  // Returns why the last session ended, or why no session can be opened.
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
  std::vector<link_ptr> parting_;  // Replaced sessions that still expect replies.
  boot_time busy_at_{};            // When the lane last had something to send.
  boot_time ask_again_{};          // The earliest time for the next search.
  std::string error_;
};

}  // namespace oklog::node
