// What a merge by service settles before it writes (rule L2): where its files are cut, and which
// blocks it need not encode again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "store/write/topic_merge.h"

namespace oklog {

// By topic, ascending by their lowest id.
using topic_blocks = std::map<std::string, std::vector<topic_block>>;

// Cuts the blocks that begin in [from, to) into equal files, as near to `file_bytes` as that
// allows. Pure.
std::vector<file_cut> choose_cuts(const topic_blocks& topics, const ulid& from, const ulid& to,
                                  std::uint64_t file_bytes);

// Whether one of a topic's `blocks` is shown to share no id with those of other files. Blocking. It
// holds the ids of two blocks at a time. On an error, `damaged` is the file that caused it.
result<bool> has_ids_of_its_own(const topic_block& own, const std::vector<topic_block>& blocks,
                                const store_segment*& damaged);

}  // namespace oklog
