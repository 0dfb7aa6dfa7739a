// Decides how complete a result is, from what was known when the query took its snapshots (rule
// K43). The members, the roster, the low-water marks and the nodes that have a snapshot are
// constant. A node that returns later was not asked for its lines, so its return changes nothing.
// Failures that are reported later can only make the coverage worse. Loop thread only.
#pragma once

#include <set>
#include <string>

#include "node/coverage/verdict.h"

namespace oklog::node {

class old_hours_visit;

// Holds the IDs of the nodes whose snapshots a query reads.
struct snapshot_holders {
  std::set<std::string> ingesters;
  std::set<std::string> stores;
};

class snapshot_coverage {
 public:
  // `start` must be taken before the first snapshot, and `roster` combines the rosters of the
  // pinned stores. `responses` collects the failures during the whole query. It must outlive this
  // object, and so must `bucket`, which is null if the node has no bucket.
  snapshot_coverage(accounting start, cluster::roster roster, snapshot_holders holders,
                    const response_tally& responses, const old_hours_visit* bucket);

  // Returns the coverage so far, which is never better than at construction or in an earlier call.
  coverage current() const;

 private:
  const accounting nodes_;
  const snapshot_holders holders_;
  const response_tally& responses_;
  const old_hours_visit* const bucket_;
  mutable coverage worst_;
};

}  // namespace oklog::node
