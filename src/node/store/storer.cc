#include "node/store/storer.h"

#include <algorithm>
#include <utility>

#include "node/erasures/erasure_source.h"
#include "node/memory_limits.h"
#include "node/store/cache_room.h"
#include "oklog/base/invariant.h"
#include "oklog/env/memory.h"
#include "oklog/env/repeat.h"
#include "oklog/loss/report.h"
#include "oklog/store/count_warmer.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {

namespace {

constexpr duration compact_every = std::chrono::seconds(1);
constexpr duration retain_every = std::chrono::minutes(1);
constexpr duration urgent_retain_every = std::chrono::seconds(5);
constexpr duration clock_wait = std::chrono::seconds(5);     // for another store's
constexpr duration erasures_wait = std::chrono::seconds(5);  // for those of other nodes
// A store that cannot take a roster, perhaps for a full disk, must not fill the others' disks too.
constexpr duration telling_patience = std::chrono::minutes(10);

wall_time start_of_hour(std::uint64_t window) {
  return from_unix_ms(static_cast<std::int64_t>(window * window_ms));
}

// Returns the range of the stored lines that are older than `period`, if there are any.
std::optional<loss::event> lines_older_than(duration period, const store_log& log, wall_time now) {
  const store_totals stored = log.totals();
  const std::uint64_t cutoff = oldest_window(now, period);
  if (stored.partitions == 0 || stored.oldest_window >= cutoff) return std::nullopt;
  return loss::event{.from = start_of_hour(stored.oldest_window), .to = start_of_hour(cutoff)};
}

// `saved` must still be the entry of the previous start. With retention rules or a bucket, it holds
// only the longest period, which cannot be compared with the flag.
void report_shorter_retention(const env::environment& env, const store_log& log,
                              const cluster::store_entry& saved) {
  const duration before = std::chrono::milliseconds(saved.retain_ms);
  const duration period = log.rules().longest().longest();
  if (saved.removed || log.floors_come_first() || period + std::chrono::seconds(1) > before) return;
  auto early = lines_older_than(period, log, env.clock.now());
  if (!early) return;
  early->values = {{"from", format_long_duration(before)}, {"to", format_long_duration(period)}};
  loss::report(env, "retention_shortened", std::move(*early));
}

// Returns the expired lines that are kept because the store has not confirmed its clock. A clock
// jump and a hold have their own notices.
std::optional<loss::event> lines_kept_in_doubt(const store_log& log, wall_time now) {
  const bool has_notice = log.retention_held() || log.frozen_for() > duration::zero();
  if (has_notice || log.clock_jumped() || log.old_by() != wall_time{}) return std::nullopt;
  duration shortest = log.rules().others().disk;
  for (const auto& [topic, time] : log.rules().topics()) shortest = std::min(shortest, time.disk);
  return lines_older_than(shortest, log, now);
}

// Every store deletes its own replicas, so the entries have no counts.
void report_size_cuts(const env::environment& env, const store_log& log,
                      const topic_floors& before) {
  const topic_floors& cuts = log.sizes().cuts().floors;
  const auto report = [&](const std::string& topic) {
    if (cuts.of(topic) <= before.of(topic)) return;
    const std::uint64_t oldest = std::max(before.of(topic), log.totals().oldest_window);
    loss::report(
        env, "size_limit_deleted",
        {.topic = topic, .from = start_of_hour(oldest), .to = start_of_hour(cuts.of(topic))});
  };
  report("");
  for (const auto& [topic, cutoff] : cuts.named()) report(topic);
}

// Only the store that merges an ingester's segment sees these lines, so they are counted once.
void report_too_old(const env::environment& env, const consumed& done) {
  const auto& topics = done.too_old_below;
  const auto by_hour = [](const auto& a, const auto& b) { return a.second < b.second; };
  const auto [first, last] = std::minmax_element(topics.begin(), topics.end(), by_hour);
  loss::report(env, "lines_too_old",
               {.lines = done.too_old,
                .topic = topics.size() == 1 ? topics.begin()->first : "",
                .from = start_of_hour(first->second - 1),
                .to = start_of_hour(last->second)});
}

void describe_retention(const store_log& log, cluster::store_entry& e) {
  const auto longest =
      std::chrono::floor<std::chrono::milliseconds>(log.rules().longest().longest());
  const auto retain_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(longest.count(), 0));
  // Until the rules are known again after a start, ingesters go on taking what they took before.
  const bool unsure = log.retention_held() && e.removed;
  e.retain_ms = unsure ? std::max(e.retain_ms, retain_ms) : retain_ms;
  e.floor = std::max(e.floor, log.removed().off_disk.lowest());
  if (log.floors_come_first()) e.removed = log.removed();
  if (log.sizes().cuts().floors.highest() > 0) e.cuts = log.sizes().cuts();
}

