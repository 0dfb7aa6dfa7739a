#include "features/backup/copier/backup_run.h"

#include <algorithm>

#include "features/backup/copier/backup_files.h"
#include "oklog/cluster/abilities.h"

namespace oklog::backup {
namespace {

constexpr std::size_t backup_missing_max = 100;
// An ingest backlog below this age is normal, so it does not make the backup incomplete.
constexpr duration backup_backlog_max = std::chrono::minutes(5);

// Returns true if every node that the backup was taken from is now part of this cluster. The backup
// then belongs to this cluster, even if the cluster ID has changed.
bool has_all_nodes_of(const manifest& facts, const survey& found) {
  const auto is_here = [&found](const ulid& id) {
    return std::ranges::count(found.nodes, id, &node_report::id) > 0;
  };
  return !facts.nodes.empty() && std::ranges::all_of(facts.nodes, is_here);
}

// Returns true if the backup belongs to this cluster. A single node generates its cluster ID only
// after several minutes, so node IDs are compared until then.
bool is_backup_of(const manifest& facts, const survey& found) {
  if (facts.cluster != ulid{} && found.cluster != ulid{}) {
    if (facts.cluster == found.cluster || has_all_nodes_of(facts, found)) return true;
    // Without a checksum, the ID in the manifest may be damaged.
    if (facts.has_checksum || facts.nodes.empty()) return false;
  }
  for (const node_report& node : found.nodes) {
    for (const ulid& id : facts.nodes) {
      if (matches_listed(format(id), format(node.id))) return true;
    }
  }
  return facts.nodes.empty();
}

// Records a gap if lines have expired in the cluster that no complete run has copied.
void note_expired_lines(manifest& facts, const survey& found, bool rebuilt) {
  const wall_time cutoff = start_of_hour(found.cutoffs.others());
  const std::optional<wall_time> before = facts.cutoff;
  facts.cutoff = std::max(cutoff, before.value_or(cutoff));
  if (rebuilt && !before) {
    // Files that only the backup had may have been lost together with the manifest.
    return add_gap(facts.gaps, {wall_time{}, cutoff, gap_cause::lost_manifest});
  }
  // Lines that expired before the first run are no gap, and neither are those in the bucket.
  const bool has_start = facts.taken != wall_time{} && (before || facts.complete_to != wall_time{});
  if (!has_start || !found.bucket.empty()) return;
  const wall_time from = std::max(facts.complete_to, before.value_or(wall_time{}));
  add_gap(facts.gaps, {from, cutoff, gap_cause::expired});
}

// Adds the gaps of the cluster itself. Call this before `complete_to` is advanced.
void inherit_gaps(backup_run& run, const topic_floors& cutoffs) {
  manifest& facts = run.dir.facts();
  gap_list gaps = run.restored_gaps;
  for (gap lost : run.found.lost_nodes.value_or(gap_list())) {
    // The backup has the lines that it copied before the node was lost.
    if (facts.knows_lost_nodes) lost.from = std::max(lost.from, facts.complete_to);
    gaps.push_back(std::move(lost));
  }
  for (gap& g : unexpired(std::move(gaps), cutoffs)) add_gap(facts.gaps, std::move(g));
  facts.knows_lost_nodes = run.found.lost_nodes.has_value();
}

void accept_gaps(backup_run& run) {
  gap_list& gaps = run.dir.facts().gaps;
  if (!has_unaccepted(gaps)) {
    run.report.notes.emplace_back("-accept-loss had no effect, because there were no new gaps.");
  }
  for (gap& g : gaps) g.accepted = true;
}

result<> accept_survey(backup_run& run, survey found) {
  manifest& facts = run.dir.facts();
  if (!is_backup_of(facts, found)) {
    if (run.dir.opened().rebuilt && facts.cluster == ulid{}) {
      return fail(errc::invalid, run.dir.path() + " has lost its backup.json, and its lines come " +
                                     "from none of this cluster's nodes. Check -store, or choose " +
                                     "a new directory");
    }
    return fail(errc::invalid,
                run.dir.path() + " is a backup of another cluster. Check -store, or choose a new " +
                    "directory. If that cluster's nodes have joined this cluster, the backup can " +
                    "be continued while all of them are running");
  }
  // An ID that differs by only one character was damaged in the manifest.
  if (facts.cluster != ulid{} && found.cluster != ulid{} &&
      !matches_listed(format(facts.cluster), format(found.cluster))) {
    run.report.notes.push_back("The nodes of this backup have changed their cluster ID from " +
                               format(facts.cluster) + " to " + format(found.cluster) +
                               ". The backup now covers that whole cluster.");
  }
  if (found.cluster != ulid{}) facts.cluster = found.cluster;
  for (const node_report& node : found.nodes) {
    if (!cluster::keeps_up(cluster::all_formats, node.formats)) {
      return fail(errc::invalid,
                  "the cluster uses a newer data format than this program supports. Upgrade oklog "
                  "on this machine");
    }
    facts.in_use |= node.formats & ~cluster::hold_format;
    if (std::ranges::count(facts.nodes, node.id) == 0) facts.nodes.push_back(node.id);
    if (!node.queued_since) continue;
    const std::string queued = "lines that node " + node.name + " has received since " +
                               format_rfc3339(*node.queued_since) + " are still in its queue";
    if (found.begun - *node.queued_since > backup_backlog_max) {
      run.miss(queued + ". Run `oklog status` to find out why");
    } else {
      run.report.notes.push_back("Some " + queued + ", so the next run will copy them.");
    }
  }
  for (const std::string& why : found.missing) run.miss(why);
  note_expired_lines(facts, found, run.dir.opened().rebuilt);
  run.found = std::move(found);
  return {};
}

// Brings the backup up to date. After a failure, it can be called again to continue.
env::awaitable<result<>> copy_cluster(backup_run& run, backup_files& files,
                                      const update_options& o) {
  const auto check = [&] { return files.check(o.quick); };
  CO_TRY(co_await env::offload(run.env.loop, check));
  // Remove erased lines from the backup first, so that they are gone even if copying fails.
  const auto erase = [&] {
    const result<> erased = files.erase();
    return erased ? run.dir.commit() : erased;
  };
  CO_TRY(co_await back_up_erasures(run));
  if (!run.report.pruned.empty()) {
    CO_TRY(run.dir.commit());  // The manifest on disk may still list the pruned files.
  }
  CO_TRY(co_await env::offload(run.env.loop, erase));
  CO_TRY_LET(const topic_floors cutoffs, co_await back_up_segments(run, files));

  // Survey the cluster again, because rules and erasures may have changed during a long copy.
  auto second = co_await run.cluster.ask_survey(false);
  if (second) {
    CO_TRY(accept_survey(run, std::move(*second)));
  } else {
    run.miss("cannot reach " + o.store + " any longer: " + second.error().what);
  }
  const set_digest erased_before = run.erased().digest();
  CO_TRY(co_await back_up_erasures(run));
  if (run.erased().digest() != erased_before) {
    CO_TRY(co_await env::offload(run.env.loop, erase));
  }
  CO_TRY(co_await back_up_configuration(run));
  const auto finish = [&]() -> result<> {
    TRY(files.settle(cutoffs, o.prune));
    inherit_gaps(run, cutoffs);
    if (o.accept_loss) accept_gaps(run);
    if (run.found.bucket_has_gaps) {
      run.report.notes.emplace_back(
          "The bucket could not be listed completely, so it may contain more lines that were not "
          "copied. Run `oklog bucket` for details.");
    }
    manifest& facts = run.dir.facts();
    facts.taken = run.env.clock.now();
    facts.complete = run.report.missing.empty();
    facts.erasures_applied = true;
    facts.complete_to = std::max(facts.complete_to, run.complete_to);
    return run.dir.commit();
  };
  co_return co_await env::offload(run.env.loop, finish);
}

// Prunes a backup whose disk is full. Fails with `full` and an explanation if nothing can be
// pruned.
env::awaitable<result<>> prune_full_disk(backup_run& run, backup_files& files, error full) {
  auto found = co_await run.cluster.ask_survey(false);
  std::optional<cluster_listing> listing;
  if (found && found->missing.empty()) {
    CO_TRY(accept_survey(run, std::move(*found)));
    listing = co_await list_cluster(run, files);
  }
  if (!listing) {
    co_return fail(full.code, full.what +
                                  ". Nothing was pruned, because some of the cluster's data could "
                                  "not be listed. Run `oklog status` to find out why");
  }
  const auto prune = [&] { return files.prune_now(*listing); };
  CO_TRY_LET(const bool pruned, co_await env::offload(run.env.loop, prune));
  if (pruned) co_return result<>{};
  co_return fail(full.code, full.what + ". The backup has no expired lines to prune");
}

}  // namespace

void backup_run::miss(const std::string& sentence) {
  std::vector<std::string>& all = report.missing;
  if (all.size() > backup_missing_max || std::ranges::count(all, sentence) > 0) return;
  all.push_back(all.size() < backup_missing_max ? sentence : "further problems are not listed");
}

void backup_run::miss(const node_report& node, const std::string& what, const error& why) {
  miss("cannot read " + what + " from node " + node.name + ": " + why.what);
}

env::awaitable<result<>> update_backup(backup_run& run, const update_options& o) {
  auto first = co_await run.cluster.ask_survey(true);
  if (!first) co_return with_context("cannot back up " + o.store, first.error());
  const bool is_new = run.dir.facts().nodes.empty() && run.dir.files().empty();
  run.complete_to = first->complete_to;
  CO_TRY(accept_survey(run, std::move(*first)));
  run.dir.facts().erasures_applied = false;
  if (is_new) {
    CO_TRY(run.dir.commit());  // Commit now so that an interrupted backup can be resumed.
  }
  const std::string& damage = run.dir.opened().damage;
  if (!damage.empty()) run.report.notes.push_back(damage + ".");
  backup_files files(run);
  result<> done = co_await copy_cluster(run, files, o);
  if (done || done.error().code != errc::no_space) co_return done;
  if (!o.prune) {
    co_return fail(errc::no_space,
                   done.error().what + ". To delete expired lines from the backup, add -prune");
  }
  CO_TRY(co_await prune_full_disk(run, files, done.error()));
  done = co_await copy_cluster(run, files, o);
  if (done) co_return done;
  co_return with_context("the expired lines were pruned, but the backup failed", done.error());
}

}  // namespace oklog::backup
