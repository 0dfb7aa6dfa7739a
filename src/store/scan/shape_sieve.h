// Rules out the blocks of a segment that cannot have a sought shape: by the shapes that its footer
// keeps, or else by its filters.
#pragma once

#include "oklog/query/sought_shapes.h"
#include "oklog/segment/block_set.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// Errors: io, corruption; then `candidates` is unchanged.
result<> keep_blocks_with_shapes(const sought_shapes& sought, const store_segment& segment,
                                 block_set& candidates);

}  // namespace oklog
