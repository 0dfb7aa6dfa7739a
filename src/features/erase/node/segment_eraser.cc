#include "features/erase/node/segment_eraser.h"

#include <algorithm>
#include <utility>

#include "oklog/base/invariant.h"
#include "oklog/store/segment_rewrite.h"

namespace oklog::node {
namespace {

constexpr duration eraser_looks_every = std::chrono::seconds(1);
constexpr duration checks_saved_every = std::chrono::seconds(10);
// A rewrite is never delayed longer than this, even if more erasures keep arriving.
constexpr duration rewrite_waits_longest = std::chrono::minutes(10);
constexpr duration eraser_retries_after = std::chrono::minutes(1);
// Late matches are added to the erasure lists after this many files or this much time.
constexpr std::size_t checks_at_once = 256;
constexpr duration checks_gathered_for = std::chrono::seconds(5);
// While searches are running, erasing uses only a tenth of one thread.
constexpr int rest_for_each_work = 9;
constexpr duration eraser_rests_longest = std::chrono::seconds(10);
constexpr duration gap_between_searches = std::chrono::seconds(1);

// Returns the disk space that a rewrite needs until the old file is deleted.
std::uint64_t room_for_rewrite(const store_segment& segment, const holding_ptr& held) {
  if (!held) return segment.file_bytes;
  if (held->records.count == segment.footer.digest.count) return 0;
  double all = 0;
  for (const store_block& b : segment.footer.blocks) all += static_cast<double>(b.header.bytes());
  // Estimate from the whole file size, because the filters of erased blocks are dropped too.
  const double closed = static_cast<double>(closed_bytes_of(segment.footer, held->which)) / all;
  return static_cast<std::uint64_t>(static_cast<double>(segment.file_bytes) * (1 - closed));
}

}  // namespace

segment_eraser::segment_eraser(env::environment env, storer& store, erasure_source& source,
                               const disk_watch& disk, std::function<bool()> searching,
                               metrics_registry& registry)
    : env_(env),
      store_(store),
      checks_(store.log().erasures()),
      source_(source),
      disk_(disk),
      searching_(std::move(searching)),
      checked_(
          registry.make_counter("oklog_store_erasure_checks_total",
                                "Number of times that a segment was checked for erased lines.")),
      rewritten_(registry.make_counter("oklog_store_erasure_rewrites_total",
                                       "Segments rewritten to remove erased lines.")),
      late_lines_(registry.make_counter("oklog_store_erasure_found_records_total",
                                        "Lines in segments that matched an erasure's query but "
                                        "were not yet on its list of erased lines.")),
      failures_(
          registry.make_counter("oklog_store_erasure_failures_total",
                                "Failed attempts to check or rewrite a segment for an erasure.")),
      waiting_(registry.make_gauge("oklog_store_erasure_waiting_segments",
                                   "Segments that still contain erased lines.")) {}

void segment_eraser::start(env::task_group& tasks) {
  tasks.spawn(check_loop());
  tasks.spawn(rewrite_loop());
}

erasure_remains segment_eraser::remains_of(const erasure_in_force& e) const {
  files_left left = checks_.left_of(e);
  return {left.unchecked, left.holding, std::move(left.obstacles)};
}

// If there are no erasures, new segments need no checks, so there is no need to poll.
env::awaitable<void> segment_eraser::wait_for_work() {
  if (source_.in_force()->each.empty()) {
    co_await source_.changed().wait();
  } else {
    (void)co_await source_.changed().wait_for(eraser_looks_every);
  }
}

env::awaitable<void> segment_eraser::work_gently(std::function<void()> work) {
  duration took{};
  const auto timed = [&] {
    const boot_time begun = env_.clock.boot();
    work();
    took = env_.clock.boot() - begun;
  };
  co_await env::offload(env_.loop, timed, env::lane::upkeep);
  if (searching_()) searched_until_ = env_.clock.boot() + gap_between_searches;
  if (env_.clock.boot() >= searched_until_) co_return;
  const duration rest = std::min(took * rest_for_each_work, eraser_rests_longest);
  co_await env_.loop.sleep(rest);
}

void segment_eraser::give_up_for_now(std::map<std::string, boot_time>& failed,
                                     const std::string& segment, const std::string& why) {
  REACHED("an erasure could not check or rewrite a segment");
  failed[segment] = env_.clock.boot() + eraser_retries_after;
  failures_.add();
  if (!checks_.note_obstacle(segment, why)) return;
  env_.log.error("a segment may still contain erased lines; retrying every minute",
                 {{"file", segment}, {"err", why}});
}

std::set<std::string> segment_eraser::still_resting(
    std::map<std::string, boot_time>& failed) const {
  const boot_time now = env_.clock.boot();
  std::erase_if(failed, [now](const auto& f) { return f.second <= now; });
  std::set<std::string> names;
  for (const auto& [segment, until] : failed) names.insert(segment);
  return names;
}

// Checking.

env::awaitable<void> segment_eraser::check_loop() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const bool worked = co_await check_some();
    co_await save_checks(false);
    if (!worked) co_await wait_for_work();
  }
  co_await save_checks(true);
}

// Returns false if there was nothing to check.
env::awaitable<bool> segment_eraser::check_some() {
  std::set<std::string> skipped = still_resting(failed_checks_);
  std::vector<check_job> with_matches;
  const boot_time until = env_.clock.boot() + checks_gathered_for;
  std::size_t checked = 0;
  for (; checked < checks_at_once && env_.clock.boot() < until; ++checked) {
    const bool stopped = co_await env::is_cancelled();
    std::optional<check_job> job = stopped ? std::nullopt : checks_.begin_check(skipped);
    if (!job) break;
    std::function<void()> work = [&job] { job->run(); };
    co_await work_gently(std::move(work));
    const std::string segment = job->segment()->name;
    if (job->found().empty()) {
      end_check(*job);
      if (failed_checks_.contains(segment)) skipped.insert(segment);
    } else {
      skipped.insert(segment);
      with_matches.push_back(std::move(*job));
    }
  }
  if (!with_matches.empty()) co_await add_found(std::move(with_matches));
  co_return checked > 0;
}

