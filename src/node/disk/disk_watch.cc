#include "node/disk/disk_watch.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include "oklog/base/error_cause.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration measure_every = std::chrono::seconds(1);
constexpr std::uint64_t reserve_most = 1ULL << 30;
constexpr std::uint64_t reserve_parts = 20;  // 5 %
// By default, the ingester allocates this much for each segment, which may exceed a small reserve.
constexpr std::uint64_t reclaimed_after_failure = 16ULL << 20;

// Returns the remedy for a write that failed with this errno.
std::string advice_for(int system_error, bool no_inodes) {
  const std::array<std::pair<int, const char*>, 7> known{{
      {EROFS,
       "remount the disk as writable. If Linux made it read-only after an error (see dmesg), "
       "repair it first"},
      {EFBIG,
       "raise the file size limit with `prlimit --fsize=unlimited --pid PID` for the running node, "
       "and with `ulimit -f unlimited` or LimitFSIZE=infinity for future starts"},
      {EDQUOT,
       "raise the disk quota of the user that runs oklog, or delete files that this user does not "
       "need"},
      {ENOENT,
       "the directory no longer exists. Stop the node, restore the directory, and start the node "
       "again"},
      {EACCES, "give the user that runs oklog permission to write to the directory"},
      {EPERM, "give the user that runs oklog permission to write to the directory"},
      {EMFILE, "raise the limit on open files (`ulimit -n`, or LimitNOFILE=)"},
  }};
  for (const auto& [number, advice] : known) {
    if (system_error == number) return advice;
  }
  if (no_inodes) {
    return "the disk has no inodes left (see `df -i`). Delete unneeded files from it";
  }
  if (system_error == ENOSPC) return "free up disk space";
  return "the disk may be failing. Check dmesg, and repair the disk without stopping the node, "
         "because some lines may exist only in the node's memory";
}

// Returns false for a lack of inodes and for a quota, which have their own remedies.
bool lacks_bytes(const env::disk_space& space, const error& failure) {
  return failure.code == errc::no_space && !space.read_only && space.free_files != 0 &&
         system_error_of(failure) != EDQUOT;
}

// If so, earlier failures are over, and need not be retried to find that out.
bool got_better(const env::disk_space& before, const env::disk_space& now) {
  return (before.read_only && !now.read_only) || (before.free_files == 0 && now.free_files != 0);
}

// A disk that cannot be asked says so where it is written to.
disk_watch::room measure_room(watched_filesystem& fs, std::vector<disk_watch::data_path> paths,
                              std::uint64_t wanted) {
  disk_watch::room found;
  for (disk_watch::data_path& p : paths) {
    const auto space = fs.space(p.path);
    p.silent = space ? "" : space.error().what;
    if (space && p.asked && got_better(p.space, *space)) fs.forget_failures(p.path);
    p.asked = p.asked || space;
    // Where nobody writes any more, nobody would notice whether it is still so.
    const bool in_doubt = fs.failures().last(p.path) || (space && space->free_files == 0);
    if (in_doubt) try_a_file(fs, p.path);
    const std::optional<error> failure = fs.failures().last(p.path);
    p.trouble = trouble_of(p.path, space, failure);
    p.out_of_space = space && failure && lacks_bytes(*space, *failure);
    if (!p.asked) continue;
    if (space) p.space = *space;
    const env::disk_space& last = p.space;
    p.reserve = wanted != 0 ? wanted : std::min(last.total_bytes / reserve_parts, reserve_most);
    found.least_free = std::min(found.least_free, last.free_bytes);
    if (last.free_bytes >= p.reserve) continue;
    found.why = "the disk of " + p.path + " is nearly full: " + std::to_string(last.free_bytes) +
                " bytes are free, but " + std::to_string(p.reserve) + " must be kept in reserve";
    // That writes find no room there is no news.
    if (failure && failure->code == errc::no_space) p.trouble = trouble_of(p.path, space, {});
  }
  found.paths = std::move(paths);
  return found;
}

