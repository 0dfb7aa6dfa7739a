#include "oklog/segment/block_reach.h"

namespace oklog {

std::vector<std::size_t> blocks_sharing_ids(const store_footer& file, const block_ref& block) {
  const auto shared = [&](std::uint64_t stream) { return may_have_stream(block, stream); };
  const auto before = [&](const store_block& b) { return file.topics[b.topic] < block.topic; };
  std::vector<std::size_t> found;
  auto at = std::ranges::partition_point(file.blocks, before);
  for (; at != file.blocks.end() && file.topics[at->topic] == block.topic; ++at) {
    if (at->header.max < block.min || block.max < at->header.min) continue;
    if (at->streams && std::ranges::none_of(*at->streams, shared)) continue;
    found.push_back(static_cast<std::size_t>(at - file.blocks.begin()));
  }
  return found;
}

}  // namespace oklog
