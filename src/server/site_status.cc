#include "server/site_status.h"

#include "node/notices.h"
#include "oklog/store/placement.h"

namespace oklog::node {
namespace {

using stores_by_site = std::map<std::string, std::vector<ulid>>;

constexpr std::uint64_t site_sample_hours = 512;

void add_to_list(std::string& list, const std::string& item) {
  list.append(list.empty() ? "" : ", ").append(item);
}

// Reports any setting or outdated node that prevents replicas from being spread across sites.
// Returns true if there is such a problem.
bool add_site_settings(const stores_by_site& sites, const new_formats& formats,
                       api::node_status& s) {
  const bool in_force = formats.enabled(cluster::sites_format);
  std::vector<ulid> older;
  if (!in_force) older = formats.outdated(cluster::sites_format);
  for (const ulid& id : older) {
    s.notes.push_back(make_notice("sites_await_upgrade", {{"node", formats.name_of(id)}}));
  }
  if (sites.contains("")) {
    std::string nodes;
    for (const ulid& id : sites.at("")) add_to_list(nodes, formats.name_of(id));
    if (in_force) s.attention.push_back(make_notice("site_unknown", {{"nodes", nodes}}));
    if (!in_force) s.notes.push_back(make_notice("sites_await_flag", {{"nodes", nodes}}));
  } else if (sites.size() == 1) {
    s.notes.push_back(make_notice("single_site", {{"site", sites.begin()->first}}));
  } else if (s.store->factor_in_force == 1) {
    s.notes.push_back(make_notice("sites_single_copy"));
  } else {
    return !older.empty();
  }
  return true;
}

void add_site_verdict(const stores_by_site& sites, const cluster::roster& known,
                      const membership& members, api::node_status& s) {
  const auto runs = [&members](const ulid& id) {
    return members.api_of_store(format(id)).has_value();
  };
  std::string all;
  std::string away;
  std::string needed;
  bool proved = s.store->under_replicated == 0 || s.store->verifying;
  bool even = true;
  for (const auto& [site, stores] : sites) {
    add_to_list(all, site + ": " + std::to_string(stores.size()));
    if (!std::ranges::all_of(stores, runs)) add_to_list(away, site);
    if (known.counted().size() - stores.size() < known.factor()) {
      add_to_list(needed, site);
    } else {
      proved = proved && other_sites_hold_all(known, stores);
    }
    even = even && stores.size() == sites.begin()->second.size();
  }
  if (!away.empty()) {
    s.notes.push_back(make_notice("site_away", {{"sites", away}}));
  } else if (!proved) {
    s.attention.push_back(make_notice("sites_unproved"));
  } else if (!needed.empty()) {
    s.notes.push_back(
        make_notice("site_needed", {{"sites", needed}, {"n", std::to_string(known.factor())}}));
  } else {
    s.notes.push_back(make_notice("site_may_fail", {{"sites", all}}));
  }
  if (!even) s.notes.push_back(make_notice("sites_uneven", {{"sites", all}}));
}

// Counts how many sample partitions would be placed on the store `own` if the site `lost` failed.
std::uint64_t partitions_on(const cluster::roster& known, const std::string& own,
                            const std::string& lost) {
  std::vector<std::string> homes;
  site_map sites;
  for (const cluster::store_entry* e : known.counted()) {
    if (e->site == lost || e->draining || known.given_up(e->life())) continue;
    sites[homes.emplace_back(format(e->id))] = e->site;
  }
  const unsigned factor = known.factor();
  std::uint64_t hours = 0;
  for (std::uint64_t hour = 0; hour < site_sample_hours; ++hour) {
    hours += names(write_set({hour, 0}, homes, factor, sites), own) ? 1 : 0;
  }
  return hours;
}

// Warns if this store has too little disk space to take over its share of the data when the largest
// other site fails. The last entry in `s.disks` must be the store's disk.
void add_site_room(stores_by_site sites, const cluster::roster& known, const ulid& own,
                   api::node_status& s) {
  const api::disk_status& disk = s.disks.back();
  const std::uint64_t room = disk.free - std::min(disk.free, disk.reserve);
  if (room / known.counted().size() >= s.store->bytes) return;
  sites.erase(known.store(own)->site);
  const auto size = [](const auto& site) { return site.second.size(); };
  const std::string& lost = std::ranges::max_element(sites, {}, size)->first;
  const std::uint64_t now = partitions_on(known, s.node, "");
  const std::uint64_t then = partitions_on(known, s.node, lost);
  const std::uint64_t more = now > 0 && then > now ? s.store->bytes * (then - now) / now : 0;
  if (more <= room) return;
  s.attention.push_back(make_notice("site_takeover_room", {{"site", lost},
                                                           {"n", std::to_string((more >> 20) + 1)},
                                                           {"free", std::to_string(room >> 20)}}));
}

}  // namespace

void add_site_status(const cluster::roster& known, const membership& members,
                     const new_formats& formats, api::node_status& s) {
  stores_by_site sites;
  for (const cluster::store_entry* e : known.counted()) sites[e->site].push_back(e->id);
  if (sites.empty() || sites.rbegin()->first.empty()) return;
  if (members.stores_unannounced()) s.attention.push_back(make_notice("site_alone"));
  if (add_site_settings(sites, formats, s)) return;
  add_site_verdict(sites, known, members, s);
  add_site_room(sites, known, members.self().id, s);
}

}  // namespace oklog::node
