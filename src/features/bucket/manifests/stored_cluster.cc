#include "features/bucket/manifests/stored_cluster.h"

#include "oklog/base/json.h"

namespace oklog::bucket {

std::string key_of(const ulid& cluster, const adopted_cluster& life) {
  return folder_of(cluster) + "lives/" + format(life.cluster);
}

std::optional<ulid> parse_life_key(std::string_view key) {
  const auto cluster = cluster_of(key);
  const auto old = parse_ulid(key.substr(key.rfind('/') + 1));
  if (!cluster || !old || key_of(*cluster, adopted_cluster{*old}) != key) return std::nullopt;
  return *old;
}

std::string life_text(const adopted_cluster& life) {
  return json_text(ordered_json{{"reason", life.restored ? "restore" : "merge"}}) + "\n";
}

day_ptr stored_cluster::day(std::uint64_t day) const {
  const auto at = days.find(day);
  return at == days.end() ? nullptr : at->second;
}

manifest_origin stored_cluster::origin() const {
  manifest_origin all;
  for (const auto& [number, known] : days) {
    if (known->named) all.add(known->named->origin);
  }
  return all;
}

std::optional<std::uint64_t> stored_cluster::last_listed_day() const {
  for (auto at = days.rbegin(); at != days.rend(); ++at) {
    if (at->second->named || !at->second->manifests.empty()) return at->first;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> stored_cluster::newest_window() const {
  for (auto at = days.rbegin(); at != days.rend(); ++at) {
    if (!at->second->objects.empty()) return at->second->objects.back().name.where.window;
  }
  return std::nullopt;
}

}  // namespace oklog::bucket
