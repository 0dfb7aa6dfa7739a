// Which partitions retention removes, and where that leaves the floors (rules K12, B3, B4). Pure,
// except that it asks about the bucket.
//
// By age: a partition is due when its end is older than the longest time on disk of any topic in it
// (R8). By size: while the live files exceed the limit, those are due that have used the largest
// share of that time; never the newest window. A window that is more than a day ahead, because a
// clock was, is neither due nor counted: otherwise all new lines would go in its place.
//
// A topic with a rule of its own is spared by size while it takes less than an equal share of the
// limit (rule K34). Each such topic that has lines gets a share, and all others get one together.
// An hour that it shares with topics that are not spared stays only if that fits into its share.
//
// A partition that is due but belongs in the bucket stays until the bucket has it, and later hours
// of its topics wait behind it. Nothing else goes in its place.
#pragma once

#include <functional>
#include <vector>

#include "oklog/base/topic_floors.h"
#include "oklog/store/keep_rules.h"

namespace oklog {

inline constexpr std::uint64_t windows_ahead_max = 24;

// The oldest window that is younger than `age` at `old_by`.
std::uint64_t oldest_window(wall_time old_by, duration age);
// The longest of each time of these topics.
keep_time keep_time_of(const topic_set& topics, const keep_rules& rules);

struct held_partition {
  partition where;
  std::uint64_t bytes = 0;
  topic_set topics;
  // The bytes of each of topics.named. If this is empty, each of them counts with all `bytes`.
  std::vector<std::uint64_t> named_bytes = {};
};

struct removal_terms {
  const keep_rules& rules;
  bool has_bucket = false;         // without one, times in the bucket do not count
  std::uint64_t retain_bytes = 0;  // 0: any size
  wall_time old_by;                // the clock that tells what is old
  wall_time now;

  // Whether a partition of that window and these topics belongs in the bucket by now.
  bool for_bucket(std::uint64_t window, const topic_set& topics) const;
};

// Those that are too old or too much, ascending. `held` ascends.
std::vector<held_partition> due_partitions(std::vector<held_partition> held,
                                           const removal_terms& terms);

struct removal_plan {
  std::vector<partition> discarded;  // no bucket has them
  std::vector<partition> saved;      // the bucket has them
  std::size_t waiting = 0;           // for the bucket
  removal_floors floors;             // once they are gone
};
// `in_bucket`: rule B3; it is asked about every due partition that belongs there.
removal_plan plan_removal(const std::vector<held_partition>& due, const removal_terms& terms,
                          const removal_floors& floors,
                          const std::function<bool(const partition&)>& in_bucket);

}  // namespace oklog
