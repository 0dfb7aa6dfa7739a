#include "node/query/match_sources.h"

#include "node/query/cluster_answer.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

// With one source there is nothing to merge, and the matches need not be copied.
std::unique_ptr<match_source> match_sources::read(const query& q, match_form form,
                                                  std::size_t memory, api::breadth b) const {
  if (b == api::breadth::this_node || (local_.alone() && local_.can_read_directly(q))) {
    return local_.read(q, std::move(form), memory, b);
  }
  return std::make_unique<cluster_answer>(env_, members_, q, std::move(form), memory, local_);
}

env::awaitable<result<>> read_matches(match_source& matches, const match_source::taker& take,
                                      env::lane on, std::function<bool()> enough) {
  co_await matches.open();
  bool stopped = co_await env::is_cancelled();
  while (!stopped && !matches.done() && !(enough && enough())) {
    const auto piece = co_await matches.step(take, on);
    stopped = co_await env::is_cancelled();
    stopped = stopped || !piece;
  }
  co_await matches.finish();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  co_return result<>{};
}

bool is_full(const time_histogram& counts, const match_source& matches) {
  const time_histogram* const pending = matches.pending_counts();
  return counts.full() || (pending != nullptr && pending->full());
}

}  // namespace oklog::node