// Returns the directories on the store's disk in which a write has just failed for lack of space.
std::vector<std::string> out_of_space(watched_filesystem& fs, const disk_watch::room& found) {
  std::vector<std::string> paths;
  for (const disk_watch::data_path& p : found.paths) {
    const std::optional<error> failure = fs.failures().last(p.path);
    const bool same_disk = p.space.device == found.paths.back().space.device;
    if (same_disk && failure && failure->code == errc::no_space) paths.push_back(p.path);
  }
  return paths;
}

// Returns how many bytes to free on this disk. The goal is above the reserve, so that the lines
// that arrive before the next measurement do not fill the disk.
std::uint64_t bytes_to_reclaim(const disk_watch::data_path& p, bool write_failed) {
  if (!p.asked || !p.silent.empty() || p.space.read_only) return 0;
  const std::uint64_t goal = p.reserve + std::min(p.reserve, reserve_most);
  const std::uint64_t missing = goal - std::min(goal, p.space.free_bytes);
  return write_failed ? std::max(missing, reclaimed_after_failure) : missing;
}

}  // namespace

std::string trouble_of(const std::string& path, const result<env::disk_space>& space,
                       const std::optional<error>& failure) {
  const std::string cannot = "cannot write to " + path + ": ";
  if (space && space->read_only) {
    return cannot + "its disk is mounted read-only; " + advice_for(EROFS, false);
  }
  if (!space && space.error().code == errc::not_found) {
    return cannot + space.error().what + "; " + advice_for(ENOENT, false);
  }
  if (!failure) return "";
  const bool no_inodes = space && space->free_files == 0 && failure->code == errc::no_space;
  return cannot + failure->what + "; " + advice_for(system_error_of(*failure), no_inodes);
}

void try_a_file(env::filesystem& fs, const std::string& path) {
  // Data directories tolerate this name, in case the node dies before it removes the file.
  const std::string name = path + "/starts.tmp";
  const auto made = fs.create(name);
  if (made && (*made)->append("1\n")) (void)(*made)->sync();
  const bool there = made || made.error().code == errc::conflict;
  if (there) (void)fs.remove(name);
}

disk_watch::disk_watch(env::environment env, std::uint64_t reserve, metrics_registry& registry)
    : env_(env),
      watched_(env.fs, env.clock),
      reserve_(reserve),
      changed_(env.loop),
      full_(registry.make_gauge(
          "oklog_disk_full",
          "1 while the node does not accept lines because a disk is nearly full.")),
      free_bytes_(registry.make_gauge(
          "oklog_disk_free_bytes",
          "Free bytes on the disk of the data directory that has the least free space.")),
      full_in_(registry.make_gauge("oklog_disk_full_in_seconds",
                                   "Estimated seconds until a disk is full at the recent rate of "
                                   "growth, or -1 if no disk is filling up.")),
      unwritable_(registry.make_gauge("oklog_disk_unwritable",
                                      "1 while a data directory cannot be written to.")) {
  full_in_.set(-1);
}

void disk_watch::add(std::string path, std::function<std::uint64_t()> kept_bytes) {
  if (kept_bytes) kept_[path] = std::move(kept_bytes);
  paths_.push_back({std::move(path)});
}

env::awaitable<void> disk_watch::look() {
  room found = co_await measure();
  const std::vector<std::string> failing = out_of_space(watched_, found);
  const std::uint64_t wanted =
      reclaimer_ != nullptr ? bytes_to_reclaim(found.paths.back(), !failing.empty()) : 0;
  if (wanted > 0) {
    const bool freed = co_await reclaimer_->reclaim(wanted);
    if (freed) {
      for (const std::string& path : failing) watched_.forget_failures(path);
      found = co_await measure();
    }
  }
  note(found);
}

env::awaitable<disk_watch::room> disk_watch::measure() {
  // Named, and free of loops: the pool sees values, and g++ 12 sees a plain await.
  const std::vector<data_path> paths = paths_;
  watched_filesystem& fs = watched_;
  const std::uint64_t reserve = reserve_;
  room found;
  const std::function<void()> work = [&] { found = measure_room(fs, paths, reserve); };
  co_await run_timed(work);
  co_return found;
}

env::awaitable<void> disk_watch::run_timed(std::function<void()> job) {
  const auto start = job_starts_.insert(env_.clock.boot());
  co_await env::offload(env_.loop, job);
  job_starts_.erase(start);
}

