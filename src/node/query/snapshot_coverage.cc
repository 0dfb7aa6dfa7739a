#include "node/query/snapshot_coverage.h"

#include <utility>

#include "node/coverage/accounts.h"
#include "node/query/old_hours.h"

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
  // Bad news can improve verdict(). For example, a later retention cutoff excuses an older gap.
  if (latest.state < worst_.state) latest.add(worst_);
  worst_ = latest;
  return latest;
}

}  // namespace oklog::node
