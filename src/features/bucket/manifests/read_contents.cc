// Implements read_contents() from index.h, which lists only the requested days, concurrently.
#include <algorithm>

#include "features/bucket/manifests/cluster_lister.h"
#include "features/bucket/manifests/index.h"

namespace oklog::bucket {
namespace {

// One page of a listing holds about one month of partitions or ten weekly indexes.
std::vector<day_bounds> months_to_list(day_bounds wanted, std::uint64_t first, std::uint64_t last) {
  std::vector<day_bounds> spans;
  const auto month = [](std::uint64_t day) { return format_day(day).substr(0, 7); };
  for (std::uint64_t day = std::max(wanted.from, first); day <= std::min(wanted.to, last); ++day) {
    if (spans.empty() || month(day) != month(spans.back().from)) spans.push_back({day, day});
    spans.back().to = day;
  }
  if (wanted.to > last) spans.push_back({.from = std::max(wanted.from, last + 1)});
  return spans;
}

env::awaitable<result<>> read_cluster(env::environment env, client& from, day_bounds wanted,
                                      caller& by, stored_cluster& known) {
  cluster_lister lister(env, from, nullptr, &by, known);
  CO_TRY_LET(std::vector<std::uint64_t> days, co_await lister.list_days(std::nullopt));
  CO_TRY(co_await lister.list_lives());
  if (days.empty()) {
    const day_bounds all{.from = wanted.from};
    co_return co_await lister.list_hours(all);
  }
  // The oldest and newest manifests record where the cluster's data begins.
  const std::uint64_t oldest = days.front();
  const std::uint64_t newest = days.back();
  std::erase_if(days, [&](std::uint64_t day) {
    return day != oldest && day != newest && (day < wanted.from || day > wanted.to);
  });
  CO_TRY(co_await lister.read_manifests(std::move(days)));
  const std::uint64_t first = std::min(oldest, known.origin().begin());
  const std::vector<day_bounds> months = months_to_list(wanted, first, newest);
  const std::uint64_t first_ten = week_of(std::max(wanted.from, first)) / 10;
  const std::uint64_t last_ten = week_of(std::min(wanted.to, newest)) / 10;
  const std::size_t tens = first_ten <= last_ten ? last_ten - first_ten + 1 : 0;
  const auto list_one = [&](std::size_t i) {
    if (i < months.size()) return lister.list_hours(months[i]);
    return lister.list_weeks(std::to_string(first_ten + i - months.size()));
  };
  co_return co_await for_each_at_once(env.loop, months.size() + tens, list_one);
}

}  // namespace

std::optional<ulid> take_cluster(location& where) {
  const std::size_t slash = where.prefix.rfind('/');
  const auto id = cluster_of(where.prefix.substr(slash + 1) + "/");
  if (id) where.prefix.resize(slash == std::string::npos ? 0 : slash);
  return id;
}

env::awaitable<result<contents_ptr>> read_contents(env::environment env, client& from,
                                                   std::uint64_t from_window,
                                                   std::uint64_t to_window, caller& by,
                                                   std::optional<ulid> only) {
  CO_TRY_LET(std::vector<ulid> ids, co_await list_clusters(from, &by));
  if (only) std::erase_if(ids, [&](const ulid& id) { return id != *only; });
  if (ids.empty()) {
    const std::string who = only ? "cluster " + format(*only) + " has no" : "no cluster has";
    co_return fail(errc::not_found, who + " objects in " + format(from.where()) +
                                        ". Use the same address as the -bucket flag of the nodes");
  }
  const day_bounds wanted{day_of(from_window), day_of(to_window)};
  std::vector<stored_cluster> clusters;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (i == clusters_max) {
      co_return fail(errc::invalid, "too many clusters have written to " + format(from.where()) +
                                        ". Add the ID of one cluster to the address");
    }
    stored_cluster next;
    next.id = ids[i];
    CO_TRY(co_await read_cluster(env, from, wanted, by, next));
    for (const adopted_cluster& life : next.lives) {
      if (std::find(ids.begin(), ids.end(), life.cluster) == ids.end()) ids.push_back(life.cluster);
    }
    clusters.push_back(std::move(next));
  }
  co_return std::make_shared<const contents>(std::move(clusters), false);
}

}  // namespace oklog::bucket