duration disk_watch::waiting_for() const {
  return job_starts_.empty() ? duration::zero() : env_.clock.boot() - *job_starts_.begin();
}

void disk_watch::note(const room& found) {
  free_bytes_.set(static_cast<double>(found.least_free));
  say_changes(found);
  why_ = found.why;
  paths_ = found.paths;
  for (const auto& [path, kept_bytes] : kept_) {
    forecasts_[path].note(env_.clock.boot(), kept_bytes());
  }
  const auto soonest = full_in();
  full_in_.set(soonest ? std::chrono::duration<double>(*soonest).count() : -1);
  full_.set(why_.empty() ? 0 : 1);
  const auto is_well = [](const data_path& p) { return p.trouble.empty(); };
  unwritable_.set(std::all_of(paths_.begin(), paths_.end(), is_well) ? 0 : 1);
  changed_.notify();
}

void disk_watch::say_changes(const room& found) {
  if (found.why.empty() != why_.empty()) {
    if (found.why.empty()) {
      env_.log.info("disk space is available again, so the node is accepting lines");
    } else {
      env_.log.error("the node has stopped accepting lines", {{"reason", found.why}});
    }
  }
  for (std::size_t i = 0; i < std::min(paths_.size(), found.paths.size()); ++i) {
    const data_path& before = paths_[i];
    const data_path& now = found.paths[i];
    if (!now.silent.empty() && before.silent.empty()) {
      env_.log.error("cannot determine the free space on a disk", {{"err", now.silent}});
    }
    if (now.trouble.empty() == before.trouble.empty()) continue;
    if (now.trouble.empty()) {
      env_.log.info("a data directory is writable again", {{"path", now.path}});
    } else {
      env_.log.error("a data directory is not writable",
                     {{"path", now.path}, {"reason", now.trouble}});
    }
  }
}

std::string disk_watch::why() const {
  std::string all = why_;
  for (const data_path& p : paths_) {
    // Two directories on one disk are two sentences: the paths differ, and so may the errors.
    if (!p.trouble.empty()) all += (all.empty() ? "" : "; ") + p.trouble;
  }
  return all;
}

bool disk_watch::store_full() const {
  return !paths_.empty() && paths_.back().asked &&
         paths_.back().space.free_bytes < paths_.back().reserve;
}

bool disk_watch::reserve_used() const {
  return store_full() && paths_.back().space.free_bytes < paths_.back().reserve / 2;
}

std::uint64_t disk_watch::merge_room() const {
  if (paths_.empty() || !paths_.back().asked) return ~0ULL;
  const std::uint64_t free = paths_.back().space.free_bytes;
  return std::max(free - std::min(free, paths_.back().reserve), free / 4);
}

env::disk_space disk_watch::space() const {
  return paths_.empty() ? env::disk_space{} : paths_.back().space;
}

std::optional<duration> disk_watch::full_in(const std::string& path) const {
  const auto of = [&path](const data_path& p) { return p.path == path; };
  const auto known = std::find_if(paths_.begin(), paths_.end(), of);
  if (known == paths_.end() || !known->asked) return std::nullopt;
  // All that this node writes to the same disk.
  std::optional<double> rate;
  for (const data_path& p : paths_) {
    const auto at = forecasts_.find(p.path);
    if (at == forecasts_.end() || p.space.device != known->space.device) continue;
    if (const auto one = at->second.rate()) rate = rate.value_or(0) + *one;
  }
  std::uint64_t free = known->space.free_bytes;
  if (reclaimer_ != nullptr && known->space.device == space().device) {
    free += reclaimer_->reclaimable_bytes();
  }
  const std::uint64_t room = free - std::min(free, known->reserve);
  if (room > 0 && !rate) return std::nullopt;
  return lasts_for(room, rate.value_or(0));
}

std::optional<duration> disk_watch::full_in() const {
  std::optional<duration> soonest;
  for (const data_path& p : paths_) {
    const auto one = full_in(p.path);
    if (one && (!soonest || *one < *soonest)) soonest = one;
  }
  return soonest;
}

env::awaitable<void> disk_watch::run() {
  return env::every(env_.loop, measure_every, [this] { return look(); });
}

}  // namespace oklog::node
