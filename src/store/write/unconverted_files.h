// Finds the files that a store wrote as plain text because it had a large backlog, or as drafts
// because it expected a merge (rule L5). A merge converts most of them, but a file that has nothing
// to be merged with must be rewritten by itself.
#pragma once

#include "oklog/segment/directory.h"
#include "oklog/store/compact.h"

namespace oklog {

class column_maker;

// A draft has less text than this. Larger files may have long blocks, which a merge would copy.
inline constexpr std::uint64_t draft_bytes_max = std::uint64_t{1024} * 1024;

// Returns true if a partition has several small grouped files, so that the next one will be merged
// with them. The short blocks of that file can then wait for the merge to get their templates.
bool has_unripe_files(const std::map<std::string, segment_ptr>& files, const service_sizes& sizes);

// Returns true if the file is recent, and is a draft, an ungrouped text file that is not tiny, or a
// small grouped file with text blocks. Files do not record why they are plain text, so the limit on
// their age avoids sampling the whole store after each restart. This function does no I/O.
bool may_be_unconverted(const store_segment& file, wall_time now);

// Returns true if a sample suggests that a merge would build columns or group the file by service.
// `sorts_in` is null if grouping is disabled. This function blocks, and returns false on an error.
bool gains_from_conversion(const store_segment& file, column_maker& maker,
                           data_directory* sorts_in);

}  // namespace oklog
