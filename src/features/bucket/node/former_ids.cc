#include "features/bucket/node/former_ids.h"

#include <algorithm>

#include "features/bucket/manifests/cluster_lister.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration former_ids_look_every = std::chrono::milliseconds(250);
constexpr duration former_ids_retry_max = std::chrono::seconds(30);

env::awaitable<result<>> write_id_record(document_keeper& documents, ulid id,
                                         bucket::id_record record) {
  return documents.write_own(bucket::id_record_title(id), bucket::id_record_text(record));
}

bool is_adopted(const bucket_context& context, const ulid& id) {
  const bucket::contents_ptr known = context.index.current();
  return known && id != context.index.cluster() && known->cluster(id) != nullptr;
}

}  // namespace

env::awaitable<result<>> record_cluster_id(document_keeper& documents, ulid id) {
  if (id == ulid() || documents.document_set().find(bucket::id_record_title(id)) != nullptr) {
    co_return result<>();
  }
  co_return co_await write_id_record(documents, id, bucket::id_record());
}

env::awaitable<void> former_ids::run() {
  return env::every(context_.env.loop, former_ids_look_every, [this] { return round(); });
}

void former_ids::list_soon() {
  for (auto& [id, known] : listings_) known.next = {};
}

std::map<ulid, bucket::id_record> former_ids::records() const {
  const ulid own = identity_of(context_.members.self().data).cluster;
  if (own == ulid()) return {};
  std::map<ulid, bucket::id_record> all = bucket::id_records(documents_.document_set());
  // Gossip announces a joining node's former ID before the node's documents arrive.
  for (const cluster::member& m : context_.members.others()) {
    all.try_emplace(id_offer_of(m.data).lone_id);
  }
  all.try_emplace(context_.members.lone_id());
  all.erase(ulid());
  all.erase(own);
  return all;
}

std::optional<bucket::id_record> former_ids::find(const ulid& id) const {
  const std::map<ulid, bucket::id_record> all = records();
  const auto at = all.find(id);
  return at == all.end() ? std::nullopt : std::optional(at->second);
}

std::vector<unadopted_objects> former_ids::unadopted() const {
  std::vector<unadopted_objects> all;
  for (const auto& [id, record] : records()) {
    if (is_adopted(context_, id)) continue;
    const auto at = listings_.find(id);
    if (at != listings_.end() && at->second.totals) {
      const bucket::content_totals& totals = *at->second.totals;
      if (totals.objects == 0) continue;
      all.push_back({id, *totals.oldest_window, *totals.newest_window, true, record.declined});
    } else if (!record.declined && context_.index.current()) {
      // While the bucket cannot be listed at all, queries report that instead.
      const wall_time newest = context_.env.clock.now() - context_.options.timing.upload_after;
      all.push_back({id, 0, static_cast<std::uint64_t>(unix_ms(newest)) / window_ms - 1});
    }
  }
  return all;
}

env::awaitable<result<std::vector<ulid>>> former_ids::decline_all() {
  std::vector<ulid> ids;
  const std::vector<unadopted_objects> all = unadopted();
  for (const unadopted_objects& objects : all) {
    if (objects.declined) continue;
    bucket::id_record record = find(objects.cluster).value_or(bucket::id_record());
    record.declined = true;
    CO_TRY(co_await write_id_record(documents_, objects.cluster, record));
    ids.push_back(objects.cluster);
  }
  co_return ids;
}

env::awaitable<void> former_ids::round() {
  const bucket::timing& times = context_.options.timing;
  const duration retry = std::min(former_ids_retry_max, times.listing_every());
  if (context_.env.clock.boot() >= next_write_) {
    const result<> recorded = co_await record_own_ids();  // The documents log a failure.
    if (!recorded) next_write_ = context_.env.clock.boot() + former_ids_retry_max;
  }
  const std::map<ulid, bucket::id_record> all = records();
  for (const auto& [id, record] : all) {
    if (is_adopted(context_, id) || context_.env.clock.boot() < listings_[id].next) continue;
    const result<bucket::content_totals> totals = co_await list_unadopted_objects(context_, id);
    listing& known = listings_[id];
    // An upload that was in progress when the ID changed may finish after the first listing.
    const duration pause = known.totals ? times.hold : times.listing_every();
    if (totals) known.totals = *totals;
    known.next = context_.env.clock.boot() + (totals ? pause : retry);
  }
}

env::awaitable<result<>> former_ids::record_own_ids() {
  const ulid lone_id = context_.members.lone_id();
  std::optional<bucket::id_record> former = find(lone_id);
  if (former && !former->ended) {
    former->ended = context_.client.clock().value_or(context_.env.clock.now());
    CO_TRY(co_await write_id_record(documents_, lone_id, *former));
  }
  if (!context_.may_write()) co_return result<>();
  co_return co_await record_cluster_id(documents_, context_.index.cluster());
}

env::awaitable<result<bucket::content_totals>> list_unadopted_objects(const bucket_context& context,
                                                                      ulid id) {
  std::vector<ulid> ids{id};
  std::vector<bucket::stored_cluster> clusters;
  for (std::size_t i = 0; i < ids.size() && i < bucket::clusters_max; ++i) {
    bucket::stored_cluster next;
    next.id = ids[i];
    bucket::cluster_lister lister(context.env, context.client, nullptr, nullptr, next);
    const bucket::day_bounds all_days;
    CO_TRY(co_await lister.list_hours(all_days));
    CO_TRY(co_await lister.list_lives());
    for (const bucket::adopted_cluster& life : next.lives) {
      const bool is_searched =
          life.cluster == context.index.cluster() || is_adopted(context, life.cluster);
      if (!is_searched && std::ranges::count(ids, life.cluster) == 0) ids.push_back(life.cluster);
    }
    clusters.push_back(std::move(next));
  }
  co_return bucket::contents(std::move(clusters), false).totals();
}

}  // namespace oklog::node