env::awaitable<void> keep_counts_warm(env::environment e, const store_log& log) {
  constexpr auto recent = std::chrono::hours(3);
  count_warmer warmer;
  warmer.preload(log.live());
  const auto step = [&warmer] { warmer.step(); };
  std::uint64_t seen_bytes = 0;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (!warmer.done() && seen_bytes != 0) {
      co_await env::offload(e.loop, step, env::lane::search);
    } else if (std::exchange(seen_bytes, log.bytes()) != log.bytes()) {
      const std::int64_t since = std::max<std::int64_t>(unix_ms(e.clock.now() - recent), 0);
      warmer.take(log.snapshot(ulid::lowest(static_cast<std::uint64_t>(since)), ulid_max).segments);
    } else {
      co_await e.loop.sleep(compact_every);
    }
  }
}

// This call blocks, because it reads the limit on memory.
env::job_helpers helpers_within_memory(const env::environment& env) {
  // A job that consumes and a merge can run at once.
  const std::size_t allowed = (limits_for(env::look_at_memory(env.fs).total).write_helpers + 1) / 2;
  env::helper_pool& pool = env.loop.helpers();
  return {&pool, std::min(pool.threads(), static_cast<unsigned>(allowed))};
}

}  // namespace

storer::storer(env::environment env, const store_options& options, metrics_registry& registry,
               membership& members, const disk_watch& disk)
    : env_(env),
      options_(options),
      metrics_(registry),
      registry_(registry),
      members_(members),
      disk_(disk),
      consumer_(options.consume),
      replicated_segments_(
          registry.make_counter("oklog_store_replicated_segments_total",
                                "Segments replicated to (ingress) or from (egress) this store.",
                                {{"direction", "egress"}})),
      replicated_bytes_(registry.make_counter(
          "oklog_store_replicated_bytes_total",
          "Bytes of segments replicated to (ingress) or from (egress) this store.",
          {{"direction", "egress"}})),
      news_(env.loop) {}

storer::~storer() = default;

env::awaitable<result<>> storer::open() {
  const std::string new_id = format(ulid{env_.random.next() >> 3, env_.random.next()});
  if (erasures_ != nullptr) options_.log.erasures = erasures_->in_force();
  auto opened = co_await env::offload(env_.loop, [&] {
    options_.log.cache_bytes = cache_bytes_wanted(options_.cache_bytes, env_.fs);
    options_.log.compact.writing = {helpers_within_memory(env_), options_.disabled_shortcuts};
    return store_log::open(env_.fs, env_.clock, options_.log, new_id, metrics_, env_.log);
  });
  if (!opened) co_return with_context("-store.path " + options_.log.path, opened.error());
  log_ = std::move(*opened);
  options_.log.erasures = nullptr;
  CO_TRY(co_await size_limit_.open(*log_));
  if (erasures_ != nullptr) {
    log_->erasures().follow(
        {[this] { return erasures_->in_force(); }, [this] { return has_heard_erasures(); }});
  }
  roster_keeper::options kept{options_.log.path,
                              parse_ulid(log_->store_id()).value(),
                              log_->starts(),
                              log_->lacks_something(),
                              options_.repair_after,
                              [this](cluster::store_entry& e) {
                                hear_clocks();
                                report_shorter_retention(env_, *log_, e);
                                describe_retention(*log_, e);
                                if (members_.hold().on) e.retain_ms = 0;  // No line is too old.
                              }};
  roster_ = std::make_unique<roster_keeper>(env_, members_, std::move(kept), registry_);
  holders_ = std::make_unique<holders>(
      env_, members_, *roster_, [this] { return disk_.store_full(); }, registry_);
  CO_TRY(co_await roster_->open());
  if (const auto& cuts = roster_->self().cuts) log_->restore_cuts(*cuts);
  if (const auto& written = roster_->self().removed) {
    log_->restore_floors(*written);
  } else {
    log_->remember_removed(roster_->self().floor);
  }
  hear_clocks();
  co_return result<>{};
}

