#include "testing/history/features.h"

#include <algorithm>
#include <array>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"

namespace oklog::history {
namespace {

// These names are in the order of the enumeration.
constexpr auto names_of_features = std::to_array<std::string_view>({
    "drops", "retention", "bucket", "erasures", "cases", "sites", "log-formats", "columns",
    "templates", "services", "slices", "alerts", "outputs", "agents", "fleet", "access", "clients",
    "upgrades", "remedies", "rules", "small-context", "small-streams", "small-searches",
    "small-queues", "small-writes", "small-claims", "small-merges", "small-caches", "small-slices",
    "small-repairs", "small-erasures", "small-cases",
});
static_assert(names_of_features.size() == static_cast<std::size_t>(feature::small_cases) + 1);

}  // namespace

feature_set every_feature() {
  feature_set all;
  for (std::size_t i = 0; i < names_of_features.size(); ++i) all.insert(static_cast<feature>(i));
  return all;
}

std::string_view name(feature f) {
  return names_of_features.at(static_cast<std::size_t>(f));
}

std::string feature_names(const feature_set& features) {
  std::string names;
  for (const feature f : features) names.append(names.empty() ? "" : ",").append(name(f));
  return names.empty() ? "none" : names;
}

std::optional<feature_set> parse_features(std::string_view names) {
  feature_set features;
  while (!names.empty() && names != "none") {
    const auto* const found = std::ranges::find(names_of_features, take_until(names, ','));
    if (found == names_of_features.end()) return std::nullopt;
    features.insert(static_cast<feature>(found - names_of_features.begin()));
  }
  return features;
}

// Histories with few features are cheap and get far with each of them, while histories with many
// features cover more combinations. The seed therefore chooses the share of features first.
feature_set draw_features(std::uint64_t seed) {
  prng random(seed ^ 0x6665617475726573);
  const std::uint64_t percent = 15 + random.below(36);
  feature_set chosen;
  for (const feature f : every_feature()) {
    if (random.chance(percent, 100)) chosen.insert(f);
  }
  return chosen;
}

}  // namespace oklog::history
