#include "features/backup/copier/backup_files.h"

#include <algorithm>

#include "oklog/segment/joined_segment.h"
#include "oklog/segment/names.h"
#include "oklog/segment/rebuild.h"
#include "oklog/store/containment.h"
#include "oklog/store/segment_rewrite.h"

namespace oklog::backup {
namespace {

std::string digest_for_manifest(const set_digest& lines) {
  return std::to_string(lines.count) + "-" + to_hex(lines.sum);
}

void describe_lines(const store_footer& footer, listed_file& file) {
  file.digest = digest_for_manifest(footer.digest);
  if (footer.topics.size() <= gap_topics_max) file.topics = footer.topics;
}

std::string unreplaced_unreadable(const std::string& name) {
  return name +
         " in the backup cannot be read, and its lines could not be copied from the cluster "
         "again. " +
         "The file was kept and may still hold erased lines. Delete it if it cannot be repaired";
}

bool has_expired(const store_footer& footer, const topic_floors& cutoffs) {
  return std::ranges::all_of(footer.topics, [&](const std::string& topic) {
    return footer.partition.window < cutoffs.of(topic);
  });
}

}  // namespace

std::string backup_files::unique() const {
  const auto ms = static_cast<std::uint64_t>(unix_ms(run_.env.clock.now()));
  return format(ulid::make(ms, run_.env.random.next() & ulid::stream_max, run_.env.random.next()));
}

std::string backup_files::temporary_name(const partition& where) const {
  return format(store_name{where, unique(), segment_state::active, 0});
}

std::vector<std::string> backup_files::segment_names() const {
  std::vector<std::string> names;
  for (const auto& [name, file] : dir_.files()) {
    if (parse_store_name(name)) names.push_back(name);
  }
  return names;
}

result<segment_ptr> backup_files::open(const std::string& name) const {
  TRY_LET(store_segment opened, open_store_segment(run_.env.fs, dir_.path(), name));
  return std::make_shared<const store_segment>(std::move(opened));
}

result<std::vector<segment_ptr>> backup_files::segments_of(const partition& where) const {
  const std::string prefix = format(where) + "-";
  std::vector<segment_ptr> segments;
  for (auto at = dir_.files().lower_bound(prefix);
       at != dir_.files().end() && at->first.starts_with(prefix); ++at) {
    TRY_LET(segments.emplace_back(), open(at->first));
  }
  return segments;
}

result<segment_ptr> backup_files::list(segment_ptr segment) {
  if (!segment) return segment;
  TRY_LET(listed_file file, dir_.describe(segment->name));
  describe_lines(segment->footer, file);
  dir_.files()[segment->name] = std::move(file);
  return segment;
}

void backup_files::keep_last_seen(const segment_ptr& made, const listed_file& from) {
  if (made) dir_.files().at(made->name).last_seen = from.last_seen;
}

result<segment_ptr> backup_files::salvage(const std::string& name) {
  auto rebuilt =
      rebuild_store_segment(run_.env.fs, dir_.path(), name, rebuild::readable_blocks,
                            {format(run_.found.nodes.front().id)}, unique(), run_.erased());
  if (!rebuilt && (is_local(rebuilt.error()) || !is_damage(rebuilt.error()))) {
    return rebuilt.error();
  }
  if (!rebuilt || !rebuilt->made.file) return segment_ptr();
  return list(std::make_shared<const store_segment>(std::move(rebuilt->made)));
}

result<> backup_files::verify(const listed_file& file, bool quick) {
  const error mismatch = fail(errc::corruption, "checksum mismatch");
  const bool is_segment = parse_store_name(file.path).has_value();
  if (quick && is_segment && !file.sha256.empty()) {
    TRY_LET(const segment_ptr segment, open(file.path));
    run_.progress.advance(file.bytes);
    return segment->file_bytes == file.bytes ? result<>{} : mismatch;
  }
  const auto advance = [this](std::size_t bytes) { run_.progress.advance(bytes); };
  TRY_LET(const listed_file found, dir_.describe(file.path, advance));
  if (is_segment && file.sha256.empty()) {
    TRY(check_segment(run_.env.fs, dir_.path(), file.path));
  } else if (!matches_listed(file.sha256, found.sha256)) {
    return mismatch;
  }
  dir_.files().at(file.path).sha256 = found.sha256;
  return {};
}

// `why` is the error from reading the file.
result<> backup_files::replace_damaged(const listed_file& file, const error& why) {
  if (!is_damage(why)) return why;
  const auto segment = parse_store_name(file.path);
  if (segment && why.code == errc::io) {
    // The error may be temporary, so the file stays until its lines have been copied again.
    dir_.set_aside(file.path);
    unreadable_.emplace(segment->partition, file);
  } else {
    if (segment) {
      TRY_LET(const segment_ptr rest, salvage(file.path));
      keep_last_seen(rest, file);
      // Every commit that omits the file must have its gap, because the run may be interrupted.
      add_gap(dir_.facts().gaps, *gap_without(file));
      // The backup may no longer have the lines that it copied from a node that is now lost.
      dir_.facts().knows_lost_nodes = false;
    }
    dir_.drop(file.path);
  }
  // The final commit sets this again if the file is replaced.
  if (!segment || why.code == errc::io) dir_.facts().complete = false;
  run_.report.notes.push_back(file.path + " in the backup was damaged or missing" +
                              (why.code == errc::io ? " (" + why.what + ")." : "."));
  return {};
}

void backup_files::note_not_copied(const partition& where) {
  gap lacking = gap_of_partition(where, gap_cause::not_copied);
  lacking.in_cluster = true;
  gap_list& gaps = dir_.facts().gaps;
  // An earlier gap in this partition may be permanent or accepted, so it cannot stand for this one.
  const auto same = [&](const gap& g) { return g.in_cluster && g.source == lacking.source; };
  if (std::ranges::none_of(gaps, same)) gaps.push_back(std::move(lacking));
}

void backup_files::note_copied(const partition& where, const std::vector<segment_ptr>& current) {
  set_digest all;
  for (const segment_ptr& s : current) all.add(s->footer.digest);
  const std::string prefix = format(where);
  // A store that is unavailable may have other lines in this partition.
  const bool has_every_store = run_.found.missing.empty() && run_.complete_to != wall_time{};
  std::erase_if(dir_.facts().gaps, [&](const gap& g) {
    return g.source.starts_with(prefix) &&
           ((g.in_cluster && has_every_store) || g.digest == digest_for_manifest(all));
  });
  std::erase_if(unreadable_, [&](const auto& one) {
    const bool replaced = one.first == where && !one.second.last_seen;
    if (replaced) dir_.drop(one.second.path);
    return replaced;
  });
}

result<> backup_files::check(bool quick) {
  if (checked_) return {};
  const backup_directory::file_map listed = dir_.files();
  TRY_LET(const auto entries, run_.env.fs.list(dir_.path()));
  std::uint64_t total = 0;
  for (const auto& [name, file] : listed) total += file.bytes;
  run_.progress.begin("checking the backup", total);
  for (const auto& [name, file] : listed) {
    const result<> intact = verify(file, quick);
    if (intact) continue;
    TRY(replace_damaged(file, intact.error()));
  }
  for (const env::dir_entry& e : entries) {
    const auto name = parse_store_name(e.name);
    if (!name || name->state != segment_state::flushed || listed.contains(e.name)) continue;
    const auto segment = open(e.name);
    if (!segment || !check_file_hash(**segment)) continue;  // The next commit deletes the file.
    TRY(list(*segment));
  }
  checked_ = true;
  return {};
}

// Returns `segment` without its erased lines, rewriting it if needed, or null if no lines remain.
result<segment_ptr> backup_files::without_erased_lines(const segment_ptr& segment) {
  if (!run_.erased().meets(segment->footer.min, segment->footer.max)) return segment;
  TRY_LET(erased_holding held, find_erased_holding(*segment, run_.erased()));
  if (held.empty()) return segment;
  return write_without(run_.env.fs, {dir_.path(), unique()}, segment, std::move(held));
}

result<> backup_files::erase_from(const listed_file& file) {
  const auto segment = open(file.path);
  if (!segment) return replace_damaged(file, segment.error());
  const auto rest = without_erased_lines(*segment);
  if (!rest) {
    if (rest.error().code == errc::corruption) return replace_damaged(file, rest.error());
    if (rest.error().code != errc::io) return rest.error();
    // Read the file again to find out whether reading or writing has failed.
    const auto read = dir_.describe(file.path);
    return read ? result<>(rest.error()) : replace_damaged(file, read.error());
  }
  if (*rest == *segment) return {};
  TRY(list(*rest));
  keep_last_seen(*rest, file);
  dir_.drop(file.path);
  run_.report.erased_lines +=
      (*segment)->footer.digest.count - (*rest ? (*rest)->footer.digest.count : 0);
  return {};
}

result<> backup_files::erase() {
  if (run_.erased().empty()) return {};
  const std::vector<std::string> names = segment_names();
  std::uint64_t total = 0;
  for (const std::string& name : names) total += dir_.files().at(name).bytes;
  run_.progress.begin("removing erased lines", total);
  for (const std::string& name : names) {
    const listed_file file = dir_.files().at(name);
    run_.progress.advance(file.bytes);
    TRY(erase_from(file));
    TRY(dir_.commit_to_free_space());
  }
  return {};
}

result<segment_ptr> backup_files::admit(const std::string& temporary, const hash128& hash) {
  TRY_LET(const segment_ptr arrived, open(temporary));
  if (arrived->footer.piece_hash() != hash) return fail(errc::corruption, "checksum mismatch");
  TRY(check_file_hash(*arrived));
  TRY_LET(segment_ptr rest, without_erased_lines(arrived));
  if (rest != arrived) return list(std::move(rest));
  const std::string name =
      format(store_name{arrived->footer.partition, unique(), segment_state::flushed, 0});
  TRY(run_.env.fs.rename(dir_.path() + "/" + temporary, dir_.path() + "/" + name));
  TRY_LET(rest, open(name));
  return list(std::move(rest));
}

// A segment is dropped only if `current` has its lines, because other segments may be pruned later.
result<> backup_files::drop_duplicates(const partition& where, std::vector<segment_ptr> current,
                                       std::size_t primary) {
  const auto drop_if_held = [this](const std::vector<segment_ptr>& by, const store_segment& s) {
    const result<bool> held = by.empty() ? result<bool>(false) : hold_all_of(by, s);
    if (held && *held) dir_.drop(s.name);
    return held && *held;
  };
  for (std::size_t i = current.size(); i > primary; --i) {
    std::vector<segment_ptr> others = current;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i - 1));
    if (drop_if_held(others, *current[i - 1])) current = std::move(others);
  }
  TRY_LET(const std::vector<segment_ptr> all, segments_of(where));
  for (const segment_ptr& s : all) {
    std::optional<wall_time>& last_seen = dir_.files().at(s->name).last_seen;
    if (std::ranges::any_of(current, [&s](const segment_ptr& c) { return c->name == s->name; })) {
      last_seen.reset();
    } else if (!drop_if_held(current, *s) && !last_seen) {
      last_seen = dir_.facts().complete_to;
    }
  }
  return dir_.commit_to_free_space();
}

