#include "node/upkeep/repair.h"

#include <algorithm>

#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {

namespace {

// Between passes while copies are missing here.
constexpr duration hurried = std::chrono::seconds(2);
constexpr duration plan_lasts = std::chrono::minutes(1);
// Partitions that are not verified this long after a store's return are reported as having too few
// replicas.
constexpr duration verifying_lasts_max = std::chrono::minutes(1);
constexpr duration gone_look_every = std::chrono::seconds(1);
constexpr duration retry_pause = std::chrono::minutes(1);
constexpr duration unsound_pause_max = std::chrono::minutes(10);

// The range of a quarantined file is unknown, so it may be anywhere in the retention period.
void report_lost_files(const env::environment& env, const store_log& log) {
  const auto report = [&env](std::uint64_t from_ms, std::uint64_t to_ms) {
    loss::report(env, "segments_lost",
                 {.from = from_unix_ms(static_cast<std::int64_t>(from_ms)),
                  .to = from_unix_ms(static_cast<std::int64_t>(to_ms))});
  };
  for (const listed_segment& s : log.missing()) report(s.min.ms(), s.max.ms());
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env.clock.now()));
  if (log.quarantined() > 0) report(log.promised().lowest() * window_ms, now_ms);
}

}  // namespace

repairer::repairer(env::environment env, const store_options& options, store_log& log,
                   const holders& stores, roster_keeper& roster, membership& members,
                   known_gaps& gaps, const disk_watch& disk, metrics_registry& registry)
    : env_(env),
      options_(options),
      log_(log),
      stores_(stores),
      roster_(roster),
      members_(members),
      gaps_(gaps),
      disk_(disk),
      copier_(env, log),
      client_(env),
      pace_(env, options.repair_bytes_per_second),
      proof_(env, options, log, roster, members),
      woken_(env.loop),
      under_replicated_(
          registry.make_gauge("oklog_store_under_replicated_partitions",
                              "Partitions that have, or may have, too few replicas on running "
                              "stores. This is always 0 on a single store.")),
      segments_(
          registry.make_counter("oklog_store_repaired_segments_total",
                                "Segments that this store fetched to replace missing replicas.")),
      bytes_(registry.make_counter("oklog_store_repaired_bytes_total",
                                   "Bytes that this store fetched to replace missing replicas.")),
      failures_(registry.make_counter("oklog_store_repair_failures_total",
                                      "Missing segments that could not be copied.")) {}

env::awaitable<void> repairer::run() {
  std::vector<env::awaitable<void>> both;
  both.push_back(passes());
  both.push_back(watch());
  co_await env::all(env_.loop, std::move(both));
}

env::awaitable<void> repairer::watch() {
  proof_.begin(log_.catalogue(), stores_.factor(), stores_.homes_in_other_site());
  show();
  away_ = proof_.away();
  while (true) {
    co_await members_.changed().wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (note_returns()) woken_.notify();
    if (!proof_.shaken()) continue;
    proof_.begin(log_.catalogue(), stores_.factor(), stores_.homes_in_other_site());
    show();
    woken_.notify();
  }
}

// Returns true if a store that was down is in service again, in which case a pass is due at once.
bool repairer::note_returns() {
  const std::set<cluster::store_life> was_away = std::exchange(away_, proof_.away());
  const auto is_back = [this](const cluster::store_life& s) {
    return members_.api_of_store(format(s.id)).has_value();
  };
  if (std::ranges::none_of(was_away, is_back)) return false;
  returned_at_ = env_.clock.boot();
  pass_due_ = true;
  return true;
}

// Returns true if partitions are in doubt although all stores are up, shortly after one returned.
bool repairer::recovering() const {
  return !lacking_.empty() && proof_.away().empty() &&
         env_.clock.boot() - returned_at_ < verifying_lasts_max;
}

bool repairer::has_heard_all(const repair_view& view) const {
  return std::ranges::all_of(roster_.roster().counted(), [&](const cluster::store_entry* e) {
    const std::string id = format(e->id);
    const auto is_it = [&id](const store_view& s) { return s.held.store_id == id; };
    return id == log_.store_id() || std::ranges::any_of(view.others, is_it);
  });
}

env::awaitable<void> repairer::passes() {
  while (true) {
    if (!judged_) judged_ = co_await judge_quarantine();
    co_await rest();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await pass();
  }
}

// Between passes; not once a store is held for gone, whose copies others have to make.
env::awaitable<void> repairer::rest() {
  const bool hurry = hurry_ || proof_.near() || recovering();
  const duration pause = hurry ? std::min(options_.repair_every, hurried) : options_.repair_every;
  const boot_time until = env_.clock.boot() + pause;
  bool woken = false;
  while (!woken && !pass_due_ && !proof_.stale() && !proof_.shaken()) {
    const duration left = until - env_.clock.boot();
    const bool stopped = co_await env::is_cancelled();
    if (stopped || left <= duration::zero()) co_return;
    if (stores_.alone() && !lacking_.empty()) show();
    woken = co_await woken_.wait_for(std::min(left, gone_look_every));
  }
}

