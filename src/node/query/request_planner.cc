#include "node/query/request_planner.h"

#include <set>
#include <tuple>

#include "oklog/api/partition_list.h"
#include "oklog/base/invariant.h"

namespace oklog::node {

id_stretch request_planner::range_from(const ulid& id) const {
  return range_.within(descending_ ? id_stretch{ulid_min, id} : id_stretch{id, ulid_max});
}

std::vector<store_request> request_planner::first_requests(bool may_defer) const {
  const query_plan::shares shares = plan_.reading();
  if (!may_defer) return requests_for(shares, first_id());
  id_stretch first;
  for (const plan_copy& c : plan_.copies()) {
    const id_stretch ids = c.ids.within(range_);
    if (ids.empty() || plan_.is_bucket(c.reader)) continue;
    if (first.empty() || later(start_of(ids), start_of(first)) != start_of(ids)) first = ids;
  }
  std::vector<store_request> requests = requests_for(shares, first_id(), first);
  std::set<std::size_t> spared;
  for (const store_request& r : requests) spared.insert(r.store);
  for (const store_request& r : requests) {
    if (!r.deferred) spared.erase(r.store);
  }
  return spared.empty() ? requests_for(shares, first_id()) : requests;
}

request_planner::takeover request_planner::replace(std::size_t store, trouble what,
                                                   std::vector<std::size_t> copies,
                                                   const ulid& from) {
  const id_stretch rest = range_from(from);
  std::erase_if(copies, [&](std::size_t n) { return !plan_.copies()[n].ids.meets(rest); });
  takeover result;
  result.requests = requests_for(plan_.replace(store, what, copies, result.left), from);
  INVARIANT(
      std::ranges::all_of(copies,
                          [&result](std::size_t n) {
                            const auto reads = [n](const store_request& r) {
                              return std::ranges::count(r.copies, n) > 0;
                            };
                            return std::ranges::count(result.left, n) > 0 ||
                                   std::ranges::any_of(result.requests, reads);
                          }),
      "K18: a failed store's partitions are either requested elsewhere or reported as unread");
  REACHED_IF(what == trouble::slow && !result.requests.empty(),
             "another store took over from a slow one during a query");
  REACHED_IF(what == trouble::failed && !result.requests.empty() && from != first_id(),
             "another store took over in the middle of a query's range");
  REACHED_IF(what == trouble::failed && !result.left.empty(),
             "a store failed during a query and no other store had its partitions");
  return result;
}

// A store gets one request for each group of copies that need the same parameters.
std::vector<store_request> request_planner::requests_for(const query_plan::shares& shares,
                                                         const ulid& from,
                                                         const id_stretch& urgent) const {
  const id_stretch rest = range_from(from);
  std::vector<store_request> requests;
  for (const auto& [store, copies] : shares) {
    std::map<std::tuple<id_stretch, bool, bool, bool>, std::vector<std::size_t>> groups;
    for (const std::size_t n : copies) {
      const plan_copy& c = plan_.copies()[n];
      INVARIANT(std::ranges::count(c.holders, store, &plan_copy::holder::store) > 0,
                "K18: a store is asked only for a version of a partition that it holds");
      INVARIANT(!c.summed || !c.undecided,
                "L10: a store does not count lines whose labels only the coordinator can decide");
      const bool deferred = !c.ids.meets(urgent) && !plan_.is_bucket(store);
      if (c.ids.meets(rest)) groups[{c.part, c.undecided, c.summed, deferred}].push_back(n);
    }
    for (const auto& [key, group] : groups) {
      const auto& [part, undecided, summed, deferred] = key;
      // Copies that overlap must not be summed in two requests.
      const bool sums = summed && group.size() <= api::partitions_max;
      for (std::size_t first = 0; first < group.size(); first += api::partitions_max) {
        store_request r{store, {}, rest.within(part), from, sums, undecided, deferred};
        id_stretch ids;
        for (std::size_t i = first; i < std::min(first + api::partitions_max, group.size()); ++i) {
          r.copies.push_back(group[i]);
          ids.add(plan_.copies()[group[i]].ids);
        }
        r.start = later(from, start_of(ids));
        requests.push_back(std::move(r));
      }
    }
  }
  return requests;
}

}  // namespace oklog::node
