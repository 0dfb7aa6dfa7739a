#include "node/upkeep/segment_replacer.h"

#include <algorithm>
#include <utility>

#include "node/disk/check_slice.h"
#include "oklog/base/invariant.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/store/containment.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {
namespace {

constexpr duration look_for_damage_every = std::chrono::seconds(1);
constexpr std::size_t fetched_max = 10'000;  // pieces for one damaged segment
constexpr std::uint64_t other_partitions_bytes_max = std::uint64_t{512} << 20;  // from one store

// A segment that is consumed twice may go to other partitions of its hour the second time, if
// slices or a retention rule came in between. These are searched once the first attempt has failed.
std::vector<segment_ptr> sound_segments_of_hour(const store_log& log, std::uint64_t window) {
  std::vector<segment_ptr> all = log.live();
  std::erase_if(all, [window](const auto& s) { return s->footer.partition.window != window; });
  for (const segment_ptr& s : log.damaged()) std::erase(all, s);
  return all;
}

void log_unreadable_block(logger& log, const store_segment& bad, const std::string& disk_error) {
  if (disk_error.empty()) return;
  log.warn("cannot read a block of a damaged segment",
           {{"segment", bad.name}, {"err", disk_error}});
}

using placed_piece = std::pair<partition, catalogue_segment>;

struct candidate_pieces {
  std::vector<placed_piece> pieces;
  std::size_t over_limit = 0;
};

// The sound pieces of another store that may have records of a damaged file.
candidate_pieces pieces_beside(const store_catalogue& store, const store_footer& bad,
                               bool of_whole_hour) {
  candidate_pieces found;
  std::uint64_t room = other_partitions_bytes_max;
  for (const catalogue_partition& p : store.partitions) {
    if (p.where.window != bad.partition.window) continue;
    if (p.where != bad.partition && !of_whole_hour) continue;
    for (const catalogue_segment& s : p.segments) {
      const std::uint64_t cost = p.where == bad.partition ? 0 : s.bytes;
      if (s.damaged || bad.max < s.min || s.max < bad.min) continue;
      if (cost > room) {
        ++found.over_limit;
        continue;
      }
      room -= cost;
      found.pieces.emplace_back(p.where, s);
    }
  }
  return found;
}

}  // namespace

segment_replacer::segment_replacer(env::environment env, const store_options& options,
                                   store_log& log, const membership& members,
                                   const disk_watch& disk, metrics_registry& registry)
    : env_(env),
      options_(options),
      log_(log),
      members_(members),
      disk_(disk),
      copier_(env, log),
      client_(env),
      pace_(env, options.repair_bytes_per_second),
      replaced_(registry.make_counter(
          "oklog_store_replaced_segments_total",
          "Damaged segments that were fully restored from other replicas.")) {}

env::awaitable<void> segment_replacer::run() {
  return env::every(
      env_.loop, look_for_damage_every, [this] { return replace_damaged(); },
      env::first_run::after_pause);
}

env::awaitable<void> segment_replacer::replace_damaged() {
  log_.look_at_doubts();
  co_await note_damaged();
  const std::vector<segment_ptr> damaged = log_.damaged();
  std::erase_if(attempts_, [&damaged](const auto& a) {
    return std::none_of(damaged.begin(), damaged.end(),
                        [&a](const segment_ptr& s) { return s->name == a.first; });
  });
  for (const segment_ptr& bad : damaged) {
    attempt& a = attempts_[bad->name];
    const bool ended = co_await env::is_cancelled();
    if (ended) break;
    if (env_.clock.boot() >= a.next || anybody_new(a)) co_await replace(bad, a);
  }
}

// So that it is known after a restart, before it is made good.
env::awaitable<void> segment_replacer::note_damaged() {
  auto job = log_.begin_note_damaged();
  if (!job) co_return;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  (void)log_.end_damage(std::move(*job));  // an error is logged, and it is tried again
}

// Whether a store has come that was not asked yet: it is asked at once.
bool segment_replacer::anybody_new(const attempt& a) const {
  const auto all = others();
  return !a.refused && std::any_of(all.begin(), all.end(), [&a](const auto& store) {
    return !a.asked.contains(store.first);
  });
}

env::awaitable<result<bool>> segment_replacer::sound(segment_ptr bad) {
  segment_check check(*bad);
  while (!check.done()) {
    const auto read = co_await check_slice(env_, check, pace_);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    if (!read) co_return read.error();
    if (!check.damage().empty()) co_return false;
  }
  co_return true;
}

