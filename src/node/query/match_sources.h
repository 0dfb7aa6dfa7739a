// Opens the matches of a query, on this node or in the whole cluster. Loop thread only.
#pragma once

#include <memory>

#include "node/query/local_data.h"
#include "node/query/match_source.h"
#include "node/query/slow_queries.h"

namespace oklog::node {

class match_sources {
 public:
  match_sources(env::environment env, local_data& local, membership& members, slow_query_log& slow)
      : env_(env), local_(local), members_(members), slow_(slow) {}

  // Returns a copy whose searches count as one query in the slow query log. That query lasts as
  // long as the copy, so the caller must not wait for its client meanwhile. If `q` is null, the log
  // describes the first search.
  match_sources as_one_query(std::string_view kind, const query* q = nullptr) const;

  // `memory` is the budget for buffered matches. `q` must outlive the result.
  std::unique_ptr<match_source> read(const query& q, match_form form, std::size_t memory,
                                     api::breadth b = api::breadth::cluster) const;
  // Returns the current list of erased records, which may be null.
  erased_ptr erased() const { return local_.erasures().listed(); }
  const format_set& formats() const { return local_.formats(); }

 private:
  env::environment env_;
  local_data& local_;
  membership& members_;
  slow_query_log& slow_;
  std::shared_ptr<query_timer> timer_;  // If this is null, each search has its own timer.
};

// Opens `matches`, calls `take` on the pool until they end or `enough` returns true, and finishes
// them. `enough` runs on the loop thread and may be empty. Fails with `cancelled`.
env::awaitable<result<>> read_matches(match_source& matches, const match_source::taker& take,
                                      env::lane on, std::function<bool()> enough = {});
// Returns true if `counts` or the pending counts of `matches` have exceeded their limits.
bool is_full(const time_histogram& counts, const match_source& matches);

}  // namespace oklog::node
