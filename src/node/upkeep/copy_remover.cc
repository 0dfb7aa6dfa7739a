#include "node/upkeep/copy_remover.h"

#include <algorithm>

#include "oklog/base/backoff.h"
#include "oklog/base/invariant.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/segment/names.h"
#include "oklog/store/erasure_checks.h"

namespace oklog::node {
namespace {

constexpr duration refused_pause_max = std::chrono::hours(1);
constexpr std::size_t held_max = 10'000;  // partitions that wait for their two minutes

// Returns true if the store goes on keeping and repairing its replica. This can be so even before
// its retention cutoffs, if a retention period was raised or the cutoffs were rebuilt from the
// trash after the roster was lost (rule K12).
bool keeps_and_repairs(const store_log& log, const catalogue_partition& p) {
  return !log.floors().passed(p.where.window, p.topics) && log.has_room_for(p.where, p.topics, 0);
}

}  // namespace

copy_remover::copy_remover(env::environment env, const store_options& options, store_log& log,
                           const holders& stores, roster_keeper& roster, const membership& members,
                           known_gaps& gaps, metrics_registry& registry)
    : env_(env),
      options_(options),
      log_(log),
      stores_(stores),
      roster_(roster),
      members_(members),
      client_(env),
      question_(env, options, log, members),
      gaps_(gaps),
      releasing_(registry.make_gauge(
          "oklog_store_releasing_partitions",
          "Partitions whose replica this store is in the process of deleting.")) {}

env::awaitable<void> copy_remover::run() {
  return env::every(
      env_.loop, options_.repair_every, [this] { return pass_and_count(); },
      env::first_run::after_pause);
}

env::awaitable<void> copy_remover::pass_and_count() {
  co_await pass();
  releasing_.set(static_cast<double>(log_.marked().size()));
}

env::awaitable<void> copy_remover::pass() {
  const std::vector<std::string> homes = stores_.homes();
  const site_map sites = stores_.sites();
  const unsigned factor = stores_.factor();
  const store_catalogue own = log_.catalogue();
  std::erase_if(held_, [&own](const auto& h) { return own.find(h.first) == nullptr; });
  for (const catalogue_partition& p : own.partitions) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    std::vector<std::string> ranked = rank_stores(p.where, homes, sites);
    const auto last = ranked.begin() + std::min<std::ptrdiff_t>(factor, std::ssize(ranked));
    const bool home = std::find(ranked.begin(), last, log_.store_id()) != last;
    const bool stays = home || ranked.size() < factor;
    if (stays) {
      held_.erase(p.where);
      if (p.releasing) (void)co_await mark(p.where, false);
    } else if (held_.contains(p.where)) {
      const bool due = held_[p.where].until <= env_.clock.boot() && !p.unchecked;
      if (due) co_await let_go(p.where, ranked);
    } else {
      co_await look_at(p, std::move(ranked));
    }
  }
  const bool draining = stores_.draining();
  const bool empty = own.partitions.empty() && log_.segments() == 0;
  if (draining && empty && !was_draining_) {
    env_.log.info(
        "the store is drained and can be stopped, because other stores now hold all its data");
  }
  was_draining_ = draining && empty;
}

env::awaitable<void> copy_remover::look_at(catalogue_partition p, std::vector<std::string> ranked) {
  if (p.releasing) {
    // Marked before this process began: what was confirmed then is not known any more.
    (void)co_await mark(p.where, false);
    co_return;
  }
  const auto put_off_until = pauses_.find(p.where);
  const bool waits =
      put_off_until != pauses_.end() && env_.clock.boot() < put_off_until->second.until;
  // With unchecked files it may count listed records, which nobody else has any more (rule E7).
  if (waits || p.damaged || p.unchecked || held_.size() >= held_max) co_return;
  // What is still written to is released once it is over; a store that drains is not written to.
  if (!p.settled && !stores_.draining()) co_return;
  // Before anything is marked: may it be worth it?
  const auto seen = sound_copy(p.where);
  if (!seen) co_return;
  const consent likely = co_await who_hold(*seen, ranked, true);
  if (likely.by.empty()) {
    put_off(p.where);
    co_return;
  }
  const bool marked = co_await mark(p.where, true);
  if (!marked) co_return;
  const auto own = sound_copy(p.where);
  confirmed c;
  if (own) c.given = co_await who_hold(*own, ranked, false);
  if (c.given.by.empty()) {
    put_off(p.where);
    (void)co_await mark(p.where, false);
    co_return;
  }
  for (const segment_ptr& s : own->segments) c.names.push_back(s->name);
  c.until = env_.clock.boot() + options_.release_hold;
  held_[p.where] = std::move(c);
}

