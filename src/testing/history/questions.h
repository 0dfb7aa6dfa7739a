// Those who ask, all the time and at random nodes: lines, the newest, counts, histograms, lines
// with their context, and streams. Each answer is judged.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "oklog/base/json.h"
#include "testing/history/answers.h"
#include "testing/history/disk_judge.h"
#include "testing/history/fleet.h"

namespace oklog::history {

struct answer_figures {
  std::uint64_t asked = 0;
  std::uint64_t full = 0;
  std::uint64_t degraded = 0;
  std::uint64_t partial = 0;
  std::uint64_t none = 0;  // no answer, or not to its end
  std::uint64_t streams = 0;
  std::uint64_t records = 0;
  std::uint64_t from_bucket = 0;  // answers with lines that no disk has
  void add(const answer_figures& other);
};

// Returns the response with a summary from its body in the trailers, where a query has it.
reply with_summary(reply r, const json& summary);

class questions {
 public:
  questions(sim::world& world, fleet& nodes, disk_judge& disks, const plan& p, ledger& book,
            keep_times& times, std::function<void(std::string)> wrong);

  // Until its task is stopped.
  env::awaitable<void> ask_for_ever();
  env::awaitable<void> stream_for_ever();
  // Everything, at one node; its coverage is in `claimed`. What is missing from it, and why, is in
  // the summary.
  struct whole_answer {
    answer_claim says;
    bool full = false;
    std::string summary;
    std::vector<std::uint64_t> lines;  // by number, as they came; without those past their time
  };
  env::awaitable<whole_answer> ask_everything(std::size_t node);
  env::awaitable<std::optional<std::uint64_t>> count_everything(std::size_t node);
  // The count and the lines of what an erasure has asked for.
  env::awaitable<void> ask_about(std::size_t node, question q);
  // Asks for the lines that the bucket has no part in. Returns why the answer is not full; empty if
  // it is.
  env::awaitable<std::string> ask_recent(std::size_t node);
  // Reads a stream for so long; the numbers of the lines that came.
  env::awaitable<std::vector<std::uint64_t>> read_stream(std::size_t node, duration for_so_long,
                                                         std::string parameters = "");

  const answer_figures& figures() const { return figures_; }

  // Other clients use these three functions to check their own results. The first one returns the
  // time at which a query starts, and the second one counts the result.
  duration begin();
  answer_claim claim_of(std::size_t node, duration asked, const reply& r);
  void judge(std::size_t node, const std::string& target, const reply& r, const result<>& verdict);

 private:
  env::awaitable<void> ask_one();
  env::awaitable<void> ask_lines(std::size_t node, question q);
  // Whether a question that ends now at this node asks for all that there is.
  bool now_is_everything(std::size_t node);
  env::awaitable<void> ask_count(std::size_t node, question q);
  env::awaitable<void> ask_histogram(std::size_t node, question q);
  env::awaitable<void> ask_context(std::size_t node);
  question draw_question();
  void draw_old_range(question& q);
  void check_since(answer_claim& says, const json& summary);
  void note_bucket(const question& q, const reply& r);
  env::awaitable<result<>> read_stream_into(std::size_t node, std::string target,
                                            std::vector<std::uint64_t>* out);

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  const plan& plan_;
  ledger& book_;
  keep_times& times_;
  std::function<void(std::string)> wrong_;
  prng random_;
  wall_time begun_;
  answer_figures figures_;
};

}  // namespace oklog::history
