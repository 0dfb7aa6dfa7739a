#include "node/coverage/query_floors.h"

#include <algorithm>

namespace oklog::node {
namespace {

// Empty if the question rules out every topic.
std::vector<std::uint64_t> floors_in_question(const topic_floors& floors, const query& asked) {
  std::vector<std::uint64_t> all;
  if (asked.topics.empty()) all.push_back(floors.others());
  const auto count = [&](const std::string& topic) {
    if (asked.wants_topic(topic)) all.push_back(floors.of(topic));
  };
  for (const std::string& topic : asked.topics) count(topic);
  for (const auto& [topic, floor] : floors.named()) count(topic);
  return all;
}

}  // namespace

std::uint64_t highest_floor(const topic_floors& floors, const query* asked) {
  if (asked == nullptr) return floors.highest();
  const std::vector<std::uint64_t> all = floors_in_question(floors, *asked);
  return all.empty() ? floors.lowest() : std::ranges::max(all);
}

std::uint64_t lowest_floor(const topic_floors& floors, const query& asked) {
  const std::vector<std::uint64_t> all = floors_in_question(floors, asked);
  return all.empty() ? floors.lowest() : std::ranges::min(all);
}

std::uint64_t off_disk_below(const cluster::roster& who, const query* asked) {
  return highest_floor(who.floors().off_disk, asked);
}

std::uint64_t discarded_below(const cluster::roster& who, const query* asked) {
  return highest_floor(who.floors().discarded, asked);
}

std::uint64_t moved_below(const cluster::roster& who, const query* asked) {
  const removal_floors all = who.floors();
  const auto moved = [](std::uint64_t off_disk, std::uint64_t discarded) {
    return off_disk > discarded ? off_disk : 0;
  };
  topic_floors::by_topic named;
  for (const auto& [topic, floor] : all.off_disk.named()) {
    named[topic] = moved(floor, all.discarded.of(topic));
  }
  const std::uint64_t others = moved(all.off_disk.others(), all.discarded.others());
  return highest_floor(topic_floors(others, std::move(named)), asked);
}

}  // namespace oklog::node
