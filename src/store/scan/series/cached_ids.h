// The ids of a block in a form that is quick to read, in its file's cache. Where streams take
// turns, decoding them is most of the work of a metric query, and dashboards ask many at once.
#pragma once

#include <optional>

#include "oklog/segment/block_ref.h"

namespace oklog {

// Nothing if they are not cached.
std::optional<block_columns> find_cached_ids(const block_ref& ref);
// Does nothing unless the block has many runs that are not packed, and `columns` has nothing but
// ids and one topic.
void cache_ids(const block_ref& ref, const block_columns& columns);

}  // namespace oklog