void backup_files::note_absent(const store_footer& footer, listed_file& file, bool expired,
                               bool prune) {
  backup_report& report = run_.report;
  const std::uint64_t hour = footer.partition.window;
  // Erasures also search the bucket, so update `last_seen` for a partition that is in the bucket.
  if (in_bucket_.contains(footer.partition)) file.last_seen = run_.found.begun;
  if (!expired) {
    if (report.missing.empty()) report.lost.insert(hour);
    return;
  }
  (prune ? report.pruned : report.expired).insert(hour);
  for (const auto& [id, e] : run_.erasures.all()) {
    // An erasure of whole topics needs no search, because it erases every line in its time range.
    const bool covers = e->facts.from <= footer.max && footer.min <= e->facts.to;
    if (!prune && covers && !e->closes_topics() && e->facts.confirmed > *file.last_seen) {
      report.unsearched.insert(hour);
    }
  }
}

result<bool> backup_files::prune_now(const cluster_listing& cluster) {
  std::set<std::string> expired;
  for (const std::string& name : segment_names()) {
    const auto segment = open(name);
    if (!segment || !has_expired((*segment)->footer, cluster.cutoffs)) continue;
    const partition& where = (*segment)->footer.partition;
    if (cluster.partitions.contains(where) && !dir_.files().at(name).last_seen) continue;
    dir_.drop(name);
    expired.insert(name);
    run_.report.pruned.insert(where.window);
  }
  if (expired.empty()) return false;
  dir_.facts().complete = false;  // The failed step may have left only a part of its files.
  if (run_.has_staged_erasures) {
    const result<> committed = dir_.commit();
    if (committed) return true;
    if (committed.error().code != errc::no_space) return committed.error();
  }
  TRY(dir_.delete_before_commit(expired));
  return true;
}