env::awaitable<void> segment_eraser::add_found(std::vector<check_job> jobs) {
  late_records all;
  std::size_t lines = 0;
  for (const check_job& job : jobs) {
    for (const auto& [erasure, keys] : job.found()) {
      std::vector<record_key>& of_erasure = all[erasure];
      of_erasure.insert(of_erasure.end(), keys.begin(), keys.end());
      lines += keys.size();
    }
  }
  REACHED("an erasure found unlisted lines in a segment");
  const result<> added = co_await source_.add(std::move(all));
  if (added) {
    late_lines_.add(static_cast<double>(lines));
  } else {
    env_.log.error("cannot add late-arriving lines to an erasure", {{"err", added.error().what}});
  }
  for (const check_job& job : jobs) end_check(job);
}

void segment_eraser::end_check(const check_job& job) {
  checked_.add();
  const result<> ended = checks_.end_check(job);
  if (ended) return;
  give_up_for_now(failed_checks_, job.segment()->name,
                  "the segment cannot be checked: " + ended.error().what);
}

env::awaitable<void> segment_eraser::save_checks(bool last) {
  if (!last && env_.clock.boot() < save_again_) co_return;
  std::optional<save_checks_job> job = checks_.begin_save();
  if (!job) co_return;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const result<> saved = checks_.end_save(*job);
  save_again_ = env_.clock.boot() + (saved ? checks_saved_every : eraser_retries_after);
  if (saved) co_return;
  env_.log.warn(
      "cannot record which segments were checked, so they will be checked again after a restart",
      {{"err", saved.error().what}});
}

// Rewriting.

env::awaitable<void> segment_eraser::rewrite_loop() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    note_news();
    plan_round();
    co_await rewrite_round();
    co_await wait_for_work();
  }
  if (!checks_.leaving().empty()) co_await store_.list_segments(true);
}

void segment_eraser::note_news() {
  const erasures_ptr erasures = source_.in_force();
  const std::size_t listed = erasures->each.size() + erasures->listed->size();
  if (std::exchange(listed_, listed) != listed) last_news_ = env_.clock.boot();
}

// Waits for further erasures, so that each file is rewritten once for all of them.
void segment_eraser::plan_round() {
  std::vector<segment_ptr> holding = checks_.to_rewrite();
  waiting_.set(static_cast<double>(holding.size()));
  const std::set<std::string> resting = still_resting(failed_rewrites_);
  std::erase_if(holding, [&resting](const segment_ptr& s) { return resting.contains(s->name); });
  if (holding.empty()) {
    waiting_since_.reset();
    return;
  }
  const boot_time now = env_.clock.boot();
  if (!waiting_since_) waiting_since_ = now;
  const bool quiet = now - last_news_ >= store_.options().erase_delay;
  if (!quiet && now - *waiting_since_ < rewrite_waits_longest) return;
  // Start with the rewrites that need the least space, so that they can free up a full disk.
  std::multimap<std::uint64_t, std::string> by_room;
  for (const segment_ptr& s : holding) {
    const holding_ptr held = checks_.holding(*s);
    const bool frees_room = held && !held->which.closed().empty();
    by_room.emplace(frees_room ? room_for_rewrite(*s, held) : ~0ULL, s->name);
  }
  for (auto& [room, name] : by_room) round_.push_back(std::move(name));
}

env::awaitable<void> segment_eraser::rewrite_round() {
  const std::vector<std::string> due = std::exchange(round_, {});
  bool all_tried = !due.empty();
  for (const std::string& segment : due) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const bool tried = co_await rewrite(store_.log().find(segment));
    all_tried = all_tried && tried;
    note_news();
  }
  if (all_tried) waiting_since_.reset();
}

// Returns false if the rewrite must wait. `segment` is null if a merge has replaced the file.
env::awaitable<bool> segment_eraser::rewrite(segment_ptr segment) {
  REACHED_IF(!segment, "a merge replaced a segment that an erasure was about to rewrite");
  if (!segment) co_return true;
  const std::string& file = segment->name;
  const holding_ptr held = checks_.holding(*segment);
  const bool unasked = checks_.has_open_questions(*segment);
  if (!held || (unasked && !checks_.has_obstacle(file))) co_return failed_checks_.contains(file);
  if (const std::uint64_t room = room_for_rewrite(*segment, held); room > disk_.merge_room()) {
    give_up_for_now(failed_rewrites_, file,
                    "rewriting the segment temporarily requires " + std::to_string(room) +
                        " bytes of free disk space");
    co_return true;
  }
  result<rewrite_job> job = store_.log().begin_rewrite(file);
  if (!job && job.error().code != errc::corruption) co_return job.error().code != errc::busy;
  bool more = job.has_value();
  while (more) {
    std::function<void()> work = [&] { more = job->step(); };
    co_await work_gently(std::move(work));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  const result<> done = job ? store_.log().end_rewrite(std::move(*job)) : job.error();
  if (done) {
    rewritten_.add();
    co_await store_.list_segments(false);
  } else if (!more) {
    give_up_for_now(failed_rewrites_, file,
                    "the segment cannot be rewritten: " + done.error().what);
  }
  co_return true;
}

}  // namespace oklog::node
