// Lists the features that a history from `first_combined_seed` on may use, and the limits that it
// may shrink. Both are chosen, named and removed in the same way, so they share one enumeration.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace oklog::history {

inline constexpr std::uint64_t first_combined_seed = 11'000'000;

// A feature's number selects its random generator, so new features must be added at the end.
enum class feature : std::uint8_t {
  drops,
  retention,
  bucket,
  erasures,
  cases,
  sites,
  log_formats,
  columns,
  templates,
  services,
  slices,
  alerts,
  outputs,
  agents,
  fleet,
  access,
  clients,
  upgrades,
  remedies,
  rules,
  small_context,
  small_streams,
  small_searches,
  small_queues,
  small_writes,
  small_claims,
  small_merges,
  small_caches,
  small_slices,
  small_repairs,
  small_erasures,
  small_cases,
};

using feature_set = std::set<feature>;

feature_set every_feature();
std::string_view name(feature f);
// Returns the names, separated by commas, or "none" if the set is empty.
std::string feature_names(const feature_set& features);
// Reads the output of feature_names(). Returns nullopt if a name is unknown.
std::optional<feature_set> parse_features(std::string_view names);

// Returns the features and shrunk limits that a seed chooses.
feature_set draw_features(std::uint64_t seed);

}  // namespace oklog::history