env::awaitable<void> segment_replacer::replace(segment_ptr bad, attempt& a) {
  const auto healthy = co_await sound(bad);
  if (healthy && *healthy) {
    log_.note_sound(bad->name);
    co_return;
  }
  // Once may be the disk's bad day: a sound file is not put aside for it.
  if (!healthy && !a.refused) {
    a.refused = true;
    a.next = env_.clock.boot() + options_.repair_every;
    env_.log.warn("cannot read a segment that seems to be damaged",
                  {{"segment", bad->name}, {"err", healthy.error().what}});
    co_return;
  }
  a.asked.clear();
  for (const auto& [id, api] : others()) a.asked.insert(id);
  auto held = co_await replaceable(bad);
  if (held && !*held) {
    const bool anew = co_await write_anew(bad, rebuild::whole_or_nothing, a);
    if (anew) held = co_await replaceable(bad);
  }
  if (!held || !*held) {
    const std::size_t came = co_await fetch_beside(bad, a);
    if (came > 0) held = co_await replaceable(bad);
  }
  if (held && !*held) held = co_await pass_on_labels(bad);
  const bool whole = held && *held;
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  if (whole) {
    const bool settled = co_await set_aside(bad);
    if (settled) co_return;
  } else if (!a.rescued && !others().empty()) {
    a.rescued = co_await write_anew(bad, rebuild::readable_blocks, a);
  }
  if (!whole && a.retry.failures() == 0) {
    env_.log.error(
        "cannot repair a damaged segment because no store has all of its lines; the readable part "
        "stays in use",
        {{"segment", bad->name}});
  }
  // A store that is down may still have a replica.
  const auto is_down = [](const cluster::member& m) {
    return has_store(m.data.role) && m.state == cluster::state::dead;
  };
  if (!whole && std::ranges::none_of(members_.all(), is_down) && !std::exchange(a.reported, true)) {
    loss::report(env_, "segments_lost",
                 {.topic = bad->footer.topics.size() == 1 ? bad->footer.topics.front() : "",
                  .from = from_unix_ms(static_cast<std::int64_t>(bad->footer.min.ms())),
                  .to = from_unix_ms(static_cast<std::int64_t>(bad->footer.max.ms()))});
  }
  a.next = env_.clock.boot() + a.retry.next();
}

// Whether sound segments beside it hold every record of it.
env::awaitable<result<bool>> segment_replacer::replaceable(segment_ptr bad) {
  const std::vector<segment_ptr> others = log_.sound_members(bad->footer.partition);
  const erased_ptr listed = log_.erasures().in_force()->listed;
  std::vector<segment_ptr> of_hour;
  if (attempts_.at(bad->name).retry.failures() > 0) {
    of_hour = sound_segments_of_hour(log_, bad->footer.partition.window);
  }
  std::string disk_error;
  const auto look = [&]() -> result<bool> {
    TRY_LET(const bool in_partition, hold_all_of(others, *bad, *listed, &disk_error));
    if (in_partition || of_hour.size() <= others.size()) return in_partition;
    return hold_all_of(of_hour, *bad, *listed, &disk_error);
  };
  const auto held = co_await env::offload(env_.loop, look, env::lane::upkeep);
  log_unreadable_block(env_.log, *bad, disk_error);
  if (!held) {
    env_.log.warn("cannot compare a damaged segment with other segments",
                  {{"segment", bad->name}, {"err", held.error().what}});
  }
  co_return held;
}

env::awaitable<bool> segment_replacer::write_anew(segment_ptr bad, rebuild what, const attempt& a) {
  if (disk_.store_full()) co_return false;
  auto job = log_.begin_anew(bad->name, what);
  if (!job) co_return false;
  co_await env::offload(
      env_.loop, [&job] { job->run(); }, env::lane::upkeep);
  const auto done = log_.end_anew(std::move(*job));
  // Mostly for good: a block is bad. It may have been one reading, though.
  const bool first = a.retry.failures() == 0;
  if (!done && (first || done.error().code != errc::corruption)) {
    env_.log.warn("cannot rebuild a damaged segment from its own blocks",
                  {{"segment", bad->name}, {"err", done.error().what}});
  }
  co_return done.has_value();
}

