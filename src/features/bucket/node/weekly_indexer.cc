#include "features/bucket/node/weekly_indexer.h"

#include <algorithm>
#include <limits>

#include "node/notices.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

std::string first_hour_of_week(std::uint64_t week) {
  const std::uint64_t ms = week * bucket::windows_in_week * window_ms;
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(ms)));
}

}  // namespace

weekly_indexer::weekly_indexer(const bucket_context& context, const disk_watch& disk,
                               std::string work_dir)
    : context_(context),
      times_(context.options.timing),
      disk_(disk),
      work_dir_(std::move(work_dir)),
      built_(
          context.registry.make_counter("oklog_bucket_weeks_built_total",
                                        "Weekly indexes that this store has built in the bucket.")),
      failures_(context.registry.make_counter(
          "oklog_bucket_week_failures_total",
          "Failed attempts to build, check or delete weekly indexes in the bucket.")) {}

env::awaitable<void> weekly_indexer::run() {
  return env::repeat(context_.env.loop, [this] { return step(); });
}

// Handles one week per step, because the bucket listing may be stale after a build.
env::awaitable<duration> weekly_indexer::step() {
  const bucket::contents_ptr all = context_.index.fresh();
  const std::optional<wall_time> bucket_clock = context_.client.clock();
  if (!all || !bucket_clock || !context_.may_write()) co_return times_.listing_every();
  const wall_time now = std::min(context_.env.clock.now(), *bucket_clock);
  const std::vector<bucket::week_job> jobs = find_jobs(*all, now, *bucket_clock);
  if (!jobs.empty()) {
    const result<> outcome = co_await look_after(jobs.front());
    note_outcome(jobs.front(), outcome);
    if (outcome) co_return duration::zero();
  } else if (is_sweep_due()) {
    const result<> swept = co_await sweep(now);
    if (!swept && swept.error().code != errc::cancelled) {
      failures_.add();
      context_.env.log.warn("cannot delete obsolete weekly indexes from the bucket",
                            {{"err", swept.error().what}});
    }
  }
  co_return times_.listing_every();
}

// Returns the jobs that are due, newest first.
std::vector<bucket::week_job> weekly_indexer::find_jobs(const bucket::contents& all, wall_time now,
                                                        wall_time bucket_clock) {
  std::map<week_id, week_state> current;
  std::vector<bucket::week_job> due;
  for (bucket::week_job& job : bucket::finished_weeks(all, context_.index.cluster(), now, times_)) {
    const week_id id{job.week, job.of_class};
    week_state& state = current[id] = weeks_[id];
    const bool recent = job.stored && bucket_clock < job.stored->modified + times_.day();
    if (recent) state = {};
    if (recent || state.settled == job.fingerprint()) continue;
    const boot_time boot = context_.env.clock.boot();
    if (!state.next_try) {
      state.next_try =
          boot + context_.turn_for("week " + std::to_string(job.week * 256 + job.of_class));
    }
    if (boot >= *state.next_try) due.push_back(std::move(job));
  }
  weeks_ = std::move(current);
  return due;
}

env::awaitable<result<>> weekly_indexer::look_after(const bucket::week_job& job) {
  bucket::week_build_options options;
  if (job.stored) {
    bucket::fetcher heads(context_.env.loop, context_.client, context_.cache,
                          std::numeric_limits<std::uint64_t>::max());
    CO_TRY_LET(bucket::checked_week checked, co_await bucket::check_week(context_.env, heads, job));
    if (!checked.build_again) co_return result<>();
    options.covered = std::move(checked.covered);
  }
  options.dir = work_dir_;
  options.room_bytes = disk_.merge_room() / 2;
  options.on_disk = [this](const partition& where) {
    return context_.store.log().sound_members(where);
  };
  const ulid cluster = context_.index.cluster();
  CO_TRY_LET(const bucket::built_week built,
             co_await bucket::build_week(context_.env, context_.client, cluster, job, options));
  note_built(job, built);
  co_return result<>();
}

void weekly_indexer::note_built(const bucket::week_job& job, const bucket::built_week& built) {
  const std::string from = first_hour_of_week(job.week);
  if (!built.flaws.empty()) {
    context_.env.log.warn(
        "a weekly index is incomplete, so searches of that week will read more from the bucket "
        "than usual",
        {{"from", from}, {"reasons", built.flaws.size()}, {"first", built.flaws[0]}});
  }
  if (built.bytes == 0) return;
  built_.add();
  context_.env.log.info("built a weekly index in the bucket",
                        {{"from", from}, {"objects", built.objects}, {"bytes", built.bytes}});
}

void weekly_indexer::note_outcome(const bucket::week_job& job, const result<>& outcome) {
  week_state& state = weeks_[{job.week, job.of_class}];
  if (outcome) {
    state = {job.fingerprint()};
    return;
  }
  if (outcome.error().code == errc::cancelled) return;
  const boot_time boot = context_.env.clock.boot();
  if (!state.failing_since) state.failing_since = boot;
  // Back off for a long time, because an attempt may read gigabytes before it fails.
  state.next_try = boot + std::clamp(boot - *state.failing_since, times_.hold, times_.day());
  state.failure = outcome.error().what;
  failures_.add();
  context_.env.log.warn("cannot build a weekly index in the bucket",
                        {{"from", first_hour_of_week(job.week)}, {"err", state.failure}});
}

bool weekly_indexer::is_sweep_due() {
  const boot_time boot = context_.env.clock.boot();
  if (!next_sweep_) next_sweep_ = boot + times_.hold + context_.turn_for("unneeded weeks");
  if (boot < *next_sweep_) return false;
  next_sweep_ = boot + times_.day();
  return true;
}

// Deletes only keys under this cluster's own ID (rule B11).
env::awaitable<result<>> weekly_indexer::sweep(wall_time now) {
  bucket::list_request request;
  request.prefix = bucket::folder_of(context_.index.cluster()) + "weeks/";
  CO_TRY_LET(const bucket::listing found, co_await context_.client.list(std::move(request)));
  std::vector<std::string> keys = bucket::unneeded_week_keys(found, now, times_);
  for (std::string& key : keys) {
    CO_TRY(co_await context_.client.remove(std::move(key)));
  }
  co_return result<>();
}

std::optional<api::notice> weekly_indexer::attention() const {
  for (const auto& [id, state] : weeks_) {
    if (!state.failing_since || context_.env.clock.boot() - *state.failing_since < times_.day()) {
      continue;
    }
    return make_notice("bucket_week_failing",
                       {{"from", first_hour_of_week(id.first)}, {"reason", state.failure}});
  }
  return std::nullopt;
}

}  // namespace oklog::node
