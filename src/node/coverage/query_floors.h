// Where the floors lie for the topics of one question (rules K12, B7). Pure.
#pragma once

#include <optional>

#include "oklog/base/time.h"
#include "oklog/cluster/roster.h"
#include "oklog/query/asked_floors.h"

namespace oklog::node {

// Below this window, hours of these topics may have left the disk of some store.
std::uint64_t off_disk_below(const cluster::roster& who, const query* asked);
// Below this one they may have been deleted although the bucket did not have them.
std::uint64_t discarded_below(const cluster::roster& who, const query* asked);
// Below this one, hours of these topics may be in the bucket alone. 0: none has moved there.
std::uint64_t moved_below(const cluster::roster& who, const query* asked);
// Before this time, some store has deleted hours of these topics because of its limit on size.
std::optional<wall_time> size_floor_of(const cluster::roster& who, const query* asked);

}  // namespace oklog::node
