#include "node/query/snapshot_coverage.h"

#include <utility>

#include "node/coverage/accounts.h"
#include "node/query/old_hours.h"
#include "oklog/base/invariant.h"

namespace oklog::node {

snapshot_coverage::snapshot_coverage(accounting start, cluster::roster roster,
                                     snapshot_holders holders, const response_tally& responses,
                                     const old_hours_visit* bucket)
    : nodes_(with_roster(std::move(start), std::move(roster))),
      holders_(std::move(holders)),
      responses_(responses),
      bucket_(bucket) {
  (void)current();
}

coverage snapshot_coverage::current() const {
  accounting nodes = nodes_;
  if (bucket_ != nullptr) bucket_->add_to(nodes);
  coverage latest = verdict(responses_.restricted_to(holders_.ingesters, holders_.stores), nodes);
  REACHED_IF(latest.state < worst_.state, "later news would have improved a result's coverage");
  // Bad news can improve verdict(). For example, a later retention cutoff excuses an older gap.
  if (latest.state < worst_.state) latest.add(worst_);
  INVARIANT(latest.state >= worst_.state, "K43: a result's coverage never improves");
  INVARIANT(latest.state != coverage_state::full ||
                std::ranges::all_of(nodes_.roster.counted(),
                                    [this](const cluster::store_entry* store) {
                                      return holders_.stores.contains(format(store->id));
                                    }),
            "K43: a full result has a snapshot of every store");
  worst_ = latest;
  return latest;
}

}  // namespace oklog::node
