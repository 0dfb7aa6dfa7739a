#include "features/bucket/node/bucket_sweeper.h"

#include <algorithm>
#include <set>

#include "features/bucket/search/footer.h"
#include "oklog/base/invariant.h"

namespace oklog::node {
namespace {

// Limits the deletions in one round, because no manifests are written until the round ends.
constexpr std::size_t sweeps_a_round = 50;

}  // namespace

bucket_sweeper::bucket_sweeper(const bucket_context& context, const erasure_ledger& erased)
    : context_(context),
      erased_(erased),
      due_(context.env.clock),
      deleted_(context.registry.make_counter(
          "oklog_bucket_deleted_total",
          "Expired or replaced objects that this store has deleted from the bucket.")) {}

std::vector<bucket::garbage> bucket_sweeper::garbage_now(const ulid& cluster, std::uint64_t day,
                                                         const age_judge& ages) const {
  const bucket::contents_ptr known = context_.index.fresh();
  const bucket::stored_cluster* stored = known ? known->cluster(cluster) : nullptr;
  const bucket::day_ptr of_day = stored != nullptr ? stored->day(day) : nullptr;
  if (!of_day) return {};
  if (!of_day->named) return erased_.unlisted_garbage(*stored, *of_day);
  const bucket::garbage_rules rules{
      context_.client.clock().value_or(wall_time()), context_.options.timing,
      [&](const bucket::stored_object& o) { return ages.age_of(o) == bucket::object_age::past; }};
  return bucket::garbage_of(*stored, *of_day, rules);
}

bool bucket_sweeper::has_its_turn(const std::string& job) {
  return due_.waited(job) >= context_.turn_for("deletions");
}

bool bucket_sweeper::was_refused_lately(const std::string& key) const {
  const auto at = refused_.find(key);
  return at != refused_.end() &&
         context_.env.clock.boot() - at->second.at < context_.options.timing.day();
}

env::awaitable<result<bool>> bucket_sweeper::remove(std::string key, std::string under) {
  if (!context_.may_write()) co_return false;
  const result<> removed = co_await context_.client.remove(key);
  if (removed) {
    deleted_.add();
    refused_.erase(under);
    co_await context_.cache.forget(key);
    co_return true;
  }
  if (removed.error().code != errc::invalid) co_return with_context(key, removed.error());
  refused_[under] = {context_.env.clock.boot(), removed.error().what};
  co_return false;
}

env::awaitable<result<>> bucket_sweeper::sweep_day(ulid cluster, std::uint64_t day,
                                                   const age_judge& ages) {
  // List again, because a new manifest may need the objects or another store may have deleted them.
  CO_TRY(co_await context_.index.refresh_day(cluster, day));
  const std::vector<bucket::garbage> found = garbage_now(cluster, day, ages);
  for (const bucket::garbage& one : found) {
    if (was_refused_lately(one.key)) continue;
    if (one.successor_object) {
      const auto footer =
          co_await bucket::read_footer(context_.env, context_.client, cluster,
                                       one.successor_object->name, one.successor_object->bytes);
      if (!footer && footer.error().code == errc::unavailable) co_return footer.error();
      if (!footer) {
        const error why =
            with_context(one.successor_object->key() + " (the replacement object)", footer.error());
        refused_[one.key] = {context_.env.clock.boot(), why.what};
        continue;
      }
    }
    INVARIANT(one.key.starts_with(bucket::folder_of(cluster)),
              "B11: a sweep deletes only objects under the ID of the cluster that it sweeps");
    CO_TRY(co_await remove(one.key, one.key));
  }
  if (found.empty()) co_return result<>();
  co_return co_await context_.index.refresh_day(cluster, day);
}

// Deletes the index's head object last, so that an interrupted deletion is noticed and resumed.
env::awaitable<result<>> bucket_sweeper::sweep_week(bucket::stored_week week) {
  const std::string folder = bucket::folder_of(week.cluster, week.name);
  bucket::list_request request{folder};
  CO_TRY_LET(bucket::listing listed, co_await context_.client.list(std::move(request)));
  std::stable_partition(listed.objects.begin(), listed.objects.end(),
                        [](const bucket::entry& e) { return !e.key.ends_with("/head"); });
  for (const bucket::entry& e : listed.objects) {
    CO_TRY_LET(const bool removed, co_await remove(e.key, folder));
    if (!removed) break;
  }
  co_return result<>();
}

env::awaitable<result<>> bucket_sweeper::round(std::vector<ulid> clusters, const age_judge& ages) {
  const bucket::contents_ptr known = context_.index.fresh();
  if (!known) co_return result<>();
  std::vector<std::pair<ulid, std::uint64_t>> days;
  std::vector<bucket::stored_week> weeks;
  std::set<std::pair<ulid, std::uint64_t>> ending_weeks;  // Includes other stores' deletions.
  std::set<std::string> still_there;
  for (const ulid& id : clusters) {
    const bucket::stored_cluster* cluster = known->cluster(id);
    if (cluster == nullptr) continue;
    for (const auto& [number, day] : cluster->days) {
      bool wanted = false;
      for (const bucket::garbage& one : garbage_now(id, number, ages)) {
        if (refused_.contains(one.key)) still_there.insert(one.key);
        wanted |= !was_refused_lately(one.key) && has_its_turn(one.key);
      }
      if (wanted && days.size() < sweeps_a_round) days.emplace_back(id, number);
    }
    for (const bucket::stored_week& week : cluster->weeks) {
      if (!bucket::has_expired(week, *known) && !erased_.is_outdated(week)) continue;
      const std::string folder = bucket::folder_of(id, week.name);
      still_there.insert(folder);
      if (was_refused_lately(folder)) continue;
      if (has_its_turn(folder) && weeks.size() < sweeps_a_round) weeks.push_back(week);
      if (ending_weeks.size() < sweeps_a_round) ending_weeks.emplace(id, week.name.week);
    }
  }
  due_.end_round();
  std::erase_if(refused_, [&](const auto& one) { return !still_there.contains(one.first); });
  for (const auto& day : days) {
    CO_TRY(co_await sweep_day(day.first, day.second, ages));
  }
  for (const bucket::stored_week& week : weeks) {
    CO_TRY(co_await sweep_week(week));
  }
  for (const auto& week : ending_weeks) {
    CO_TRY(co_await context_.index.refresh_week(week.first, week.second));
  }
  co_return result<>();
}

}  // namespace oklog::node
