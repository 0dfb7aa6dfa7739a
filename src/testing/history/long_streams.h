// Simulates clients that follow a stream from the oldest line on, while nodes fail and return. A
// stream must send each line once, or keep reporting that lines are missing.
#pragma once

#include <deque>

#include "testing/history/history.h"
#include "testing/history/questions.h"

namespace oklog::history {

class long_streams {
 public:
  long_streams(sim::world& world, fleet& nodes, questions& checker, const plan& p, ledger& book,
               demanding_figures& figures, std::function<void(std::string)> report_failure);

  // Opens streams until stop() is called, and then waits until their clients have closed them.
  env::awaitable<void> run();
  void stop() { stopping_ = true; }

 private:
  // Holds everything that one client has received.
  struct stream {
    std::size_t node = 0;
    question query;
    duration start{};
    wall_time start_clock;           // The node's clock at the start.
    std::deque<std::string> texts;   // This owns the text of `lines`.
    std::vector<answer_line> lines;  // These are in the order of their arrival.
    std::map<ulid, unsigned> times_received;
    std::string summary;  // The coverage and the gaps that the stream last reported.
    answer_claim says;
    duration last_gap{};  // The last time at which the stream reported a gap, or its start.
    std::optional<duration> first_repeat;
  };

  env::awaitable<void> follow(std::size_t node);
  env::awaitable<result<>> receive(stream& s, std::string url);
  void note_summary(stream& s, const json& summary);
  result<> note_line(stream& s, std::string_view text);
  result<> check_heartbeat(stream& s);

  sim::world& world_;
  fleet& nodes_;
  questions& checker_;
  const plan& plan_;
  ledger& book_;
  demanding_figures& figures_;
  std::function<void(std::string)> report_failure_;
  prng random_;
  bool stopping_ = false;
};

}  // namespace oklog::history
