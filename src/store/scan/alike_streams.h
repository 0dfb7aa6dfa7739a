// Whether a question treats all streams of a block alike, so that it does not matter which line is
// of which stream.
#pragma once

#include "oklog/query/grouping.h"
#include "store/scan/scan_labels.h"

namespace oklog {

// `streams` has one run for each, and `choice` was made of it. `by` may be null.
bool streams_are_alike(const block_columns& streams, const block_choice& choice,
                       const where_clause& where, const grouping* by);

}  // namespace oklog