// An unreadable segment is no loss if it would be pruned anyway. Its topics are unknown, so it must
// have expired for all of them.
void backup_files::settle_unreadable(const topic_floors& cutoffs, bool prune) {
  const auto expired = [&](const auto& one) { return one.first.window < cutoffs.lowest(); };
  const bool prunes =
      prune && run_.report.missing.empty() && std::ranges::all_of(unreadable_, expired);
  for (const auto& [where, file] : unreadable_) {
    if (prunes) {
      dir_.drop(file.path);
      run_.report.pruned.insert(where.window);
    } else {
      run_.miss(unreplaced_unreadable(file.path));
    }
  }
}

void backup_files::settle_gaps(const topic_floors& cutoffs, bool prune) {
  gap_list& gaps = dir_.facts().gaps;
  // A lost segment may have been put back, salvaged completely or copied again.
  std::set<std::string> held;
  for (const auto& [name, file] : dir_.files()) {
    if (!file.digest.empty()) {
      held.insert(name);
      held.insert(file.digest);
    }
  }
  std::erase_if(
      gaps, [&held](const gap& g) { return held.contains(g.source) || held.contains(g.digest); });
  if (!run_.report.missing.empty()) return;
  for (gap& g : gaps) {
    // The cluster no longer has this partition, so lines that arrive later cannot fill the gap.
    g.in_cluster = false;
    if (prune && g.cause == gap_cause::lost_file && unexpired({g}, cutoffs).empty()) {
      run_.report.pruned.insert(static_cast<std::uint64_t>(unix_ms(g.from)) / window_ms);
    }
  }
  if (prune) gaps = unexpired(std::move(gaps), cutoffs);
}