// What it lacks is repaired elsewhere, once there was no room for it for as long as a store may be
// away before its copies are.
env::awaitable<void> repairer::tell_room() {
  const boot_time now = env_.clock.boot();
  if (!disk_.store_full()) full_since_.reset();
  if (disk_.store_full() && !full_since_) full_since_ = now;
  const bool was = roster_.self().full;
  const bool full = full_since_ && (was || now - *full_since_ >= options_.repair_after);
  if (full == was) co_return;
  const auto said = co_await roster_.set_full(full);
  if (said && full) {
    env_.log.warn(
        "the disk is still full, so other stores will hold the replicas that this store is "
        "missing");
  }
}

env::awaitable<void> repairer::pass() {
  pass_due_ = false;
  co_await tell_room();
  proof_.begin(log_.catalogue(), stores_.factor(), stores_.homes_in_other_site());
  // What others say is looked at by a pass that had begun before they were asked, and no other.
  const std::uint64_t number = proof_.number();
  repair_view view;
  view.others = co_await ask_others();
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  view.own = own_catalogue();
  view.factor = stores_.factor();
  if (proof_.number() == number) proof_.look(view);
  co_await plan(view);
  show();
  co_await announce();
  const boot_time until = env_.clock.boot() + plan_lasts;
  for (repair_task& task : plan_.tasks) {
    const bool stop = co_await env::is_cancelled();
    // What others held hours ago says little: the rest is planned anew, at once.
    const bool old = env_.clock.boot() >= until || proof_.number() != number;
    hurry_ |= old;
    if (stop || old || disk_.store_full()) break;
    hurry_ |= has_room_for(task);
    co_await mend(std::move(task));
  }
  if (proof_.number() == number) co_await proof_.ask(view.others);
  remember(std::move(view));
  co_await announce();
  show();
}

// A store that distrusts its clock calls nothing too old for the bucket, but the others know
// better: nobody will copy what they have discarded.
store_catalogue repairer::own_catalogue() const {
  store_catalogue own = log_.catalogue();
  if (log_.old_by() != wall_time{}) return own;
  const topic_floors discarded = roster_.roster().floors().discarded;
  for (catalogue_partition& p : own.partitions) {
    if (discarded.passed(p.where.window, p.topics)) p.awaits_bucket = false;
  }
  return own;
}

env::awaitable<void> repairer::plan(repair_view& view) {
  view.old = std::move(old_);
  view.homes = stores_.homes();
  view.sites = stores_.sites();
  view.full = stores_.full();
  view.awaited = awaited(view);
  view.waits = std::move(plan_.waits);
  view.under_replicated = plan_.under_replicated;
  // Of two passes: what is wanted was listed in both.
  auto gaps = gaps_.take();
  view.gaps = gaps;
  for (auto& [where, ranges] : recent_gaps_) {
    auto& all = view.gaps[where];
    all.insert(all.end(), ranges.begin(), ranges.end());
  }
  recent_gaps_ = std::move(gaps);
  plan_ = co_await env::offload(env_.loop, [&view] { return plan_repair(view); });
  hurry_ = plan_.more_to_come;
  if (has_heard_all(view)) lacks_replicas_ = plan_.lacks_replicas;
}

void repairer::show() {
  lacking_ = proof_.doubtful();
  lacking_.insert(plan_.under_replicated.begin(), plan_.under_replicated.end());
  if (stores_.alone()) lacking_.clear();  // A single store is expected to keep only one replica.
  under_replicated_.set(static_cast<double>(lacking_.size()));
}

env::awaitable<void> repairer::announce() {
  if (judged_) co_await proof_.announce();
}

env::awaitable<bool> repairer::judge_quarantine() {
  if (was_proved_ && !log_.lacks_something()) co_return true;
  const bool compared = was_proved_ && roster_.proved_since_damage();
  if (was_proved_ && !compared) {
    if (!std::exchange(said_damaged_, true)) {
      env_.log.warn(
          "some of this store's files are damaged or missing, so its query results are partial "
          "until all other stores have checked their replicas");
    }
    co_return false;
  }
  // It may be put aside only at the next start, when this one's passes would speak for it.
  if (!was_proved_ && log_.unreadable() > 0) co_return false;
  auto job = compared ? log_.begin_quarantine_compared() : log_.begin_quarantine_lost();
  if (!job) co_return false;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const auto done = log_.end_damage(std::move(*job));
  if (done) report_lost_files(env_, log_);
  if (done && compared) {
    env_.log.info("other stores hold all the lines that were in the quarantined files",
                  {{"not_known", log_.quarantined()}});
  }
  co_return done.has_value();
}

