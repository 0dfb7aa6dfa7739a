// Standard input to ingesters that know no sessions: plain lines, one ingester at a time.
//
// Targets are shuffled once and tried in turn; each connection resolves its name again. If an
// ingester half-closes or the connection dies, the next one gets the current line from its start. A
// stalled ingester is replaced, and may still confirm its lines later. About once a day another is
// chosen anyway. While no ingester accepts lines, the source is held back. At the end of the input
// it half-closes and waits for the ingester to close: then all lines are as safe as the port
// promises.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/forward_metrics.h"
#include "oklog/forward/outbox.h"
#include "oklog/sender/ingester_finder.h"

namespace oklog::node {

// Plain connections have no handshake: an ingester that does not want one closes it, perhaps with a
// reason.
class plain_greeter final : public ingester_greeter {
 public:
  // `stay`: see forward_config. Connections are read by tasks in `tasks`, which notify `news`. Both
  // outlive it.
  plain_greeter(env::environment env, duration stay, env::task_group& tasks, env::event& news)
      : env_(env), stay_(stay), tasks_(tasks), news_(news) {}

  env::awaitable<result<link_ptr>> greet(std::unique_ptr<env::stream> stream,
                                         ingester_target target, env::endpoint place,
                                         bool has_choice) override;
  // An ingester did not close cleanly, perhaps for having too many senders. Wait briefly for a
  // refusal before using the next connection.
  void probe_next() { probing_ = true; }

 private:
  env::awaitable<bool> outlasts_refusal(const ingester_link& link);

  env::environment env_;
  duration stay_;
  env::task_group& tasks_;
  env::event& news_;
  bool probing_ = false;
};

class plain_lines {
 public:
  struct settings {
    std::vector<env::address> targets;
    std::string prefix;  // in front of each line, with its space; may be empty
    duration stay;       // see forward_config
    std::shared_ptr<const text_filter> filter = nullptr;  // likewise
  };
  plain_lines(env::environment env, settings how, std::unique_ptr<env::stream> input,
              forward_metrics& metrics);

  // Until the input ends or stop(). 0: an ingester confirmed everything. 1: it did not.
  env::awaitable<int> run();
  // Reads what is already in the pipe, and no more. All of that is still sent.
  void stop();

  // Sessions are available now: stops reading, and ends once what was read is confirmed.
  void hand_back();
  // After run(): whether the caller has to read the rest of the input.
  bool handed_back() const { return handed_back_; }
  std::unique_ptr<env::stream> take_input() { return std::move(input_); }
  const std::string& unfinished() const { return unfinished_; }  // the line that comes first

 private:
  env::awaitable<void> read_input();
  void end_input(std::string& buffer);
  void read_the_rest(std::string& buffer);
  env::awaitable<void> give_up_later();
  env::awaitable<void> send_some();
  env::awaitable<bool> switch_ingester(link_ptr from);
  env::awaitable<void> move_on(link_ptr link);
  env::awaitable<void> close_gracefully(link_ptr link);
  void note_sent(std::size_t bytes);
  env::awaitable<void> part();
  env::awaitable<int> send_everything();
  env::awaitable<int> confirm_everything();
  env::awaitable<void> end_tasks();
  void note_doubt();

  env::environment env_;
  duration stay_;
  std::unique_ptr<env::stream> input_;
  outbox box_;
  forward_metrics& metrics_;
  env::event news_;  // input, room, or a message from the ingester
  env::task_group tasks_;
  env::task_group reading_;
  plain_greeter greeter_;
  ingester_finder finder_;
  link_ptr current_;
  std::vector<link_ptr> aside_;  // stalled, with unconfirmed lines
  std::string due_to_ = "null";
  bool input_ended_ = false;
  bool input_failed_ = false;
  bool stopping_ = false;
  bool in_doubt_ = false;
  bool handing_back_ = false;
  bool handed_back_ = false;
  std::string unfinished_;
};

}  // namespace oklog::node
