// Remembers which times a store's limit on size has cut short, and decides when that calls for a
// warning (rule K34): if a topic's own rule is cut, or if the reach of the other topics halves
// within a day. Hours that the bucket has are not lost, and do not count. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "oklog/store/removal_plan.h"

namespace oklog {

inline constexpr duration size_alarm_lasts = std::chrono::hours(24);

struct cut_time {
  std::string topic;  // empty: the topics without a rule
  wall_time since;    // its lines are complete from here on
  duration wanted{};  // its time on disk
  bool alarming = false;
};

class size_ledger {
 public:
  const size_cuts& cuts() const { return cuts_; }
  void restore(size_cuts written) { cuts_ = std::move(written); }
  // Gives a floor of its own to exactly those topics that have one in `floors`.
  void name_like(const topic_floors& floors);

  // These partitions are about to be deleted, for their age or for want of room; they ascend.
  // Returns whether that calls for a warning.
  bool note(const std::vector<held_partition>& discarded, const removal_terms& terms);
  // The times that are still cut short at `now`.
  std::vector<cut_time> cut_times(const keep_rules& rules, wall_time now) const;

 private:
  bool reach_has_halved(std::uint64_t oldest, wall_time now);

  size_cuts cuts_;
  // For each window of the last day that had a cut: how many hours the shared floor lay back.
  std::map<std::uint64_t, std::uint64_t> reaches_;
};

}  // namespace oklog
