// Which records a block may hold, as far as the footer tells. In a file by service its range of ids
// says little, and its list of streams much more (rule L1).
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "oklog/segment/store_segment.h"

namespace oklog {

inline bool may_have_stream(const block_ref& block, std::uint64_t stream) {
  return !block.streams || std::ranges::binary_search(*block.streams, stream);
}

inline bool may_have_id(const block_ref& block, const ulid& id) {
  return block.min <= id && id <= block.max && may_have_stream(block, id.stream());
}

// The numbers of the blocks of a file that may have an id of `block`, in its topic.
std::vector<std::size_t> blocks_sharing_ids(const store_footer& file, const block_ref& block);

}  // namespace oklog
