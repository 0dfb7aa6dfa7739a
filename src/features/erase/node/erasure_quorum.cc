#include "features/erase/node/erasure_quorum.h"

#include <algorithm>
#include <iterator>

#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

constexpr std::size_t erasure_nodes_required = 3;
constexpr std::size_t erasure_sites_required = 2;

std::string saved_on_too_few(std::size_t saved, std::size_t required, const char* noun) {
  return "it has been saved on only " + std::to_string(saved) + " of " + std::to_string(required) +
         " required " + noun;
}

// A complete result omits fewer stores than the replication factor, or the stores of only one site.
// If this function finds no shortfall, every complete result includes a store with the erasure.
std::string shortfall_of_stores(const cluster::roster& roster, const std::set<ulid>& saved) {
  std::size_t stores = 0;
  std::size_t saving_stores = 0;
  std::set<std::string> sites;
  std::set<std::string> saving_sites;
  for (const cluster::store_entry* store : roster.counted()) {
    if (!store->admitted) continue;
    ++stores;
    sites.insert(store->site);
    if (!saved.contains(store->id)) continue;
    ++saving_stores;
    saving_sites.insert(store->site);
  }
  // A roster may have few stores only because this node has not discovered the others.
  if (stores < roster.factor() && (stores == 0 || !roster.introduced())) {
    return "this node has not discovered all the stores of its cluster";
  }
  const std::size_t required = std::min<std::size_t>(roster.factor(), stores);
  REACHED_IF(saving_stores < required, "an erasure had reached too few stores");
  if (saving_stores < required) return saved_on_too_few(saving_stores, required, "stores");
  if (saving_sites.size() < std::min(erasure_sites_required, sites.size())) {
    return "it has been saved in only 1 of 2 required sites";
  }
  return "";
}

}  // namespace

erasure_quorum count_erasure_quorum(const cluster::roster& roster, const std::set<ulid>& saved,
                                    const std::set<ulid>& running) {
  erasure_quorum quorum;
  quorum.shortfall = shortfall_of_stores(roster, saved);
  const std::size_t required = std::min(erasure_nodes_required, running.size());
  if (quorum.reached() && saved.size() < required) {
    quorum.shortfall = saved_on_too_few(saved.size(), required, "nodes");
  }
  INVARIANT(!quorum.reached() || std::ranges::any_of(roster.counted(),
                                                     [&saved](const cluster::store_entry* store) {
                                                       return saved.contains(store->id);
                                                     }),
            "E20: a confirmed erasure has been saved by a store");
  std::set<ulid> nodes = running;
  for (const cluster::store_entry* store : roster.counted()) nodes.insert(store->id);
  for (const auto& [id, ingester] : roster.ingesters()) {
    if (!ingester.handed_over) nodes.insert(id);
  }
  std::ranges::set_difference(nodes, saved, std::back_inserter(quorum.lacking));
  return quorum;
}

}  // namespace oklog::node
