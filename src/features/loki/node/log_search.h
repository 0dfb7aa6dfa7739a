// Finds the lines for a log query. The engine returns records in ID order, and the pipeline runs
// over them on the thread pool until no later record can enter the result. Use this class only on
// the event loop thread.
//
// The search queries the engine for a few more records than the limit. If the pipeline rejects too
// many, or the last millisecond has more records, it queries again with a higher limit.
#pragma once

#include <vector>

#include "features/loki/logql/answers/first_lines.h"
#include "features/loki/logql/stages/pipeline.h"
#include "features/loki/node/record_copies.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/loki_query_api.h"
#include "node/query/match_sources.h"

namespace oklog::node {

// A result may use its query's memory budget or this many bytes, whichever is larger.
inline constexpr std::size_t log_answer_bytes_least = std::size_t{16} << 20;

// A log query that has been validated and compiled, so running it cannot cause a syntax error.
struct compiled_logs {
  // Call this on the thread pool, because it may read time zones from `fs`.
  static result<compiled_logs> make(const api::loki::log_query_request& q, env::filesystem& fs,
                                    const format_set& formats);

  logql::pipeline stages;
  api::loki::engine_query engine;
};

struct found_lines {
  std::vector<logql::answer_line> lines;  // Sorted in the requested direction.
  api::loki::warning_list warnings;
  query_stats stats;
};

class log_search {
 public:
  // All references must outlive this object. `memory` is the budget for buffered matches.
  log_search(env::scheduler& loop, const match_sources& matches,
             const api::loki::log_query_request& q, const compiled_logs& compiled,
             std::size_t memory);

  // Call this only once. Fails with errc::cancelled if the query is cancelled.
  env::awaitable<result<found_lines>> run();

 private:
  struct worker {
    logql::pipeline_run stages;
    logql::first_lines found;
    bool unlabelled = false;  // True if the worker found a line whose labels are unknown.
  };

  env::awaitable<result<>> read(const query& asked);
  bool take(const record_view& r);
  env::awaitable<void> filter_taken();
  env::awaitable<void> filter_on_pool(worker& w, std::size_t begin, std::size_t end);
  void filter(worker& w, std::size_t begin, std::size_t end) const;
  bool is_complete() const { return taken_ > 0 && first_.is_complete_before(last_id_.ms()); }
  found_lines finish();

  env::scheduler& loop_;
  const match_sources matches_;
  const api::loki::log_query_request& q_;
  const compiled_logs& compiled_;
  const std::size_t memory_;
  const std::size_t threads_;
  logql::first_lines first_;
  std::vector<worker> workers_;
  record_copies waiting_;  // Records that the pipeline has not processed yet.
  coverage covered_;
  query_stats stats_;
  std::uint64_t taken_ = 0;  // The total number of records read from the engine.
  // Records may share an ID (rule K1), so each engine query resumes at the last ID that was read.
  ulid last_id_;
  std::uint64_t with_last_id_ = 0;
  std::uint64_t to_skip_ = 0;  // How many records with `last_id_` were already read.
};

}  // namespace oklog::node
