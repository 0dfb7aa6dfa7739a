#include "node/coverage/bucket_reach.h"

#include <algorithm>

#include "node/coverage/query_floors.h"
#include "oklog/store/bucket_options.h"

namespace oklog::node {
namespace {

topic_floors only_for_bucket(const topic_floors& all, const keep_rules& rules) {
  const auto floor_if_kept = [](const keep_time& rule, std::uint64_t floor) {
    return rule.bucket > duration::zero() ? floor : 0;
  };
  topic_floors::by_topic named;
  for (const auto& [topic, floor] : all.named())
    named[topic] = floor_if_kept(rules.of(topic), floor);
  for (const auto& [topic, rule] : rules.topics())
    named[topic] = floor_if_kept(rule, all.of(topic));
  return topic_floors(floor_if_kept(rules.others(), all.others()), std::move(named));
}

}  // namespace

bucket_reach bucket_reach::of(const query* asked, const cluster::roster& who,
                              const keep_rules& rules, std::uint64_t adopted_before,
                              std::uint64_t now_window) {
  const std::uint64_t moved = moved_below(who, asked);
  const std::uint64_t floor =
      std::max(moved, highest_floor(only_for_bucket(who.floors().off_disk, rules), asked));
  const std::uint64_t last_day = now_window - std::min(now_window, bucket::windows_in_day);
  const std::uint64_t margin = floor == 0 ? 0 : std::min(floor + bucket::windows_in_day, last_day);
  bucket_reach reach;
  reach.moved_before = std::max(moved, adopted_before);
  reach.disks_from = std::max(floor, adopted_before);
  reach.read_before = std::max(reach.disks_from, margin);
  return reach;
}

}  // namespace oklog::node
