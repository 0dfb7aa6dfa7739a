// Rule B10: whether objects are past their time, by the earliest of this store's clock, the other
// stores' clocks (rule R8) and the bucket's. Made anew for each round. Loop thread only.
#pragma once

#include "features/bucket/manifests/next_manifest.h"
#include "features/bucket/node/times_ledger.h"

namespace oklog::node {

class age_judge {
 public:
  // Both outlive it.
  age_judge(const bucket_context& context, const times_ledger& times);

  // Which days are over. A manifest deletes nothing, so a clock that the store doubts serves, too.
  wall_time time_for_manifests() const;
  bucket::object_age age_of(const bucket::stored_object& object) const;
  // Earlier days have only objects that are past their time. 0 if that cannot be judged.
  std::uint64_t first_kept_day(const ulid& cluster) const;
  // The same by time_for_manifests(), and before the times have settled: not for deleting anything.
  std::uint64_t first_day_worth_a_manifest(const ulid& cluster) const;

 private:
  bool can_judge(const ulid& cluster) const;

  const bucket_context& context_;
  const times_ledger& times_;
  wall_time now_;  // the earliest clock; 1970 while one of them is not known or not trusted
};

}  // namespace oklog::node
