// Where the floors lie for the topics of one question (rules K12, B7). Pure.
#pragma once

#include "oklog/base/topic_floors.h"
#include "oklog/cluster/roster.h"
#include "oklog/query/query.h"

namespace oklog::node {

// Of any topic that `asked` may find. Null: of all topics.
std::uint64_t highest_floor(const topic_floors& floors, const query* asked);
std::uint64_t lowest_floor(const topic_floors& floors, const query& asked);

// Below this window, hours of these topics may have left the disk of some store.
std::uint64_t off_disk_below(const cluster::roster& who, const query* asked);
// Below this one they may have been deleted although the bucket did not have them.
std::uint64_t discarded_below(const cluster::roster& who, const query* asked);
// Below this one, hours of these topics may be in the bucket alone. 0: none has moved there.
std::uint64_t moved_below(const cluster::roster& who, const query* asked);

}  // namespace oklog::node
