// Finds the lines that answer a log query. The engine gives records in the order of their ids, and
// the pipeline runs over them on all threads of the pool, until no later record can be among the
// first lines. Loop thread only.
//
// The engine is asked for a few more records than the limit. If they are not enough, because the
// pipeline rejects many or the last millisecond has more, it is asked to go on with a higher limit.
#pragma once

#include <vector>

#include "features/loki/logql/answers/first_lines.h"
#include "features/loki/logql/stages/pipeline.h"
#include "features/loki/node/record_copies.h"
#include "features/loki/routes/loki_query_api.h"
#include "node/query/match_sources.h"

namespace oklog::node {

// An answer may take the memory of its query, but at least this much.
inline constexpr std::size_t log_answer_bytes_least = std::size_t{16} << 20;

// A question that was checked, so that it can no longer be refused.
struct compiled_logs {
  // On the pool, since it may read time zones from `fs`.
  static result<compiled_logs> make(const api::loki::log_question& q, env::filesystem& fs);

  logql::pipeline stages;
  api::loki::engine_query engine;
};

struct found_lines {
  std::vector<logql::answer_line> lines;  // in the asked direction
  std::vector<std::string> warnings;
  query_stats stats;
};

class log_search {
 public:
  // All references outlive it. `memory`: for the matches that wait.
  log_search(env::scheduler& loop, const match_sources& matches, const api::loki::log_question& q,
             const compiled_logs& compiled, std::size_t memory);

  // Once. Error: cancelled.
  env::awaitable<result<found_lines>> run();

 private:
  struct worker {
    logql::pipeline_run stages;
    logql::first_lines found;
    bool unlabelled = false;  // it has found a line whose labels are unknown
  };

  env::awaitable<result<>> read(const query& asked);
  bool take(const record_view& r);
  env::awaitable<void> filter_taken();
  env::awaitable<void> filter_on_pool(worker& w, std::size_t begin, std::size_t end);
  void filter(worker& w, std::size_t begin, std::size_t end) const;
  bool is_complete() const { return taken_ > 0 && first_.is_complete_before(last_id_.ms()); }
  found_lines finish();

  env::scheduler& loop_;
  const match_sources& matches_;
  const api::loki::log_question& q_;
  const compiled_logs& compiled_;
  const std::size_t memory_;
  const std::size_t threads_;
  logql::first_lines first_;
  std::vector<worker> workers_;
  record_copies waiting_;  // for the pipeline
  coverage covered_;
  query_stats stats_;
  std::uint64_t taken_ = 0;  // in all rounds
  // Records may share an id (rule K1), so a round begins with the last id of the previous one.
  ulid last_id_;
  std::uint64_t with_last_id_ = 0;
  std::uint64_t to_skip_ = 0;  // of those, in this round
};

}  // namespace oklog::node