// Rule R8. Before anything is called too old: a store that was alone a moment ago may have a wrong
// clock, and know it by now.
bool storer::hear_clocks() {
  const auto offset = roster_->sure_clock_offset();
  log_->set_clock_offset(offset);
  if (members_.hold().on) log_->hold_retention(true);
  return offset.has_value();
}

// What is copied after a wait in vain is checked once the erasures are known (rule E11).
bool storer::has_heard_erasures() {
  if (erasures_->caught_up()) return true;
  if (!hearing_until_) hearing_until_ = env_.clock.boot() + erasures_wait;
  return env_.clock.boot() >= *hearing_until_;
}

void storer::start(env::task_group& tasks, std::string own) {
  tasks_ = &tasks;
  tasks.spawn(size_limit_.run(disk_, *log_));
  const auto noted = [this](ulid ingester, cluster::low_water low, boot_time asked) {
    return roster_->note_low_water(ingester, low, asked);
  };
  watch_ = std::make_unique<ingester_watch>(env_, members_, std::move(own), news_, noted);
  tasks.spawn(watch_->run());
  tasks.spawn(consume_loop());
  tasks.spawn(renew_loop());
  tasks.spawn(compact_loop());
  tasks.spawn(retention_loop());
  tasks.spawn(keep_counts_warm(env_, *log_));
  if (log_->cache()) tasks.spawn(keep_room_for_others(env_, log_->cache()));
}

env::awaitable<void> storer::compact_loop() {
  auto compacting = env::repeat(env_.loop, [this] { return compact_once(); });
  co_await std::move(compacting);
  // Nothing is merged any more: the next start can rely on it to the last segment.
  co_await list_segments(true);
}

env::awaitable<duration> storer::compact_once() {
  duration pause = compact_every;
  if (auto job = log_->begin_compact(env_.clock.boot() < busy_until_, disk_.merge_room())) {
    co_await env::offload(env_.loop, [&job] { job->run(); });
    const auto done = log_->end_compact(std::move(*job));
    // If there was nothing to merge, or no room, that is known now and the next job can start.
    if (done || done.error().code == errc::busy) {
      pause = duration::zero();
    } else {
      env_.log.error("cannot merge segments", {{"err", done.error().what}});
    }
  }
  co_await list_segments(false);
  co_return pause;
}

// For the next start, which is to see what is gone (store/segment_list.h).
env::awaitable<void> storer::list_segments(bool last) {
  auto job = log_->begin_list(last);
  if (!job) co_return;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  log_->end_list(std::move(*job));
}

env::awaitable<void> storer::retention_loop() {
  loss::stall paused(env_, "retention_paused");
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const bool heard = hear_clocks();
    co_await retain();
    auto kept = lines_kept_in_doubt(*log_, env_.clock.now());
    if (kept && heard) {
      paused.begin(std::move(*kept));
    } else {
      paused.end();
    }
    duration rest = heard && !log_->retention_held() ? retain_every : clock_wait;
    if (log_->has_bucket()) rest = std::min(rest, options_.bucket.timing.hold);
    retained_at_ = env_.clock.boot();
    (void)co_await retention_wanted_.wait_for(rest);
  }
  // The next process cannot see it: that it must wait is written down.
  if (log_->clock_jumped()) co_await retain();
}

env::awaitable<void> storer::retain() {
  bool told = false;
  const topic_floors cuts_before = log_->sizes().cuts().floors;
  const bool must_tell = log_->raise_floors();
  report_size_cuts(env_, *log_, cuts_before);
  if (must_tell) told = co_await tell_floors();
  turn slot(retention_jobs_);
  const result<> waited = co_await slot.wait();
  if (!waited) co_return;
  auto job = log_->begin_retention(told);
  co_await env::offload(env_.loop, [&job] { job.run(); });
  const store_log::retained done = log_->end_retention(std::move(job));
  slot.give_back();
  // Answers take the reason for a gap from the roster, whose own rounds retry a failed write.
  const bool may_have_cut = done.trashed > 0 && log_->sizes().cuts().floors.highest() > 0;
  if (may_have_cut && !log_->floors_come_first()) (void)co_await roster_->write_floors();
}

