// The floors of the topics that a query asks about (rule K12). Pure.
#pragma once

#include "oklog/base/topic_floors.h"
#include "oklog/query/query.h"

namespace oklog {

// Of any topic that `asked` may find. Null: of all topics.
std::uint64_t highest_floor(const topic_floors& floors, const query* asked);
std::uint64_t lowest_floor(const topic_floors& floors, const query& asked);

}  // namespace oklog
