// Copies segments into the backup. Replicas of a partition may differ, so each replica is copied
// unless its digest shows that the backup already has its lines. Compaction and erasures do not
// change digests, so they do not cause data to be copied again.
#include <algorithm>

#include "features/backup/copier/backup_files.h"
#include "oklog/api/catalogue_api.h"
#include "oklog/cluster/abilities.h"
#include "oklog/segment/names.h"

namespace oklog::backup {
namespace {

// A store may compact a partition during the copy, in which case the copy is retried.
constexpr unsigned partition_attempts_max = 8;

struct listed_replica {
  const node_report* node;
  catalogue_partition held;
};
using replicas_by_partition = std::map<partition, std::vector<listed_replica>>;

// Tracks the progress of backing up one partition.
struct partition_backup {
  partition where;
  std::vector<segment_ptr> before;        // Segments that predate this run.
  std::map<hash128, segment_ptr> copies;  // By the original's hash. Null if fully erased.
  std::vector<segment_ptr> current;       // Segments with the lines of the `copied` replicas.
  std::size_t primary = 0;                // Number of `current` segments in the first replica.
  std::vector<catalogue_partition> copied;

  bool has(const catalogue_partition& replica) const {
    return std::ranges::any_of(copied, [&](const auto& other) { return other.same_as(replica); });
  }
  void use(const segment_ptr& segment) {
    if (segment && std::ranges::count(current, segment) == 0) current.push_back(segment);
  }
};

class segment_backup {
 public:
  segment_backup(backup_run& run, backup_files& files)
      : run_(run), files_(files), cutoffs_(run.found.cutoffs) {}

  env::awaitable<result<topic_floors>> copy_all();
  env::awaitable<std::optional<cluster_listing>> list_all();

 private:
  env::awaitable<replicas_by_partition> list_replicas(std::string range);
  env::awaitable<result<>> copy_partition(partition where, std::vector<listed_replica> replicas);
  env::awaitable<result<>> copy_replica(partition_backup& p, const listed_replica& replica);
  env::awaitable<result<>> download(partition_backup& p, ulid node, const catalogue_segment& s);
  bool use_if_unchanged(partition_backup& p, const catalogue_partition& replica);

