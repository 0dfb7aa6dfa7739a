#include "node/upkeep/deleted_files.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/store/file_restore_job.h"

namespace oklog::node {
namespace {

constexpr duration deleted_files_pause = std::chrono::seconds(5);
constexpr duration restore_retry_pause = std::chrono::seconds(20);
constexpr duration restorations_reported_for = std::chrono::hours(24);
constexpr std::int64_t files_checked_a_second = 2000;  // Spaces out the checks in large stores.

// Returns the segments whose files no longer exist. Any other failure to open a file is added to
// `errors`, and that segment is not returned. This function does blocking I/O.
std::vector<segment_ptr> without_file(env::filesystem& fs, std::vector<segment_ptr> segments,
                                      std::vector<error>& errors) {
  std::erase_if(segments, [&](const segment_ptr& s) {
    const auto opened = fs.open_read(s->file->path);
    const bool deleted = !opened && opened.error().code == errc::not_found;
    if (!opened && !deleted) errors.push_back(opened.error());
    return !deleted;
  });
  return segments;
}

}  // namespace

env::awaitable<void> deleted_files::check() {
  const std::vector<segment_ptr> live = log_.live();
  std::vector<error> errors;
  const auto look = [&] { return without_file(env_.fs, live, errors); };
  std::vector<segment_ptr> gone = co_await env::offload(env_.loop, look);
  if (!errors.empty()) {
    env_.log.warn("cannot check whether all segment files exist",
                  {{"files", errors.size()}, {"err", errors.front().what}});
  }
  // Ignore files that the store removed itself shortly before unregistering their segments.
  std::erase_if(gone, [this](const segment_ptr& s) {
    return log_.find(s->name) != s || log_.may_move_files_of(s->footer.partition);
  });
  if (gone.size() > found_.size()) {
    env_.log.error("another program has deleted segment files; this node will try to restore them",
                   {{"files", gone.size()}, {"first", gone.front()->file->path}});
  }
  found_ = std::move(gone);
}

env::awaitable<void> deleted_files::restore_found() {
  const std::vector<segment_ptr> deleted = found_;
  std::vector<error> errors;
  std::size_t files = 0;
  for (const segment_ptr& segment : deleted) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    auto job = log_.begin_restore(segment);
    if (!job) continue;  // The next check finds the file again.
    const auto copy = [&job] { job->run(); };
    co_await env::offload(env_.loop, copy, env::lane::upkeep);
    if (const result<> done = log_.end_restore(*job); !done) {
      errors.push_back(done.error());
      continue;
    }
    std::erase(found_, segment);
    REACHED("a store restored a segment file that another program had deleted");
    restored_ = {restored_.files + 1, env_.clock.now()};
    ++files;
  }
  if (files > 0) env_.log.info("restored deleted segment files", {{"files", files}});
  if (errors.empty()) co_return;
  retry_at_ = env_.clock.boot() + restore_retry_pause;
  env_.log.error("cannot restore deleted segment files; see `oklog status`",
                 {{"files", errors.size()}, {"err", errors.front().what}});
}

env::awaitable<duration> deleted_files::check_and_pause() {
  co_await check();
  if (env_.clock.now() - restored_.last > restorations_reported_for) restored_ = {};
  if (env_.clock.boot() >= retry_at_) co_await restore_found();
  const std::chrono::seconds by_size(static_cast<std::int64_t>(log_.segments()) /
                                     files_checked_a_second);
  co_return std::max<duration>(deleted_files_pause, by_size);
}

env::awaitable<void> deleted_files::run() {
  return env::repeat(env_.loop, [this] { return check_and_pause(); });
}

}  // namespace oklog::node
