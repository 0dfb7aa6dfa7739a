#include "features/hold/node/old_cluster_reader.h"

#include <algorithm>

#include "features/bucket/manifests/cluster_lister.h"
#include "features/bucket/node/former_ids.h"
#include "node/documents/document_keeper.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration old_cluster_idle_pause = std::chrono::seconds(1);
constexpr duration old_cluster_read_pause = std::chrono::seconds(15);

bool has_erasure_list(const erasure_keeper& erasures, const bucket::erasure_name& name) {
  const erasure_ptr known = erasures.written()->find(name.id);
  return known && !known->list->empty() && bucket::name_erasure(name.id, *known->list) == name;
}

}  // namespace

env::awaitable<void> old_cluster_reader::run() {
  return env::repeat(core_.env.loop, [this] { return round(); });
}

// Erasures are read throughout the hold, because the old cluster may still be running.
env::awaitable<duration> old_cluster_reader::round() {
  const bool on_hold = core_.members.hold().on;
  if (on_hold && restore_hold::find_record(core_.documents.document_set())) {
    (void)co_await apply_erasures();  // The status reports a failure.
  } else if (!has_unadopted_archive()) {
    co_return old_cluster_idle_pause;
  }
  if (has_unadopted_archive() && core_.env.clock.boot() >= next_listing_) {
    const auto totals = co_await list_unadopted_objects(*bucket_, core_.members.hold().old_cluster);
    if (totals) {
      archive_ = *totals;
      next_listing_ = core_.env.clock.boot() + bucket_->options.timing.hold;
    }
  }
  co_return old_cluster_read_pause;
}

env::awaitable<result<std::uint64_t>> old_cluster_reader::apply_erasures() {
  result<std::uint64_t> count = co_await read_all_erasures();
  if (count) {
    erasures_error_.clear();
  } else if (count.error().code != errc::cancelled) {
    erasures_error_ = count.error().what;
  }
  co_return count;
}

env::awaitable<result<std::uint64_t>> old_cluster_reader::read_all_erasures() {
  const restore_hold::record record =
      restore_hold::find_record(core_.documents.document_set()).value_or(restore_hold::record());
  if (bucket_ == nullptr) {
    if (!record.had_bucket) co_return std::uint64_t{0};
    co_return fail(errc::invalid,
                   "the old cluster used a bucket, but this node was started without -bucket");
  }
  CO_TRY_LET(const std::set<ulid> clusters, co_await related_clusters(record));
  std::set<ulid> found;
  result<> outcome;
  for (const ulid& cluster : clusters) {
    const result<> read = co_await read_erasures(cluster, found);
    if (!read) outcome = read;
  }
  CO_TRY(outcome);
  co_return std::uint64_t{found.size()};
}

// Returns the old cluster and all clusters that are connected to it by adoptions. Other clusters
// under the prefix are left out, because their closed topics would erase unrelated lines here.
env::awaitable<result<std::set<ulid>>> old_cluster_reader::related_clusters(
    restore_hold::record record) {
  CO_TRY_LET(std::vector<ulid> present, co_await bucket::list_clusters(bucket_->client));
  std::set<ulid> related;
  if (record.old_cluster == ulid()) {
    for (const ulid& id : present) {
      CO_TRY_LET(const auto names, co_await bucket::list_erasures(bucket_->client, id));
      if (names.empty()) continue;
      co_return fail(errc::conflict,
                     "the backup has no cluster ID, so it is unknown whether the erasures of "
                     "cluster " +
                         format(id) + " apply to it");
    }
    co_return related;
  }
  if (record.had_bucket && std::ranges::count(present, record.old_cluster) == 0) {
    co_return fail(errc::not_found, format(bucket_->client.where()) + " has no data of cluster " +
                                        format(record.old_cluster) +
                                        ", so -bucket may name the wrong bucket or prefix");
  }
  std::vector<std::pair<ulid, ulid>> adoptions;
  for (const ulid& id : present) {
    bucket::list_request request{bucket::folder_of(id) + "lives/"};
    CO_TRY_LET(const bucket::listing lives, co_await bucket_->client.list(std::move(request)));
    for (const bucket::entry& e : lives.objects) {
      if (const auto adopted = bucket::parse_life_key(e.key)) adoptions.emplace_back(id, *adopted);
    }
  }
  related.insert(record.old_cluster);
  for (std::size_t before = 0; before != related.size();) {
    before = related.size();
    for (const auto& [adopter, adopted] : adoptions) {
      if (related.contains(adopter)) related.insert(adopted);
      if (related.contains(adopted)) related.insert(adopter);
    }
  }
  co_return related;
}

// Adds the IDs of the cluster's erasures to `found`.
env::awaitable<result<>> old_cluster_reader::read_erasures(ulid cluster, std::set<ulid>& found) {
  CO_TRY_LET(const auto names, co_await bucket::list_erasures(bucket_->client, cluster));
  std::vector<erasure> erasures;
  std::vector<bucket::erasure_name> read_names;
  result<> outcome;
  for (const bucket::erasure_name& name : names) {
    found.insert(name.id);
    if (applied_.contains(name) || has_erasure_list(core_.erasures, name)) continue;
    result<erasure> read = co_await bucket::read_erasure(core_.env, bucket_->client, cluster, name);
    if (read) {
      erasures.push_back(std::move(*read));
      read_names.push_back(name);
    } else {
      outcome = read.error();
      if (read.error().code != errc::corruption) break;
    }
  }
  CO_TRY(co_await core_.erasures.merge(std::move(erasures)));
  applied_.insert(read_names.begin(), read_names.end());
  co_return outcome;
}

bool old_cluster_reader::has_unadopted_archive() const {
  const ulid old = core_.members.hold().old_cluster;
  if (bucket_ == nullptr || old == ulid()) return false;
  const bucket::contents_ptr known = bucket_->index.current();
  return !known || known->cluster(old) == nullptr;
}

coverage_gaps old_cluster_reader::notes_for(const query& q) const {
  if (q.disks_only || !has_unadopted_archive() || (archive_ && archive_->objects == 0)) return {};
  // Lines that the old cluster received after the restore are not part of this cluster's history.
  const std::uint64_t restored_ms = identity_of(core_.members.self().data).cluster.ms();
  coverage_gap note{gap_kind::unreadable, "the bucket may hold older lines", 0, restored_ms};
  if (archive_) {
    note.from_ms = *archive_->oldest_window * window_ms;
    note.to_ms = std::min(restored_ms, (*archive_->newest_window + 1) * window_ms);
    note.text = "the bucket holds lines between " + gap_time_text(note.from_ms) + " and " +
                gap_time_text(note.to_ms);
  }
  if (q.to.ms() < note.from_ms || note.to_ms <= std::max(q.from.ms(), note.from_ms)) return {};
  const cluster_hold hold = core_.members.hold();
  note.text += std::string(" from the old cluster, and the result includes only those that were ") +
               "in the backup. To search all of them, " + (hold.on ? "end the hold and " : "") +
               "run `oklog bucket adopt " + format(hold.old_cluster) + "`";
  return {note};
}

}  // namespace oklog::node