env::awaitable<bool> storer::reclaim(std::uint64_t bytes) {
  // A store that is over its limit would otherwise wait up to a minute for more trash to free.
  const std::uint64_t limit = options_.log.retention.retain_bytes;
  const bool due = env_.clock.boot() - retained_at_ >= urgent_retain_every;
  if (limit != 0 && log_->bytes() > limit && due) retention_wanted_.notify();
  turn slot(retention_jobs_);
  // The last pass before a stop records a clock jump, and cannot wait for this job.
  if (log_->clock_jumped() || !slot.try_take()) co_return false;
  // Once the roster has `removed`, cutoffs are always saved before files are moved to the trash.
  const cluster::store_entry& saved = roster_->self();
  const bool floors_saved = saved.removed || saved.floor >= log_->removed().off_disk.lowest();
  auto job = log_->begin_freeing(bytes, floors_saved);
  if (!job) co_return false;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  co_return log_->end_retention(std::move(*job)).purged > 0;
}

// Rule B4. False: nothing may go yet.
env::awaitable<bool> storer::tell_floors() {
  const auto written = co_await roster_->write_floors();
  if (!written) {
    env_.log.error(
        "cannot write the roster, so expired partitions stay on disk until a write succeeds",
        {{"err", written.error().what}});
    co_return false;
  }
  const auto told = co_await roster_->tell_all();
  if (told) {
    untold_since_.reset();
    co_return true;
  }
  const boot_time now = env_.clock.boot();
  if (!untold_since_) {
    untold_since_ = now;
    env_.log.warn(
        "cannot notify another store of the partitions that this store is deleting, so they are "
        "kept for now",
        {{"err", told.error().what}, {"for", format_duration(telling_patience)}});
  }
  co_return now - *untold_since_ >= telling_patience;
}

// Consuming: carries out what the consumer (store/consumer.h) decides, and tells it what became of
// it.

namespace {

// Without news the consumer is asked again so often.
constexpr duration next_wait = std::chrono::seconds(1);
// After a merge that did not have to wait for more.
constexpr duration busy_lasts = std::chrono::seconds(3);
// If more wait at the ingesters, merges copy text, and leave making columns to compaction.
constexpr std::uint64_t unhurried_segments_max = 64;
// Of one segment, whose lease is renewed while it comes; an ingester that falls silent is given up
// within seconds. Those of segments that are in hand already are not: beside them it has less time.
constexpr duration fetch_wait = std::chrono::minutes(2);
constexpr duration fetch_wait_beside = std::chrono::seconds(30);
// Lines of 10,000 different hours take minutes to merge, and would be claimed anew for ever. But
// one that hangs does not keep them from the other stores for good.
constexpr duration renew_every = std::chrono::seconds(3);
constexpr duration renewed_longest = std::chrono::minutes(10);

}  // namespace

void storer::feed(const consumer::input& in) {
  for (consumer::output& o : consumer_.step(env_.clock.boot(), in)) to_do_.push_back(std::move(o));
  news_.notify();
}

env::awaitable<void> storer::consume_loop() {
  feed(consumer::in::wake{});
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (!to_do_.empty()) {
      consumer::output next = std::move(to_do_.front());
      to_do_.erase(to_do_.begin());
      co_await carry_out(std::move(next));
      continue;
    }
    const duration left = wake_at_ - env_.clock.boot();
    if (wake_at_ != boot_time{} && left <= duration::zero()) {
      wake_at_ = {};
      feed(consumer::in::wake{});
    } else if (wake_at_ == boot_time{}) {
      co_await news_.wait();
    } else {
      (void)co_await news_.wait_for(left);
    }
  }
}

env::awaitable<void> storer::carry_out(consumer::output what) {
  using out = consumer::out;
  if (const auto* o = std::get_if<out::wake_at>(&what)) {
    wake_at_ = o->when;
  } else if (std::holds_alternative<out::claim_next>(what)) {
    co_await claim_next();
  } else if (const auto* f = std::get_if<out::fetch>(&what)) {
    co_await fetch(f->what);
  } else if (const auto* m = std::get_if<out::merge>(&what)) {
    co_await merge(m->claims);
  } else if (const auto* r = std::get_if<out::replicate>(&what)) {
    replicate(r->piece, r->store_id);
  } else if (const auto* c = std::get_if<out::commit>(&what)) {
    co_await commit(c->what, c->hash, c->store_ids);
  } else if (const auto* b = std::get_if<out::fail_back>(&what)) {
    fetched_.erase(b->what);
    co_await fail_back(b->what);
  } else if (std::holds_alternative<out::drained>(what)) {
    emptied_ = true;
    news_.notify();
  }
}

