// Builds missing weekly indexes, and deletes indexes that are incomplete or replaced. The indexes
// only speed up searches, so no data is lost without them. Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/node/bucket_context.h"
#include "features/bucket/weeks/week_builder.h"
#include "node/disk/disk_watch.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class weekly_indexer {
 public:
  // `context` and `disk` must outlive this object. `work_dir` holds temporary files.
  weekly_indexer(const bucket_context& context, const disk_watch& disk, std::string work_dir);

  env::awaitable<void> run();
  // Returns a warning if building a weekly index has been failing for `timing::day()`.
  std::optional<api::notice> attention() const;

 private:
  struct week_state {
    std::optional<std::uint64_t> settled = {};  // The fingerprint of the last finished job.
    std::optional<boot_time> next_try = {};     // Nullopt if no work is known to be needed.
    std::optional<boot_time> failing_since = {};
    std::string failure = {};
  };
  using week_id = std::pair<std::uint64_t, retention_class>;

  env::awaitable<duration> step();
  std::vector<bucket::week_job> find_jobs(const bucket::contents& all, wall_time now,
                                          wall_time bucket_clock);
  env::awaitable<result<>> look_after(const bucket::week_job& job);
  void note_built(const bucket::week_job& job, const bucket::built_week& built);
  void note_outcome(const bucket::week_job& job, const result<>& outcome);
  bool is_sweep_due();
  env::awaitable<result<>> sweep(wall_time now);

  const bucket_context& context_;
  const bucket::timing& times_;
  const disk_watch& disk_;
  std::string work_dir_;
  std::map<week_id, week_state> weeks_;
  std::optional<boot_time> next_sweep_;
  counter built_;
  counter failures_;
};

}  // namespace oklog::node
