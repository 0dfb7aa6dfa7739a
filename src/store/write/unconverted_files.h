// Finds the files that a store wrote as plain text because it had a large backlog (rule L5). A
// merge converts most of them, but a file that has nothing to be merged with must be rewritten by
// itself.
#pragma once

#include "oklog/segment/directory.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

class column_maker;

// Returns true if the file is recent, is not tiny, and has neither columns nor groups by service.
// Files do not record why they are plain text, so the limit on their age avoids sampling the whole
// store after each restart. This function does no I/O.
bool may_be_unconverted(const store_segment& file, wall_time now);

// Returns true if a sample suggests that a merge would build columns or group the file by service.
// `sorts_in` is null if grouping is disabled. This function blocks, and returns false on an error.
bool gains_from_conversion(const store_segment& file, column_maker& maker,
                           data_directory* sorts_in);

}  // namespace oklog