api::ingest_client& storer::client_of(const std::string& ingester) {
  const auto at = clients_.find(ingester);
  return at != clients_.end() ? at->second : clients_.emplace(ingester, env_).first->second;
}

// Each in turn, so that none starves, and only those that have said that they hold something. A
// drain asks the own one alone: what others hold, others may consume.
env::awaitable<void> storer::claim_next() {
  co_await discard_staged();
  if (consumer_.claims() == 0) {
    std::erase_if(clients_, [&](const auto& c) { return !watch_->knows(c.first); });
  }
  const boot_time until = env_.clock.boot() + next_wait;
  bool claimed = false;
  const bool enough = holders_->placement() && (stopping_ || !holders_->leaves_it_to_others());
  const bool own_alone = holders_->own_queue_alone();
  const bool pauses = own_alone && (disk_.store_full() || consumer_.claims() == 0);
  if ((!enough || pauses) && !stopping_) (void)co_await news_.wait_for(next_wait);
  while (!claimed && !stopping_ && !own_alone && enough) {
    if (const auto ingester = watch_->next()) {
      claimed = co_await claim_at(*ingester);
      continue;
    }
    const duration left = until - env_.clock.boot();
    const bool stopped = co_await env::is_cancelled();
    if (stopped || consumer_.claims() > 0 || left <= duration::zero()) break;
    (void)co_await news_.wait_for(left);
  }
  // Also where the drain began during the wait.
  const bool may_own = stopping_ || (own_alone && !disk_.reserve_used());
  const bool own = may_own && enough && !watch_->own().empty();
  if (!claimed && own) claimed = co_await claim_at(watch_->own());
  if (!claimed) feed(consumer::in::nothing{});
}

// False where there is nothing.
env::awaitable<bool> storer::claim_at(std::string ingester) {
  auto id = co_await client_of(ingester).next(ingester, duration::zero());
  if (id) {
    claim got;
    got.ingester = std::move(ingester);
    got.id = std::move(*id);
    leased_[got] = env_.clock.boot();
    feed(consumer::in::claimed{std::move(got)});
    co_return true;
  }
  if (id.error().code == errc::not_found) {
    watch_->had_nothing(ingester);
  } else {
    watch_->failed(ingester, id.error());
  }
  co_return false;
}

void storer::note_answer(const std::string& ingester, const error& why) {
  const bool answered = why.code == errc::not_found || why.code == errc::conflict;
  if (!answered) silent_.insert(ingester);
}

env::awaitable<void> storer::fetch(claim what) {
  auto reading = client_of(what.ingester).read(what.ingester, what.id);
  const duration wait = fetched_.empty() ? fetch_wait : fetch_wait_beside;
  auto got = co_await env::with_timeout(env_.loop, wait, "fetching a segment", std::move(reading));
  if (!got) {
    env_.log.warn("cannot fetch a segment from an ingester",
                  {{"ingester", what.ingester}, {"segment", what.id}, {"err", got.error().what}});
    note_answer(what.ingester, got.error());
    watch_->failed(what.ingester, got.error());
    leased_.erase(what);
    feed(consumer::in::fetch_failed{what});
    co_return;
  }
  watch_->gave(what.ingester);
  // What cannot be summarised goes into the merge all the same, which reports it as damaged.
  const auto summary = summarize_ingest_segment(got->bytes);
  consumer::in::fetched in{what, 0, got->bytes.size(), got->hash, got->awaited};
  if (summary) {
    in.shard = summary->shard;
    in.raw_bytes = summary->raw_bytes;
    fetched_raw_ += summary->raw_bytes;
  }
  fetched_[what] = std::move(got->bytes);
  feed(in);
}

// Takes back what this store has proved, as far as the write will not live up to it (K15, K38).
env::awaitable<result<std::vector<counted_write>>> storer::begin_write(
    const store_placement& where, const std::vector<claim>& claims) {
  const auto copies = std::min(where.factor, static_cast<unsigned>(where.accepting.size()));
  std::vector<counted_write> writes;
  CO_TRY_LET(auto of_copies, co_await roster_->begin_write(copies));
  writes.push_back(std::move(of_copies));
  if (!where.one_site) co_return std::move(writes);
  CO_TRY_LET(auto of_sites, co_await roster_->begin_write_in_one_site());
  writes.push_back(std::move(of_sites));
  const auto is_own = [this](const claim& c) { return c.ingester == watch_->own(); };
  if (members_.stores_unannounced() && !std::ranges::all_of(claims, is_own)) {
    co_return fail(errc::unavailable, "no other site can be reached");
  }
  co_return std::move(writes);
}