env::awaitable<result<bool>> segment_replacer::pass_on_labels(segment_ptr bad) {
  if (!bad->streams) co_return false;
  const std::vector<segment_ptr> others = log_.sound_members(bad->footer.partition);
  const erased_ptr listed = log_.erasures().in_force()->listed;
  std::string disk_error;
  const auto look = [&] { return hold_records_of(others, *bad, *listed, &disk_error); };
  result<bool> held = co_await env::offload(env_.loop, look, env::lane::upkeep);
  log_unreadable_block(env_.log, *bad, disk_error);
  if (!held) {
    env_.log.warn("cannot compare a damaged segment with other segments",
                  {{"segment", bad->name}, {"err", held.error().what}});
  }
  if (!held || !*held) co_return held;
  for (const segment_ptr& s : others) {
    if (s->footer.max < bad->footer.min || bad->footer.max < s->footer.min) continue;
    if (disk_.store_full()) break;
    auto job = log_.begin_relabel(s->name, bad);
    if (!job) continue;  // it has just been merged
    const auto write = [&job] { job->run(); };
    co_await env::offload(env_.loop, write, env::lane::upkeep);
    const result<> done = log_.end_anew(std::move(*job));
    if (!done) {
      env_.log.warn("cannot copy the labels of a damaged segment to its replacement",
                    {{"segment", s->name}, {"err", done.error().what}});
    }
    held = co_await replaceable(bad);
    if (!held || *held) co_return held;
  }
  co_return false;
}

env::awaitable<bool> segment_replacer::set_aside(segment_ptr bad) {
  // The disk may have refused more than once what it gives now.
  const auto healthy = co_await sound(bad);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return true;
  if (healthy && *healthy) {
    log_.note_sound(bad->name);
    co_return true;
  }
  if (!healthy) {
    env_.log.warn("cannot read a damaged segment again",
                  {{"segment", bad->name}, {"err", healthy.error().what}});
  }
  auto job = log_.begin_set_aside(bad->name);
  if (!job) co_return true;  // at the next pass
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const auto done = log_.end_damage(std::move(*job));
  if (!done) co_return false;
  REACHED("C12: a damaged segment was replaced");
  replaced_.add();
  env_.log.info("repaired a damaged segment and moved the damaged file to quarantine",
                {{"segment", bad->name}, {"records", bad->footer.digest.count}});
  co_return true;
}

std::map<std::string, std::string> segment_replacer::others() const {
  std::map<std::string, std::string> all;
  for (const cluster::member& m : members_.all()) {
    if (in_service(m) && has_store(m.data.role)) all[format(m.id)] = format(m.data.api());
  }
  all.erase(log_.store_id());
  return all;
}

// How many pieces came.
env::awaitable<std::size_t> segment_replacer::fetch_beside(segment_ptr bad, attempt& a) {
  std::size_t came = 0;
  const auto stores = others();
  for (const auto& [id, api] : stores) came += co_await fetch_from(id, api, bad, a);
  co_return came;
}

env::awaitable<std::size_t> segment_replacer::fetch_from(const std::string& store,
                                                         const std::string& api, segment_ptr bad,
                                                         attempt& a) {
  const std::uint64_t window = bad->footer.partition.window;
  std::size_t came = 0;
  const auto held = co_await client_.ask(api, store, window, window);
  if (!held) co_return came;
  const candidate_pieces found = pieces_beside(*held, bad->footer, a.retry.failures() > 0);
  if (found.over_limit > 0) {
    env_.log.warn(
        "cannot fetch the whole partition to repair a damaged segment, because the partition is "
        "too large",
        {{"segment", bad->name}, {"from", store}, {"skipped_pieces", found.over_limit}});
  }
  for (const auto& [where, s] : found.pieces) {
    const bool had = a.fetched.contains(s.hash) || a.fetched.size() >= fetched_max;
    const bool stopped = co_await env::is_cancelled();
    if (stopped || disk_.store_full()) break;
    if (had || log_.has_piece(where, s.hash)) continue;
    const duration limit = copy_patience(pace_, s.bytes);
    auto copying = copier_.copy(where, s.hash, s.name, api, &pace_);
    const auto copied =
        co_await env::with_timeout(env_.loop, limit, "copying a segment", std::move(copying));
    if (copied) {
      a.fetched.insert(s.hash);
      ++came;
    } else {
      env_.log.warn("cannot copy records of a damaged segment from another store",
                    {{"piece", s.name}, {"from", store}, {"err", copied.error().what}});
    }
  }
  co_return came;
}

}  // namespace oklog::node
