// Which hours of one question concern the bucket (rule B7). Pure.
#pragma once

#include <cstdint>

#include "oklog/cluster/roster.h"
#include "oklog/query/query.h"
#include "oklog/store/keep_rules.h"

namespace oklog::node {

// All are windows; 0 if there is no such hour.
struct bucket_reach {
  // The disks have the topics that go to the bucket from here on.
  std::uint64_t disks_from = 0;
  // Earlier hours have moved to the bucket. Lower than `disks_from` only where hours were deleted
  // without it.
  std::uint64_t moved_before = 0;
  // Objects of earlier hours are read unless a disk has the same: up to a day above `disks_from`,
  // for a store whose floor is not known yet, but never for that reason in the last day.
  std::uint64_t read_before = 0;

  // `asked`: null for all topics. `adopted_before`: as bucket::contents has it.
  static bucket_reach of(const query* asked, const cluster::roster& who, const keep_rules& rules,
                         std::uint64_t adopted_before, std::uint64_t now_window);
};

}  // namespace oklog::node
