#include "node/coverage/query_floors.h"

namespace oklog::node {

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

std::optional<wall_time> size_floor_of(const cluster::roster& who, const query* asked) {
  std::uint64_t floor = 0;
  for (const auto& [id, store] : who.stores()) {
    if (store.cuts) floor = std::max(floor, highest_floor(store.cuts->floors, asked));
  }
  if (floor == 0) return std::nullopt;
  return from_unix_ms(static_cast<std::int64_t>(floor * window_ms));
}

}  // namespace oklog::node
