// A query over a long time is searched one part of it after the other, so that the lists of its
// blocks stay short whatever is asked for (rule K23). Hours are never cut: equal records lie in
// one.
#pragma once

#include <vector>

#include "oklog/query/query.h"
#include "oklog/store/compact.h"

namespace oklog {

struct time_part {
  ulid from;
  ulid to;
  std::vector<segment_ptr> segments;
};

// In the query's order; one behind the other they are its whole time. Of `blocks_max` blocks at
// most, but for an hour that has more. There is always one.
std::vector<time_part> divide_time(const query& q, const std::vector<segment_ptr>& segments,
                                   std::size_t blocks_max);

}  // namespace oklog
