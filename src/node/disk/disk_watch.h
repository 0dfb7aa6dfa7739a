// Watches the disks of the data directories: below the reserve nothing more is taken in, until
// there is room again; and why nothing can be written is known to whoever asks. Loop thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/disk/fill_forecast.h"
#include "node/disk/write_watch.h"
#include "oklog/base/metrics.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"

namespace oklog::node {

// Why `path` cannot be written to, and what to do; empty if no problem is known. `failure`: the
// last failed write there that still counts. Pure.
std::string trouble_of(const std::string& path, const result<env::disk_space>& space,
                       const std::optional<error>& failure);

// Writes a small file in that directory, and removes it; the watcher of `fs` sees the outcome. Only
// this tells whether an idle disk is still failing, or out of inodes: some filesystems do not count
// inodes, and always report none free. Blocks.
void try_a_file(env::filesystem& fs, const std::string& path);

// Deletes expendable files from the store's disk.
class space_reclaimer {
 public:
  virtual ~space_reclaimer() = default;
  virtual std::uint64_t reclaimable_bytes() const = 0;
  // Tries to free `bytes`, and returns true if it deleted anything.
  virtual env::awaitable<bool> reclaim(std::uint64_t bytes) = 0;
};

class disk_watch {
 public:
  // `reserve` 0: min(5 % of the disk, 1 GiB).
  disk_watch(env::environment env, std::uint64_t reserve, metrics_registry& registry);
  // The same world with a disk whose failures are noted here: for all that write to the data
  // directories. It lives as long as this does.
  env::environment environment() {
    return {env_.clock, watched_, env_.net, env_.loop, env_.random, env_.log, nullptr, env_.losses};
  }

  struct data_path {
    std::string path;
    env::disk_space space{};
    std::uint64_t reserve = 0;
    bool asked = false;  // the disk has answered once; what it said last stands until it does again
    std::string silent = {};  // why it did not answer this time
    // Why nothing can be written there, and what to do; empty: it can.
    std::string trouble = {};
    // True if a write has failed for lack of bytes, which can happen above a small reserve.
    bool out_of_space = false;

    bool is_full() const { return asked && (out_of_space || space.free_bytes < reserve); }
  };
  struct room {
    std::vector<data_path> paths;
    std::uint64_t least_free = ~0ULL;
    std::string why;  // there is too little
  };

  // `kept_bytes`: what this node has in files there; it is called on the loop.
  void add(std::string path, std::function<std::uint64_t()> kept_bytes = {});
  // Asks `reclaimer` for space whenever the store's disk approaches its reserve, before the disk is
  // reported as full. `reclaimer` must outlive all calls to this object.
  void reclaim_from(space_reclaimer& reclaimer) { reclaimer_ = &reclaimer; }
  // There is too little room on one of them. Not where it cannot be written for another reason:
  // what has been received waits in memory then, and may yet be answered for.
  bool full() const { return !why_.empty(); }
  // The disk of space() alone: what a store takes empties an ingester's.
  bool store_full() const;
  // Not even half of the reserve is left there.
  bool reserve_used() const;
  // What a merge may take of that disk for a while: all beyond the reserve, and some of that, since
  // merging makes room, too.
  std::uint64_t merge_room() const;
  // Sentences for people; empty while there is room, and all can be written.
  std::string why() const;
  // Of the store's disk, or of the ingester's where there is no store.
  env::disk_space space() const;
  // As they were last looked at, in the order in which they were added.
  const std::vector<data_path>& paths() const { return paths_; }
  // When that directory's disk will have its reserve alone, if this node goes on as in the last
  // minutes; nothing where it is not filling it.
  std::optional<duration> full_in(const std::string& path) const;
  // The first one to be full.
  std::optional<duration> full_in() const;
  // Looks again now, and then each second until its task is stopped.
  env::awaitable<void> run();
  env::awaitable<void> look();
  // Runs a job on the pool that should take at most a few seconds.
  env::awaitable<void> run_timed(std::function<void()> job);
  // Returns the longest time that an unfinished timed job has waited, which grows if a disk hangs.
  duration waiting_for() const;
  env::event& changed() { return changed_; }

 private:
  env::awaitable<room> measure();
  void note(const room& found);
  void say_changes(const room& found);

  env::environment env_;
  watched_filesystem watched_;
  std::uint64_t reserve_;
  std::vector<data_path> paths_;
  std::map<std::string, std::function<std::uint64_t()>> kept_;  // by path
  std::map<std::string, fill_forecast> forecasts_;
  space_reclaimer* reclaimer_ = nullptr;
  std::multiset<boot_time> job_starts_;
  std::string why_;
  env::event changed_;
  gauge full_;
  gauge free_bytes_;
  gauge full_in_;
  gauge unwritable_;
};

}  // namespace oklog::node
