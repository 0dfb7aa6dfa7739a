// Implements the backup steps that use only local files. These functions block, and they fail only
// if the backup's disk fails.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "features/backup/copier/backup_run.h"
#include "oklog/store/compact.h"

namespace oklog::backup {

struct cluster_listing {
  topic_floors cutoffs;
  std::set<partition> partitions;  // The partitions that are on any store's disk.
};

class backup_files {
 public:
  explicit backup_files(backup_run& run) : run_(run), dir_(run.dir) {}

  // Removes damaged or missing files from the manifest so that they are copied again, and adds the
  // segments that an interrupted run left behind. With `quick`, segments are not read in full.
  // Further calls do nothing once this has succeeded.
  result<> check(bool quick);
  // Rewrites segments to remove any erased lines from them.
  result<> erase();
  // Reports lines that exist only in the backup or only in the bucket. With `prune`, a complete run
  // also deletes the lines and gaps that have expired according to the retention `cutoffs`.
  result<> settle(const topic_floors& cutoffs, bool prune);
  // Deletes the expired lines that the cluster no longer has, without waiting for the end of the
  // run. This works on a full disk. Returns false if there are no such lines.
  result<bool> prune_now(const cluster_listing& cluster);

  std::string temporary_name(const partition& where) const;
  // Verifies a downloaded temporary segment, removes its erased lines and adds it to the manifest.
  // Returns null if no lines are left. Fails with errc::corruption if the file does not match
  // `hash`.
  result<segment_ptr> admit(const std::string& temporary, const hash128& hash);
  // Copies the readable blocks of a damaged segment into a new one. Returns null if there are none.
  result<segment_ptr> salvage(const std::string& name);

  result<std::vector<segment_ptr>> segments_of(const partition& where) const;
  // Drops segments whose lines are all duplicates. `current` must hold all of the cluster's lines
  // in the partition. Its first `primary` segments form one replica and are always kept.
  result<> drop_duplicates(const partition& where, std::vector<segment_ptr> current,
                           std::size_t primary);
  // Records that `current` has all of the cluster's lines in the partition, which may fill gaps.
  void note_copied(const partition& where, const std::vector<segment_ptr>& current);
  void note_not_copied(const partition& where);

 private:
  std::string unique() const;
  std::vector<std::string> segment_names() const;
  result<segment_ptr> open(const std::string& name) const;
  result<segment_ptr> list(segment_ptr segment);
  result<> verify(const listed_file& file, bool quick);
  result<> replace_damaged(const listed_file& file, const error& why);
  void settle_unreadable(const topic_floors& cutoffs, bool prune);
  void settle_gaps(const topic_floors& cutoffs, bool prune);
  result<> erase_from(const listed_file& file);
  result<segment_ptr> without_erased_lines(const segment_ptr& segment);
  void keep_last_seen(const segment_ptr& made, const listed_file& from);
  void note_absent(const store_footer& footer, listed_file& file, bool expired, bool prune);

  backup_run& run_;
  backup_directory& dir_;
  // The unreadable segments whose lines have not been copied again.
  std::multimap<partition, listed_file> unreadable_;
  std::map<partition, std::uint64_t> in_bucket_;  // Line count per partition.
  bool checked_ = false;
};

// Copies the segments of every partition that has changed. Returns the retention cutoffs.
env::awaitable<result<topic_floors>> back_up_segments(backup_run& run, backup_files& files);
// Returns nullopt if any store's partitions could not be listed.
env::awaitable<std::optional<cluster_listing>> list_cluster(backup_run& run, backup_files& files);

}  // namespace oklog::backup
