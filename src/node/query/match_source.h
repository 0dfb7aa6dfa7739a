// The matches of one query, in order and each once, wherever they are stored. Every kind of
// question is written against this interface. Loop thread only, unless noted.
//
//   co_await matches.open();
//   while (!matches.done()) {
//     auto piece = co_await matches.step([&] { return matches.take_output(); }, lane);
//     ... send it ...
//   }
//   co_await matches.finish();        // always
//
// cluster_answer merges the matches of any number of nodes. If this node is the only one there is
// nothing to merge, and local_data::read() hands out the results of its scan directly.
#pragma once

#include <functional>
#include <string>

#include "oklog/env/scheduler.h"
#include "oklog/query/coverage.h"
#include "oklog/query/histogram.h"
#include "oklog/query/record_packer.h"

namespace oklog::node {

// How the matches are wanted. With neither member set they come from take_records().
struct match_form {
  // As bytes from take_output(), with context lines if the query asks for them.
  packer_maker packer = {};
  // Only counted: finish() adds them to this histogram, which outlives the reader.
  time_histogram* counts = nullptr;
  // With a packer and context: take_output() also gives it each record that it writes.
  std::function<void(const record_view&)> context_tap = {};

  bool as_records() const { return !packer && counts == nullptr; }
};

class match_source {
 public:
  using taker = std::function<std::string()>;

  virtual ~match_source() = default;

  // Pins the data: first that of ingesters, then that of stores (rule K17).
  virtual env::awaitable<void> open() = 0;
  // Statistics for the response headers. They come from indexes, so they wait for no search.
  virtual env::awaitable<query_stats> estimate() = 0;

  virtual bool done() const = 0;
  // Waits for matches, calls `take` on the pool if any may be ready, and returns what that
  // returned. Error: cancelled.
  virtual env::awaitable<result<std::string>> step(const taker& take, env::lane on) = 0;
  // Ends all work that is still running.
  virtual env::awaitable<void> finish() = 0;

  // For `take`, on the pool. When counting, call take_output(), which returns nothing.
  virtual std::string take_output() = 0;
  // Until `fn` returns false. The views are valid during the call.
  virtual void take_records(const std::function<bool(const record_view&)>& fn) = 0;

  // Counts that are not in match_form::counts yet, or null.
  virtual const time_histogram* pending_counts() const = 0;
  virtual query_stats stats() const = 0;
  // Which nodes and files are missing so far.
  virtual coverage answered() const = 0;
  // The same, plus the lines that were left out because their labels are unknown (rule K28).
  virtual coverage covered() const = 0;
};

}  // namespace oklog::node
