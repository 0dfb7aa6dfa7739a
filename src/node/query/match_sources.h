// Opens the matches of a query, on this node or in the whole cluster. Loop thread only.
#pragma once

#include <memory>

#include "node/query/local_data.h"
#include "node/query/match_source.h"

namespace oklog::node {

class match_sources {
 public:
  match_sources(env::environment env, local_data& local, membership& members)
      : env_(env), local_(local), members_(members) {}

  // `memory`: for the matches that wait. `q` outlives the result.
  std::unique_ptr<match_source> read(const query& q, match_form form, std::size_t memory,
                                     api::breadth b = api::breadth::cluster) const;
  // The records that are erased now; may be null.
  erased_ptr erased() const { return local_.erasures().listed(); }

 private:
  env::environment env_;
  local_data& local_;
  membership& members_;
};

// Opens `matches`, calls `take` on the pool until they end or `enough` says so, and finishes them.
// `enough` runs on the loop, and may be empty. Error: cancelled.
env::awaitable<result<>> read_matches(match_source& matches, const match_source::taker& take,
                                      env::lane on, std::function<bool()> enough = {});
// Whether `counts`, with what `matches` has yet to add to it, has passed its limits.
bool is_full(const time_histogram& counts, const match_source& matches);

}  // namespace oklog::node