result<> backup_files::settle(const topic_floors& cutoffs, bool prune) {
  settle_unreadable(cutoffs, prune);
  for (const bucket_object& object : run_.found.bucket) {
    std::uint64_t& lines = in_bucket_[{object.window, object.shard}];
    lines = std::max(lines, object.lines);
  }
  const bool may_prune = prune && run_.report.missing.empty();
  if (prune && !may_prune && run_.report.pruned.empty()) {
    run_.report.notes.emplace_back("Nothing was pruned, because this run was incomplete.");
  }
  std::map<partition, std::uint64_t> in_backup;
  const std::vector<std::string> names = segment_names();
  for (const std::string& name : names) {
    TRY_LET(const segment_ptr segment, open(name));
    const store_footer& footer = segment->footer;
    listed_file& file = dir_.files().at(name);
    describe_lines(footer, file);
    const bool expired = has_expired(footer, cutoffs);
    if (file.last_seen) note_absent(footer, file, expired, may_prune);
    if (file.last_seen && expired && may_prune) {
      dir_.drop(name);
    } else {
      in_backup[footer.partition] += footer.digest.count;
    }
  }
  settle_gaps(cutoffs, prune);
  for (const auto& [where, lines] : in_bucket_) {
    // An object in the bucket still contains its erased lines until it is uploaded again.
    const auto erased = run_.erased().within(ulid::lowest(where.window * window_ms),
                                             ulid::highest((where.window + 1) * window_ms - 1));
    const std::uint64_t held = in_backup[where];
    if (held == 0 || held + erased.size() < lines) run_.report.only_in_bucket.insert(where.window);
  }
  return {};
}

}  // namespace oklog::backup
