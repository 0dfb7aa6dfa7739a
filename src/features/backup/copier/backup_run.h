// Defines the state that is shared by the steps of `oklog backup`. Only one step runs at a time,
// either on the event loop or on the thread pool.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "features/backup/backup_api.h"
#include "features/backup/backup_directory.h"
#include "oklog/erasure/erasure_set.h"

namespace oklog::backup {

using hour_set = std::set<std::uint64_t>;  // Hours since the Unix epoch.

struct backup_report {
  std::uint64_t copied_bytes = 0;
  std::uint64_t copied_segments = 0;
  std::uint64_t erased_lines = 0;
  hour_set only_in_bucket;
  hour_set expired;     // Expired on the cluster's disks, but still kept in the backup.
  hour_set unsearched;  // Expired from the cluster, so a later erasure could not search them.
  hour_set lost;        // The backup has unexpired lines for these hours that the cluster lacks.
  hour_set pruned;
  std::vector<std::string> missing;  // The run was complete if this list is empty.
  std::vector<std::string> notes;
};

// Counts the bytes that the current step has processed.
struct backup_progress {
  void begin(const char* name, std::uint64_t total_bytes) {
    step = name;
    total = total_bytes;
    done = 0;
    if (on_change) on_change(*this, true);
  }
  void advance(std::uint64_t bytes) {
    done += bytes;
    if (on_change) on_change(*this, false);
  }

  std::function<void(const backup_progress&, bool is_new_step)> on_change = nullptr;
  const char* step = "";
  std::uint64_t total = 0;
  std::uint64_t done = 0;
};

struct backup_run {
  env::environment env;
  backup_directory dir;
  cluster_reader cluster;
  backup_progress progress = {};
  survey found = {};
  wall_time complete_to = {};  // The backup has all lines up to this time.
  erasure_set erasures = {};
  // The manifest must not be replaced before this is true, because it might omit an erasure.
  bool has_staged_erasures = false;
  gap_list restored_gaps = {};  // Set if the cluster was restored from a backup with gaps.
  backup_report report = {};

  const erased_records& erased() const { return *erasures.in_force()->listed; }
  // Records that some data was unavailable, which makes the backup incomplete.
  void miss(const std::string& sentence);
  void miss(const node_report& node, const std::string& what, const error& why);
};

// These are the flags of `oklog backup` that affect a run.
struct update_options {
  std::string store = "localhost:7650";  // A run uses this address only in messages.
  bool prune = false;
  bool accept_loss = false;
  bool quick = false;
};

// Runs all steps. A run that succeeds may still be incomplete, which `run.dir.facts()` then shows.
env::awaitable<result<>> update_backup(backup_run& run, const update_options& o);

// These functions copy all data other than segments. They fail only if writing the backup fails.
env::awaitable<result<>> back_up_erasures(backup_run& run);
env::awaitable<result<>> back_up_configuration(backup_run& run);

}  // namespace oklog::backup