env::awaitable<void> storer::merge(std::vector<claim> claims) {
  if (on_merge_) co_await on_merge_();
  silent_.clear();
  offer_slots_.clear();
  const bool full = std::exchange(fetched_raw_, 0) >= options_.consume.target_raw_bytes;
  if (full) busy_until_ = env_.clock.boot() + busy_lasts;
  std::vector<consume_input> inputs;
  for (const claim& c : claims) {
    INVARIANT(fetched_.contains(c), "R6: a store merges only segments that it has downloaded");
    inputs.push_back({c, std::move(fetched_[c])});
    fetched_.erase(c);
  }
  // Claimed while there were enough stores: what has changed since fails the round.
  const auto placement = holders_->placement();
  if (!placement) {
    REACHED("K8: too few stores were left for segments that had been claimed");
    feed(consumer::in::merge_failed{});
    co_return;
  }
  const auto writing = co_await begin_write(*placement, claims);
  if (!writing) {
    if (writing.error().code != errc::unavailable) {
      env_.log.error("cannot write the roster", {{"err", writing.error().what}});
    }
    feed(consumer::in::merge_failed{});
    co_return;
  }
  hear_clocks();
  const bool in_a_hurry = watch_->waiting_segments() > unhurried_segments_max;
  consume_job job = log_->begin_consume(std::move(inputs), *placement, in_a_hurry);
  co_await env::offload(env_.loop, [&job] { job.run(); });
  auto done = log_->end_consume(std::move(job));
  if (!done) {
    env_.log.error("cannot merge segments from ingesters", {{"err", done.error().what}});
    feed(consumer::in::merge_failed{});
    co_return;
  }
  for (const piece& p : done->pieces) merged_pieces_.push_back(p.name);
  const result<> noted = co_await note_left_out(*done);
  if (!noted) {
    feed(consumer::in::merge_failed{});
    co_return;
  }
  if (done->too_old > 0) report_too_old(env_, *done);
  for (const consumed_segment& s : done->segments) {
    if (s.damaged_blocks == 0) continue;
    damaged_.insert(s.what);
    env_.log.error("an ingester's segment is damaged, and its unreadable blocks are lost",
                   {{"segment", s.what.id}, {"blocks", s.damaged_blocks}});
  }
  env_.log.debug("merged", {{"segments", claims.size()},
                            {"pieces", done->pieces.size()},
                            {"records", done->records_out}});
  INVARIANT(std::ranges::all_of(done->pieces,
                                [&placement](const piece& p) {
                                  return p.write_set.size() ==
                                         std::min<std::size_t>(placement->factor,
                                                               placement->accepting.size());
                                }),
            "R2: every new segment has N stores in its write set");
  std::vector<std::string> could = placement->accepting;
  could.resize(std::min<std::size_t>(could.size(), placement->factor));
  feed(consumer::in::merged{std::move(done->pieces), log_->store_id(), std::move(could)});
}

// Why some lines were not stored must be on disk before the ingesters delete them.
env::awaitable<result<>> storer::note_left_out(const consumed& done) {
  result<> noted;
  if (done.too_old > 0) noted = co_await roster_->write_floors();
  if (!noted) {
    env_.log.error("cannot write the roster", {{"err", noted.error().what}});
    co_return noted;
  }
  if (!done.late.empty()) noted = co_await erasures_->add(done.late);  // rule E2
  if (!noted) env_.log.error("cannot add late lines to an erasure", {{"err", noted.error().what}});
  co_return noted;
}

env::awaitable<void> storer::commit(claim what, hash128 hash, std::vector<std::string> stores) {
  const bool damaged = damaged_.erase(what) > 0;
  leased_.erase(what);
  std::vector<ulid> holders;
  for (const std::string& id : stores) holders.push_back(parse_ulid(id).value());
  result<> done = fail(errc::unavailable, "the ingester did not respond to a recent request");
  if (!silent_.contains(what.ingester)) {
    auto committing =
        client_of(what.ingester).commit(what.ingester, what.id, hash, std::move(holders), damaged);
    done = co_await std::move(committing);
  }
  if (done) {
    feed(consumer::in::committed{what});
    co_return;
  }
  env_.log.warn("cannot notify an ingester that its segment has been stored",
                {{"ingester", what.ingester}, {"segment", what.id}, {"err", done.error().what}});
  note_answer(what.ingester, done.error());
  feed(consumer::in::commit_failed{what});
}

