#include "node/cluster/future_cutoffs.h"

#include "oklog/store/removal_plan.h"

namespace oklog::node {

bool clear_future_cutoffs(cluster::roster& all, wall_time now) {
  // The size limit can delete partitions whose timestamps are up to a day ahead.
  const std::uint64_t latest = oldest_window(now, {}) + windows_ahead_max;
  bool found = false;
  const auto checked = [&](std::uint64_t cutoff) {
    found = found || cutoff > latest;
    return cutoff > latest ? 0 : cutoff;
  };
  const auto check = [&](topic_floors& cutoffs) {
    topic_floors::by_topic named = cutoffs.named();
    for (auto& [topic, cutoff] : named) cutoff = checked(cutoff);
    cutoffs = topic_floors(checked(cutoffs.others()), std::move(named));
  };
  all.edit_stores([&](cluster::store_entry& e) {
    e.floor = checked(e.floor);
    if (e.cuts) check(e.cuts->floors);
    if (!e.removed) return;
    check(e.removed->off_disk);
    check(e.removed->discarded);
  });
  return found;
}

}  // namespace oklog::node