std::optional<copy_remover::own_copy> copy_remover::sound_copy(const partition& where) const {
  auto held = log_.describe(where);
  if (!held || held->damaged || held->segments.empty()) return std::nullopt;
  return own_copy{std::move(*held), log_.sound_members(where)};
}

env::awaitable<copy_remover::consent> copy_remover::who_hold(const own_copy& own,
                                                             std::vector<std::string> ranked,
                                                             bool by_digest_alone) {
  const std::set<std::string> full = stores_.full();
  const unsigned wanted = stores_.factor();
  consent found;
  const site_map sites = stores_.sites();
  while (found.by.size() < std::min<std::size_t>(wanted, ranked.size())) {
    // Without one that was passed over, the next of its site moves up (rule K37).
    ranked = rank_stores(own.held.where, std::move(ranked), sites);
    const std::string store = ranked[found.by.size()];
    // With those that are passed over, it is a home itself.
    if (store == log_.store_id()) break;
    const auto said = co_await ask(store, own, by_digest_alone);
    if (!said) break;  // our own copy, of which nobody else can say anything
    // Where it is too old, it is as good as held (rule K12): a drain must come to an end.
    const bool too_old = *said == api::holding::expired && !stores_.draining();
    const bool no = *said == api::holding::no || too_old;
    if (no && !full.contains(store)) break;
    if (no) {
      std::erase(ranked, store);
      continue;
    }
    found.by.push_back(store);
    found.too_old |= *said == api::holding::expired;
  }
  if (found.by.size() < wanted || breaks_site_proof(found.by)) found = {};
  INVARIANT(found.by.empty() || std::set(found.by.begin(), found.by.end()).size() >= wanted,
            "R2: N different stores confirm a surplus replica");
  co_return found;
}

// Rule K38: the last copies may lie in one site only once nobody believes otherwise.
bool copy_remover::breaks_site_proof(const std::vector<std::string>& left) const {
  std::vector<ulid> ids;
  bool believed = false;
  for (const std::string& store : left) {
    ids.push_back(parse_ulid(store).value());
    believed |= roster_.roster().store(ids.back())->spread != cluster::site_proof::none;
  }
  return believed && in_one_site(roster_.roster(), ids);
}

env::awaitable<result<api::holding>> copy_remover::ask(std::string store, const own_copy& own,
                                                       bool by_digest_alone) {
  if (has_moved_to_bucket(store, own.held)) co_return api::holding::yes;
  const api::holding said = co_await ask_digest(store, own.held);
  const bool last_word = said == api::holding::no || said == api::holding::expired;
  if (last_word || by_digest_alone) co_return said;
  // Two sums are equal and the sets are not only where one of them counts a record twice.
  if (said == api::holding::yes && own.held.settled) co_return said;
  CO_TRY_LET(const bool holds, co_await question_.ask(store, own.segments));
  co_return holds ? api::holding::yes : api::holding::no;
}

env::awaitable<api::holding> copy_remover::ask_digest(std::string store,
                                                      const catalogue_partition& own) {
  const auto api = members_.api_of_store(store);
  if (!api) co_return api::holding::no;
  const set_digest labels = own.labels.value_or(set_digest{});
  const auto said = co_await client_.ask_digest(*api, store, own.where, own.digest, labels);
  if (!said) co_return api::holding::no;
  // What the bucket lacks is too old for nobody (rule B4): only its records count.
  if (log_.awaits_bucket(own)) {
    co_return *said == api::holding::expired ? api::holding::unknown : *said;
  }
  const bool too_old = *said == api::holding::no && is_too_old_for(store, own);
  co_return too_old ? api::holding::expired : *said;
}

// The question names no topics, so the other store can only say what is too old for all of them.
bool copy_remover::is_too_old_for(const std::string& store, const catalogue_partition& p) const {
  const cluster::store_entry* e = roster_.roster().store(parse_ulid(store).value());
  return e != nullptr && e->removed && e->removed->discarded.passed(p.where.window, p.topics);
}

// Otherwise a drain would wait for this store's own retention, which may be paused.
bool copy_remover::has_moved_to_bucket(const std::string& store,
                                       const catalogue_partition& p) const {
  const cluster::store_entry* e = roster_.roster().store(parse_ulid(store).value());
  return stores_.draining() && e != nullptr && e->removed &&
         e->removed->off_disk.passed(p.where.window, p.topics) && log_.safe_in_bucket(p);
}

env::awaitable<bool> copy_remover::mark(partition where, bool on) {
  if (log_.marked().contains(where) == on) co_return true;
  auto job = log_.begin_mark(where, on);
  if (!job) co_return false;
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const auto done = log_.end_mark(std::move(*job));
  co_return done.has_value();
}

