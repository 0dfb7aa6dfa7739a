#include "oklog/store/placement.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/base/invariant.h"
#include "oklog/store/keep_rules.h"

namespace oklog {

namespace {
constexpr std::uint64_t rendezvous_seed = 0x6f6b6c6f67;

// Rule K37.
void let_sites_take_turns(std::vector<std::string>& ranked, const site_map& sites) {
  std::map<std::string_view, unsigned> taken;
  std::multimap<unsigned, std::string> turns;
  for (std::string& id : ranked) {
    const auto site = sites.find(id);
    turns.emplace(taken[site == sites.end() ? std::string_view() : site->second]++, std::move(id));
  }
  ranked.clear();
  for (auto& [turn, id] : turns) ranked.push_back(std::move(id));
}

}  // namespace

std::uint64_t rendezvous_weight(const partition& where, const std::string& store_id) {
  std::string bytes;
  put_int(bytes, where.window);
  // The classes of a shard lie together, so that one store can count an hour by itself.
  put_int(bytes, shard_in_class(where.shard, 0));
  bytes += store_id;
  return xxh3_64(bytes, rendezvous_seed);
}

std::vector<std::string> rank_stores(const partition& where, std::vector<std::string> store_ids,
                                     const site_map& sites) {
  std::vector<std::pair<std::uint64_t, std::string>> ranked;
  ranked.reserve(store_ids.size());
  for (std::string& id : store_ids) {
    const std::uint64_t weight = rendezvous_weight(where, id);
    ranked.emplace_back(weight, std::move(id));
  }
  std::sort(ranked.begin(), ranked.end(), [](const auto& a, const auto& b) {
    return a.first != b.first ? a.first > b.first : a.second < b.second;
  });
  ranked.erase(std::unique(ranked.begin(), ranked.end()), ranked.end());
  store_ids.clear();
  for (auto& [weight, id] : ranked) store_ids.push_back(std::move(id));
  if (!sites.empty()) let_sites_take_turns(store_ids, sites);
  return store_ids;
}

std::vector<std::string> write_set(const partition& where, std::vector<std::string> accepting,
                                   unsigned factor, const site_map& sites) {
  std::vector<std::string> ranked = rank_stores(where, std::move(accepting), sites);
  if (ranked.size() > factor) ranked.resize(factor);
  INVARIANT(std::set(ranked.begin(), ranked.end()).size() == ranked.size(),
            "K8: replicas are placed on different stores");
  return ranked;
}

}  // namespace oklog
