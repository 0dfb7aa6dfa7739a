// Plans a merge that groups blocks by service (rule L2). The plan determines where the output is
// split into files, and which blocks can be copied without re-encoding.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "store/write/topic_merge.h"

namespace oklog {

// Maps each topic to its blocks, sorted by their lowest ID.
using topic_blocks = std::map<std::string, std::vector<topic_block>>;

// Divides the blocks that begin in [from, to) into files of equal size, as close to `file_bytes` as
// possible. This function does no I/O.
std::vector<file_cut> choose_cuts(const topic_blocks& topics, const ulid& from, const ulid& to,
                                  std::uint64_t file_bytes);

// Returns true if the topic's blocks belong to one service, and are in time order within each file.
// The streams of ungrouped files are unknown, and are ignored. This function does no I/O.
bool is_one_ordered_service(std::string_view topic, const std::vector<topic_block>& blocks,
                            const stream_labels& labels);

// Returns true if `own` provably shares no ID with the topic's `blocks` from other files. It blocks
// while reading the IDs of two blocks at a time. On error, `damaged` is set to the faulty file.
result<bool> has_ids_of_its_own(const topic_block& own, const std::vector<topic_block>& blocks,
                                const store_segment*& damaged);

}  // namespace oklog