env::awaitable<void> copy_remover::let_go(partition where, std::vector<std::string> ranked) {
  const confirmed c = std::move(held_[where]);
  held_.erase(where);
  // Who said yes may have lost its disk since, or be no home any more; the digest alone is enough
  // of those only who were asked for the records.
  const auto own = sound_copy(where);
  bool there = own.has_value();
  if (there) {
    // Those with a full disk that said no then were passed over.
    std::erase_if(ranked, [&c, full = stores_.full()](const std::string& s) {
      return full.contains(s) &&
             std::find(c.given.by.begin(), c.given.by.end(), s) == c.given.by.end();
    });
    there = co_await who_hold(*own, ranked, true) == c.given;
  }
  if (there && c.given.too_old) there = co_await raise_floor(own->held);
  if (!there) {
    REACHED("K13: a surplus replica was kept after the second check");
    put_off(where);
    (void)co_await mark(where, false);
    co_return;
  }
  auto job = log_.begin_release(c.names);
  if (!job) {
    // It was merged, or its time is over: it is asked about anew.
    (void)co_await mark(where, false);
    co_return;
  }
  INVARIANT(log_.marked().contains(where), "K13: a surplus replica is marked before it is deleted");
  INVARIANT(env_.clock.boot() >= c.until, "K13: a surplus replica is deleted only after the wait");
  INVARIANT(!c.given.by.empty() && std::ranges::count(c.given.by, log_.store_id()) == 0,
            "K13: a surplus replica is deleted only if other stores have confirmed it");
  co_await env::offload(env_.loop, [&job] { job->run(); });
  const bool gone = log_.end_release(std::move(*job));
  if (gone) {
    const char* why = c.given.too_old
                          ? "deleted a partition that has expired on the other stores"
                          : "deleted a surplus replica of a partition that other stores hold";
    env_.log.info(why, {{"partition", format(where)}, {"segments", c.names.size()}});
    pauses_.erase(where);
  }
  // What has come in meanwhile, or could not be moved, is asked about anew.
  (void)co_await mark(where, false);
}

// That an hour was too old for others is their clocks' word of this moment. Once it has cost a
// copy, every answer has to say so, whatever their clocks say later (rule K12).
env::awaitable<bool> copy_remover::raise_floor(const catalogue_partition& p) {
  log_.remember_removed(p.where.window + 1, p.topics);
  const auto told = co_await roster_.write_floors();
  co_return told.has_value();
}

void copy_remover::put_off(const partition& where) {
  pause& p = pauses_[where];
  p.until =
      env_.clock.boot() + backoff(options_.release_hold / 2, refused_pause_max).after(p.refusals++);
}

bool copy_remover::may_confirm(const partition& where) const {
  return !stores_.draining() && !log_.marked().contains(where);
}

api::holding copy_remover::has_digest(const partition& where, const set_digest& digest,
                                      const set_digest& labels) const {
  const auto own = log_.describe(where);
  const bool before_cutoffs = !stores_.draining() && where.window < log_.promised().lowest();
  if (before_cutoffs && !(own && keeps_and_repairs(log_, *own))) return api::holding::expired;
  if (!may_confirm(where) || !own || own->damaged) return api::holding::no;
  // Records that it counts twice only raise its number: with fewer it lacks some.
  if (own->digest.count < digest.count) return api::holding::no;
  const bool same_labels = labels.count == 0 || own->labels == labels;
  const bool same = own->settled && own->digest == digest && same_labels;
  INVARIANT(!log_.marked().contains(where) && !own->damaged,
            "K13: a store does not vouch for a marked or damaged replica");
  return same ? api::holding::yes : api::holding::unknown;
}

env::awaitable<api::holding> copy_remover::has_records(partition where, some_records records) {
  if (!may_confirm(where)) co_return api::holding::no;
  const std::vector<segment_ptr> sound = log_.sound_members(where);
  const erased_ptr listed = log_.erasures().in_force()->listed;
  const auto look = [&] { return hold(sound, records, *listed); };
  const auto held = co_await env::offload(env_.loop, look, env::lane::upkeep);
  if (held && !*held) gaps_.note(where, records.min, records.max);
  if (!held) {
    env_.log.warn("cannot look up the lines that another store wants to compare",
                  {{"partition", format(where)}, {"err", held.error().what}});
  }
  // It may have been marked while it was looked for.
  if (!held || !*held || !may_confirm(where)) co_return api::holding::no;
  INVARIANT(!log_.marked().contains(where), "K13: a store does not vouch for a marked replica");
  co_return api::holding::yes;
}

}  // namespace oklog::node