  backup_run& run_;
  backup_files& files_;
  topic_floors cutoffs_;
  bool has_unlisted_store_ = false;
  std::uint64_t partition_end_ = 0;  // The progress bar's position after this partition.
};

env::awaitable<replicas_by_partition> segment_backup::list_replicas(std::string range) {
  replicas_by_partition all;
  const std::string target = "/store/_catalogue" + range;
  for (const node_report& node : run_.found.nodes) {
    if (!node.has_store) continue;
    const auto text = co_await run_.cluster.read(node.id, target);
    auto catalogue = text ? api::parse_catalogue(*text) : text.error();
    if (catalogue && catalogue->store_id != format(node.id)) {
      catalogue = fail(errc::conflict, "a different node is now running at that address");
    }
    if (!catalogue) {
      run_.miss(node, "the list of segments", catalogue.error());
      run_.complete_to = {};
      has_unlisted_store_ = true;
      continue;
    }
    cutoffs_.raise(catalogue->floors());
    for (catalogue_partition& held : catalogue->partitions) {
      auto& replicas = all[held.where];
      replicas.push_back({&node, std::move(held)});
    }
  }
  for (auto& [where, replicas] : all) {
    std::ranges::stable_sort(replicas, [](const listed_replica& a, const listed_replica& b) {
      if (a.held.damaged != b.held.damaged) return b.held.damaged;
      return a.held.digest.count > b.held.digest.count;
    });
  }
  co_return all;
}

// Reuses the backup's segments if their digest matches `replica`. The backup may also hold segments
// that the cluster no longer had in the last run, so the comparison is tried without and with
// those.
bool segment_backup::use_if_unchanged(partition_backup& p, const catalogue_partition& replica) {
  for (const bool with_absent : {false, true}) {
    catalogue_partition ours;
    ours.labels.emplace();
    std::vector<segment_ptr> counted;
    for (const segment_ptr& s : p.before) {
      if (!with_absent && run_.dir.files().at(s->name).last_seen) continue;
      ours.digest.add(s->footer.digest);
      ours.labels->add(s->footer.streams.labels);
      counted.push_back(s);
    }
    if (!ours.same_as(replica)) continue;
    for (const segment_ptr& s : counted) p.use(s);
    return true;
  }
  return false;
}

env::awaitable<result<>> segment_backup::download(partition_backup& p, ulid node,
                                                  const catalogue_segment& s) {
  const std::string temporary = files_.temporary_name(p.where);
  const std::string path = run_.dir.path() + "/" + temporary;
  auto created = run_.env.fs.create(path);
  if (!created && is_local(created.error())) co_return created.error();
  if (!created) co_return fail(errc::io, created.error().what);
  env::file& file = **created;
  const cluster_reader::sink write = [&](std::uint64_t offset, std::string_view bytes) {
    run_.report.copied_bytes += bytes.size();
    run_.progress.advance(std::min(bytes.size(), partition_end_ - run_.progress.done));
    const result<> rewound = offset == 0 ? file.truncate(0) : result<>{};
    return rewound ? file.append(bytes) : rewound;
  };
  const std::string target =
      "/store/_piece?name=" + s.name + "&reads=" + std::to_string(cluster::all_formats);
  result<> done = co_await run_.cluster.stream(node, target, "", write);
  const auto admit = [&]() -> result<> {
    TRY(file.sync());
    const auto segment = files_.admit(temporary, s.hash);
    if (segment) {
      p.copies[s.hash] = *segment;
      ++run_.report.copied_segments;
      return {};
    }
    if (is_local(segment.error())) return segment.error();
    TRY_LET(const segment_ptr readable, files_.salvage(temporary));
    p.use(readable);
    return fail(errc::corruption, s.name + " is damaged: " + segment.error().what);
  };
  if (done) done = co_await env::offload(run_.env.loop, admit);
  (void)run_.env.fs.remove(path);  // If this fails, the next commit deletes the file.
  co_return done;
}

// Copies as many of the replica's segments as possible, and returns the last error.
env::awaitable<result<>> segment_backup::copy_replica(partition_backup& p,
                                                      const listed_replica& replica) {
  result<> outcome;
  if (use_if_unchanged(p, replica.held)) co_return outcome;
  for (const catalogue_segment& s : replica.held.segments) {
    result<> done;
    if (!p.copies.contains(s.hash)) done = co_await download(p, replica.node->id, s);
    if (done) p.use(p.copies.at(s.hash));
    if (!done) outcome = done;
    if (!done && (is_local(done.error()) || done.error().code == errc::not_found)) break;
  }
  co_return outcome;
}

env::awaitable<result<>> segment_backup::copy_partition(partition where,
                                                        std::vector<listed_replica> replicas) {
  partition_backup p;
  p.where = where;
  CO_TRY_LET(p.before, files_.segments_of(where));
  for (const segment_ptr& s : p.before) p.copies[s->footer.piece_hash()] = s;
  std::vector<std::pair<const listed_replica*, error>> failed;
  for (unsigned attempt = 1;; ++attempt) {
    for (const listed_replica& replica : replicas) {
      if (p.has(replica.held)) continue;
      const result<> done = co_await copy_replica(p, replica);
      if (!done && is_local(done.error())) co_return done;
      if (!done) failed.emplace_back(&replica, done.error());
      if (done && p.copied.empty() && failed.empty()) p.primary = p.current.size();
      if (done) p.copied.push_back(replica.held);
    }
    std::erase_if(failed, [&p](const auto& one) { return p.has(one.first->held); });
    const auto is_stale = [](const auto& one) { return one.second.code == errc::not_found; };
    if (attempt == partition_attempts_max || std::ranges::none_of(failed, is_stale)) break;
    const std::string hour = std::to_string(where.window);
    const std::string range = ("?from=" + hour).append("&to=").append(hour);
    replicas_by_partition again = co_await list_replicas(range);
    // If the partition disappeared before it expired, it may have moved to a new store.
    if (!again.contains(where) && !cutoffs_.passed(where.window, replicas.front().held.topics))
      break;
    failed.clear();
    p.current.clear();
    p.copied.clear();
    p.primary = 0;
    replicas = std::move(again[where]);
  }
  for (const auto& [replica, why] : failed) {
    run_.miss(*replica->node, "the partition " + format(where), why);
    const wall_time begin = from_unix_ms(static_cast<std::int64_t>(where.window * window_ms));
    run_.complete_to = std::min(run_.complete_to, begin);
  }
  if (!failed.empty()) files_.note_not_copied(where);
  if (failed.empty() && !p.copied.empty()) files_.note_copied(where, p.current);
  const auto tidy = [&] { return files_.drop_duplicates(where, p.current, p.primary); };
  co_return co_await env::offload(run_.env.loop, tidy);
}

env::awaitable<result<topic_floors>> segment_backup::copy_all() {
  replicas_by_partition all = co_await list_replicas("");
  std::uint64_t total = 0;
  for (const auto& [where, replicas] : all) total += replicas.front().held.bytes;
  for (const auto& [name, file] : run_.dir.files()) {
    if (const auto segment = parse_store_name(name)) all.try_emplace(segment->partition);
  }
  run_.progress.begin("copying lines", total);
  for (auto& [where, replicas] : all) {
    partition_end_ += replicas.empty() ? 0 : replicas.front().held.bytes;
    CO_TRY(co_await copy_partition(where, std::move(replicas)));
    run_.progress.advance(partition_end_ - run_.progress.done);
  }
  co_return cutoffs_;
}

env::awaitable<std::optional<cluster_listing>> segment_backup::list_all() {
  const replicas_by_partition all = co_await list_replicas("");
  if (has_unlisted_store_) co_return std::nullopt;
  cluster_listing listing{cutoffs_, {}};
  for (const auto& [where, replicas] : all) listing.partitions.insert(where);
  co_return listing;
}

}  // namespace

env::awaitable<std::optional<cluster_listing>> list_cluster(backup_run& run, backup_files& files) {
  segment_backup lister(run, files);
  co_return co_await lister.list_all();
}

env::awaitable<result<topic_floors>> back_up_segments(backup_run& run, backup_files& files) {
  segment_backup copier(run, files);
  co_return co_await copier.copy_all();
}

}  // namespace oklog::backup
