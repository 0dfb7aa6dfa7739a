// Sends standard input as plain lines to ingesters without sessions, one ingester at a time.
//
// Targets are shuffled once and tried in turn, and each connection resolves its name again. If an
// ingester half-closes or the connection fails, the next ingester gets the current line from its
// start. A stalled ingester is replaced, but may still confirm its lines later. The ingester is
// also changed about once a day. Reading pauses while no ingester accepts lines. At the end of the
// input, the sender half-closes the connection. Once the ingester closes it too, all lines have the
// durability that the port guarantees.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/forward_metrics.h"
#include "oklog/forward/outbox.h"
#include "oklog/sender/ingester_finder.h"

namespace oklog::node {

// Sets up plain connections, which have no handshake. An ingester refuses such a connection by
// closing it, and may send a reason first.
class plain_greeter final : public ingester_greeter {
 public:
  // See forward_config for `stay`. Tasks in `tasks` read the connections and notify `news`. Both
  // must outlive this object.
  plain_greeter(env::environment env, duration stay, env::task_group& tasks, env::event& news)
      : env_(env), stay_(stay), tasks_(tasks), news_(news) {}

  env::awaitable<result<link_ptr>> greet(std::unique_ptr<env::stream> stream,
                                         ingester_target target, env::endpoint place,
                                         bool has_choice) override;
  // Makes the next connection wait briefly for a refusal before it is used. Call this if an
  // ingester did not close cleanly, because it may have too many senders.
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
    std::string prefix;  // Prepended to each line, including its space. May be empty.
    duration stay;       // See forward_config for this field and `filter`.
    std::shared_ptr<const text_filter> filter = nullptr;
  };
  plain_lines(env::environment env, settings how, std::unique_ptr<env::stream> input,
              forward_metrics& metrics);

  // Runs until the input ends or stop(). Returns 0 if all lines were confirmed, and 1 otherwise.
  env::awaitable<int> run();
  // Stops reading once the pipe is empty. All lines that were read are still sent.
  void stop();

  // Stops reading because sessions are now available. run() ends once all lines are confirmed.
  void hand_back();
  // After run(), returns true if the caller must read the rest of the input.
  bool handed_back() const { return handed_back_; }
  std::unique_ptr<env::stream> take_input() { return std::move(input_); }
  const std::string& unfinished() const { return unfinished_; }  // The start of the next line.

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
  std::shared_ptr<const text_filter> filter_;
  outbox box_;
  forward_metrics& metrics_;
  env::event news_;  // Signals new input, free space, or a message from the ingester.
  env::task_group tasks_;
  env::task_group reading_;
  plain_greeter greeter_;
  ingester_finder finder_;
  link_ptr current_;
  std::vector<link_ptr> aside_;  // Stalled connections that have unconfirmed lines.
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
