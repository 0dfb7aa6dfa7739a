#include "features/erase/node/erasure_confirmer.h"

#include "node/cluster/new_formats.h"
#include "node/cluster/roster_keeper.h"
#include "oklog/base/invariant.h"

namespace oklog::node {

erasure_quorum erasure_confirmer::quorum_of(std::set<ulid> saved) const {
  saved.insert(keeper_.node());
  std::set<ulid> running{keeper_.node()};
  for (const cluster::member& m : members_.all()) {
    if (m.state == cluster::state::alive) running.insert(m.id);
  }
  return count_erasure_quorum(roster_.roster(), saved, running);
}

env::awaitable<void> erasure_confirmer::record(std::vector<ulid> ids) {
  // Versions before 0.5.0 would drop the time, so their copies would never match this node's.
  if (ids.empty() || !formats_.outdated(cluster::stopped_erasures_format).empty()) co_return;
  std::vector<erasure> confirmed;
  for (const ulid& id : ids) {
    const erasure_ptr known = keeper_.written()->find(id);
    INVARIANT(known != nullptr, "E4: a node has saved an erasure before it confirms it");
    if (is_confirmed(*known)) continue;
    confirmed.emplace_back(*known).add_confirmation(std::max(clock_.now(), known->facts.confirmed));
  }
  (void)co_await keeper_.merge(std::move(confirmed));  // merge() logs a failure to write.
}

}  // namespace oklog::node