void repairer::remember(repair_view view) {
  for (auto& [id, held] : view.old) absent_[id] = std::move(held);
  old_.clear();
  std::erase_if(absent_, [this, &view](const auto& store) {
    const auto is = [&store](const store_view& s) { return s.held.store_id == store.first; };
    const auto id = parse_ulid(store.first);
    const bool counts = id && roster_.roster().counts(*id) && store.first != log_.store_id();
    return !counts || std::any_of(view.others.begin(), view.others.end(), is);
  });
  out_of_reach_ = find_out_of_reach(absent_, view);
  for (store_view& s : view.others) {
    std::string id = s.held.store_id;
    old_[std::move(id)] = std::move(s.held);
  }
  old_[log_.store_id()] = std::move(view.own);
}

env::awaitable<std::vector<store_view>> repairer::ask_others() {
  std::vector<store_view> views;
  const std::vector<cluster::member> all = members_.all();
  for (const cluster::member& m : all) {
    const std::string id = format(m.id);
    if (!in_service(m) || !has_store(m.data.role) || id == log_.store_id()) continue;
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    std::string api = format(m.data.api());
    const auto before = old_.find(id);
    const store_catalogue* known = before == old_.end() ? nullptr : &before->second;
    auto held = co_await client_.ask(api, id, known);
    if (held) {
      silent_.erase(id);
      views.push_back({std::move(api), std::move(*held)});
    } else if (silent_.insert(id).second) {
      env_.log.warn("cannot get the list of segments from a store",
                    {{"store", id}, {"api", api}, {"err", held.error().what}});
    }
  }
  co_return std::move(views);
}

// Only this store's bucket counts: it would not keep what awaits another one.
std::set<partition> repairer::awaited(const repair_view& view) const {
  std::set<partition> all;
  for (const catalogue_partition& p : view.own.partitions) {
    if (p.awaits_bucket) all.insert(p.where);
  }
  for (const store_view& s : view.others) {
    for (const catalogue_partition& p : s.held.partitions) {
      if (log_.awaits_bucket(p)) all.insert(p.where);
    }
  }
  return all;
}

// Whether retention would leave that piece here (rules K12, B4).
bool repairer::would_keep(const repair_task& task, const catalogue_segment& piece) const {
  return task.awaits_bucket || (!log_.floors().passed(task.where.window, task.topics) &&
                                log_.has_room_for(task.where, task.topics, piece.bytes));
}

bool repairer::has_room_for(const repair_task& task) const {
  return std::any_of(task.copies.begin(), task.copies.end(), [&](const repair_copy& from) {
    return std::any_of(from.segments.begin(), from.segments.end(),
                       [&](const auto& s) { return would_keep(task, s); });
  });
}

env::awaitable<void> repairer::mend(repair_task task) {
  forget_let_go(task);
  progress done;
  std::uint64_t wanted = 0;
  const auto idle = [&](const repair_copy& from, const catalogue_segment& s) {
    return still_here(task.where, from, s) || pauses(from, s) ||
           log_.has_piece(task.where, s.hash) || !would_keep(task, s);
  };
  for (const repair_copy& from : task.copies) {
    for (const catalogue_segment& s : from.segments) wanted += idle(from, s) ? 0 : 1;
  }
  if (wanted == 0) co_return;
  const boot_time begun = env_.clock.boot();
  const std::string where = format(task.where);
  env_.log.info("copying missing segments of a partition",
                {{"partition", where}, {"pieces", wanted}});
  for (const repair_copy& from : task.copies) {
    // The next store's pieces hold most of what has just come; what they hold beside it is seen
    // once this is merged.
    if (done.pieces > 0 && done.failures == 0) break;
    for (const catalogue_segment& s : from.segments) {
      if (pauses(from, s)) ++done.failures;
      if (idle(from, s)) continue;
      const outcome o = co_await take(task.where, from, s, done);
      if (o == outcome::failed) ++done.failures;
    }
  }
  env_.log.info("copied missing segments of a partition",
                {{"partition", where},
                 {"pieces", done.pieces},
                 {"bytes", done.bytes},
                 {"failures", done.failures},
                 {"took", format_duration(env_.clock.boot() - begun)}});
}

env::awaitable<repairer::outcome> repairer::take(partition where, const repair_copy& from,
                                                 const catalogue_segment& piece, progress& done) {
  const bool stopped = co_await env::is_cancelled();
  if (stopped || disk_.store_full()) co_return outcome::passed_over;
  const auto copied = co_await fetch(where, from, piece);
  if (copied) {
    note_fetched(piece.hash);
    segments_.add();
    bytes_.add(static_cast<double>(*copied));
    if (plan_.share) plan_.share->note_copied(*copied);
    ++done.pieces;
    done.bytes += *copied;
    co_return outcome::taken;
  }
  const bool ended = co_await env::is_cancelled();
  // It has been compacted away there, and is listed under other names.
  if (ended || copied.error().code == errc::not_found) co_return outcome::passed_over;
  note_refusal(from, piece, copied.error());
  co_return outcome::failed;
}