// Where it is not told, the lease runs out.
env::awaitable<void> storer::fail_back(claim what) {
  leased_.erase(what);
  if (silent_.contains(what.ingester)) co_return;
  const auto told = co_await client_of(what.ingester).failed(what.ingester, what.id);
  if (!told) note_answer(what.ingester, told.error());
}

duration storer::merge_delay() const {
  boot_time oldest = env_.clock.boot();
  for (const auto& [segment, since] : leased_) oldest = std::min(oldest, since);
  return std::max(env_.clock.boot() - oldest - options_.consume.target_age, duration::zero());
}

// While claims are merged and copied (rule K29).
env::awaitable<void> storer::renew_loop() {
  api::ingest_client client(env_);
  while (true) {
    co_await env_.loop.sleep(renew_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const std::map<claim, boot_time> held = leased_;
    std::set<std::string> mute;  // in this round: the others' leases must not run out meanwhile
    for (const auto& [what, since] : held) {
      const duration age = env_.clock.boot() - since;
      const bool due = age >= renew_every && age < renewed_longest && leased_.contains(what);
      if (!due || silent_.contains(what.ingester) || mute.contains(what.ingester)) continue;
      auto renewing = client.renew(what.ingester, what.id);
      const auto told =
          co_await env::with_timeout(env_.loop, renew_every, "no response", std::move(renewing));
      // The commit will notice it.
      if (!told && told.error().code != errc::not_found) mute.insert(what.ingester);
    }
  }
}

env::awaitable<void> storer::drain(boot_time until) {
  stopping_ = true;
  feed(consumer::in::drain{});
  while (!emptied_ && env_.clock.boot() < until) {
    (void)co_await news_.wait_for(until - env_.clock.boot());
  }
}

env::awaitable<void> storer::release_ingesters() {
  std::vector<std::string> addresses = co_await roster_->withdraw_marks();
  co_await watch_->release(std::move(addresses));
}

// The following code offers each new segment to the other stores in its write set, and waits until
// they confirm that it is on disk.

namespace {

// A merge of old lines produces one segment per hour, so there can be thousands. A store receives
// only `receiving_max` segments at once and rejects further offers, which then have to be repeated.
constexpr std::size_t offers_per_store_max = 2;
constexpr duration offer_wait = std::chrono::minutes(2);  // with what waits before it over there
constexpr duration offer_looks_every = std::chrono::seconds(5);
constexpr duration busy_pause = std::chrono::milliseconds(200);
constexpr unsigned offer_doublings_max = 4;

// Returns a time that is ample for a healthy store to copy a segment of this size.
duration usual_copy_time(std::uint64_t bytes) {
  return std::chrono::seconds(8 + (bytes >> 20));
}

env::awaitable<void> keep_outcome(env::awaitable<result<>> work, std::optional<result<>>& outcome,
                                  env::event& done) {
  outcome = co_await std::move(work);
  done.notify();
}

std::vector<ulid> ids_of(const std::vector<std::string>& texts) {
  std::vector<ulid> ids;
  for (const std::string& text : texts) ids.push_back(parse_ulid(text).value());
  return ids;
}

}  // namespace

void storer::replicate(const std::string& piece, const std::string& store) {
  // The own copy has been on its disk since the merge.
  if (store == log_->store_id()) {
    feed(consumer::in::replicated{piece, store});
  } else {
    std::shared_ptr<turns>& slots = offer_slots_[store];
    if (!slots) slots = std::make_shared<turns>(env_.loop, offers_per_store_max);
    tasks_->spawn(offer(piece, store, slots));
  }
}

env::awaitable<result<>> storer::offer_until_taken(std::string api, std::string store,
                                                   api::piece_offer what) {
  api::replica_client client(env_);
  while (true) {
    auto offered = co_await client.offer(api, store, what);
    const bool busy = !offered && offered.error().code == errc::busy;
    const bool stopped = co_await env::is_cancelled();
    if (!busy || stopped) co_return offered;
    co_await env_.loop.sleep(busy_pause);
  }
}

// A machine that is gone resets no connection, and the whole round would wait for it.
env::awaitable<result<>> storer::offer_while_in_service(std::string api, std::string store,
                                                        api::piece_offer what) {
  std::optional<result<>> taken;
  env::event answered(env_.loop);
  env::task_group offering(env_.loop);
  offering.spawn(keep_outcome(offer_until_taken(api, store, what), taken, answered));
  bool stopped = false;
  while (!taken && !stopped && members_.api_of_store(store)) {
    (void)co_await answered.wait_for(offer_looks_every);
    stopped = co_await env::is_cancelled();
  }
  const char* const reason = stopped ? "the copy took too long" : "the store is no longer up";
  const result<> outcome = taken.value_or(fail(errc::unavailable, reason));
  offering.stop();
  co_await offering.join();
  co_return outcome;
}

// Senders may be waiting for this round, so a slow store is passed over early if another one can
// take its place. The timeout doubles after each failure, in case all stores are slow.
duration storer::offer_timeout(std::uint64_t bytes) const {
  if (holders_->accepting() <= holders_->factor()) return offer_wait;
  const int multiple = 1 << std::min(offer_timeouts_, offer_doublings_max);
  return std::min(offer_wait, usual_copy_time(bytes) * multiple);
}

env::awaitable<void> storer::offer(std::string piece, std::string store,
                                   std::shared_ptr<turns> slots) {
  turn slot(*slots);
  if (!slot.try_take()) {
    const result<> waited = co_await slot.wait();
    if (!waited || !consumer_.awaits(piece, store)) co_return;  // The round may have failed.
  }
  result<> taken = fail(errc::unavailable, "the store is no longer up");
  const auto api = members_.api_of_store(store);
  const segment_ptr segment = log_->find(piece);
  if (api && segment) {
    api::piece_offer what{piece, segment->footer.partition, segment->footer.piece_hash(),
                          log_->store_id(), ids_of(segment->footer.write_set)};
    auto offering = offer_while_in_service(*api, store, std::move(what));
    const boot_time begun = env_.clock.boot();
    const duration timeout = offer_timeout(segment->file_bytes);
    taken = co_await env::with_timeout(env_.loop, timeout, "no response", std::move(offering));
    const bool was_quick = env_.clock.boot() - begun < usual_copy_time(segment->file_bytes);
    if (taken && was_quick) offer_timeouts_ = 0;
    if (!taken && !was_quick && consumer_.awaits(piece, store)) ++offer_timeouts_;
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  // Others may have proved meanwhile that they need its copies no more (rule K15).
  const cluster::store_entry* taker = roster_->roster().store(parse_ulid(store).value());
  if (taken && (taker == nullptr || roster_->self().holds_for_gone(taker->life()))) {
    taken = fail(errc::conflict, "the store has since been declared lost");
  }
  if (taken) {
    replicated_segments_.add();
    replicated_bytes_.add(static_cast<double>(segment->file_bytes));
    feed(consumer::in::replicated{piece, store});
    co_return;
  }
  env_.log.warn("a store failed to replicate a segment",
                {{"store", store}, {"piece", piece}, {"err", taken.error().what}});
  // It may have asked for what is here no more.
  if (log_->find(piece)) holders_->refused(store);
  feed(consumer::in::replicate_failed{piece, store});
}

// Pieces that this store is not to hold are needed no more once their round is over.
env::awaitable<void> storer::discard_staged() {
  if (merged_pieces_.empty()) co_return;
  std::vector<segment_ptr> pieces;
  pieces.reserve(merged_pieces_.size());
  for (const std::string& name : merged_pieces_) pieces.push_back(log_->find(name));
  discard_job job = log_->begin_discard(merged_pieces_);
  merged_pieces_.clear();
  if (job.paths.empty()) co_return;
  co_await env::offload(env_.loop, [&job] { job.run(); });
  for (const error& e : job.errors) {
    env_.log.warn("cannot remove a temporary segment that other stores hold", {{"err", e.what}});
  }
  if (job.errors.empty()) co_return;
  // They are tried again, and until then no erasure of their lines counts as finished.
  for (const segment_ptr& piece : pieces) {
    const bool staged = piece && std::ranges::count(job.paths, piece->file->path) > 0;
    if (staged) log_->erasures().let_leave(piece);
  }
}

}  // namespace oklog::node
