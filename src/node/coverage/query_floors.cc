#include "node/coverage/query_floors.h"

#include <algorithm>

namespace oklog::node {

std::uint64_t highest_floor(const topic_floors& floors, const query* asked) {
  if (asked == nullptr) return floors.highest();
  std::uint64_t most = asked->topics.empty() ? floors.others() : 0;
  const auto count = [&](const std::string& topic) {
    if (asked->wants_topic(topic)) most = std::max(most, floors.of(topic));
  };
  for (const std::string& topic : asked->topics) count(topic);
  for (const auto& [topic, floor] : floors.named()) count(topic);
  return most;
}

std::uint64_t off_disk_below(const cluster::roster& who, const query* asked) {
  return highest_floor(who.floors().off_disk, asked);
}

std::uint64_t discarded_below(const cluster::roster& who, const query* asked) {
  return highest_floor(who.floors().discarded, asked);
}

}  // namespace oklog::node