env::awaitable<result<std::uint64_t>> repairer::fetch(partition where, const repair_copy& from,
                                                      const catalogue_segment& piece) {
  const duration limit = copy_patience(pace_, piece.bytes);
  auto copying = copier_.copy(where, piece.hash, piece.name, from.api, &pace_);
  co_return co_await env::with_timeout(env_.loop, limit, "copying a segment", std::move(copying));
}

bool repairer::pauses(const repair_copy& from, const catalogue_segment& piece) const {
  const auto at = refused_.find(std::make_pair(from.store, piece.hash));
  return at != refused_.end() && env_.clock.boot() < at->second;
}

void repairer::note_refusal(const repair_copy& from, const catalogue_segment& piece,
                            const error& why) {
  failures_.add();
  const bool unsound = why.code == errc::corruption || why.code == errc::invalid;
  const auto key = std::make_pair(from.store, piece.hash);
  if (!refused_.contains(key)) {
    env_.log.warn("repair: cannot copy a segment",
                  {{"piece", piece.name}, {"from", from.store}, {"err", why.what}});
  }
  if (refused_.size() >= refused_pieces_max) refused_.clear();
  // One that is bad there is made good within -store.repair-after, if ever.
  const duration mended = std::clamp(options_.repair_after, retry_pause, unsound_pause_max);
  refused_[key] = env_.clock.boot() + (unsound ? mended : retry_pause);
}

// What was let go of since is news again, with all that came beside it: the first piece that comes
// back may span as many ids as the others.
void repairer::forget_let_go(const repair_task& task) {
  bool gone = false;
  for (const repair_copy& from : task.copies) {
    for (const catalogue_segment& s : from.segments) {
      gone |= fetched_.contains(s.hash) && !still_here(task.where, from, s);
    }
  }
  for (const repair_copy& from : task.copies) {
    for (const catalogue_segment& s : from.segments) {
      if (gone) fetched_.erase(s.hash);
    }
  }
}

// Records that were left out because only this store lists them count as here (rule E8).
bool repairer::still_here(const partition& where, const repair_copy& from,
                          const catalogue_segment& piece) const {
  if (!fetched_.contains(piece.hash)) return false;
  const catalogue_partition own = log_.describe(where).value_or(catalogue_partition());
  const erased_ptr listed = log_.erasures().in_force()->listed;
  if (!from.comparable && listed->closes_some(piece.min, piece.max)) return true;
  const std::uint64_t left_out = from.comparable ? 0 : listed->within(piece.min, piece.max).size();
  return own.records_within(piece.min, piece.max) + left_out >= piece.records &&
         own.labelled_within(piece.min, piece.max) + left_out >= piece.labelled;
}

void repairer::note_fetched(const hash128& hash) {
  if (!fetched_.insert(hash).second) return;
  fetched_order_.push_back(hash);
  if (fetched_order_.size() <= fetched_pieces_max) return;
  fetched_.erase(fetched_order_.front());
  fetched_order_.pop_front();
}

out_of_reach find_out_of_reach(const std::map<std::string, store_catalogue>& absent,
                               const repair_view& there) {
  std::map<partition, std::uint64_t> missed;  // records in the largest copy
  const auto held = [&there](const partition& where) {
    return there.own.find(where) != nullptr ||
           std::any_of(there.others.begin(), there.others.end(),
                       [&](const store_view& s) { return s.held.find(where) != nullptr; });
  };
  for (const auto& [store, catalogue] : absent) {
    for (const catalogue_partition& p : catalogue.partitions) {
      const bool too_old = !p.awaits_bucket && there.own.passed(p.where.window, p.topics);
      // It may have been erased since that store was last heard (rule E7).
      const std::uint64_t listed =
          there.own.erased_in(p.where.window).count - there.own.closed.count;
      const std::uint64_t known = p.unchecked ? 0 : p.erased.count - catalogue.closed.count;
      const bool erased = listed > 0 && listed >= p.digest.count + known;
      if (too_old || erased || held(p.where)) continue;
      std::uint64_t& records = missed[p.where];
      records = std::max(records, p.digest.count);
    }
  }
  out_of_reach all;
  if (missed.empty()) return all;
  all.partitions = missed.size();
  all.oldest = missed.begin()->first.window;
  all.newest = missed.rbegin()->first.window;
  for (const auto& [where, records] : missed) all.records += records;
  return all;
}

}  // namespace oklog::node
