#include "node/cluster/roster_keeper.h"

#include <algorithm>
#include <tuple>

#include "node/cluster/ask_members.h"
#include "node/cluster/future_cutoffs.h"
#include "node/cluster/gossip.h"
#include "oklog/base/invariant.h"
#include "oklog/base/json.h"
#include "oklog/cluster/node_name.h"
#include "oklog/cluster/rules.h"
#include "oklog/env/state_file.h"
#include "oklog/query/query.h"
#include "oklog/store/retention.h"

namespace oklog::node {

namespace {

constexpr duration compare_first = std::chrono::seconds(1);
constexpr duration retirement_patience = std::chrono::seconds(3);

// Returns true if the store in `dir` has stored lines and has met other nodes. A single node needs
// no earlier roster, and restoring one by copying files involves deleting it.
bool has_served_in_cluster(env::filesystem& fs, const std::string& dir) {
  const auto memory = env::read_state(fs, dir + "/" + cluster_memory_name, api::roster_bytes_max);
  if (!memory || list_in(parse_json(memory->json), "members").empty()) return false;
  const auto files = fs.list(dir);
  const auto is_segment = [](const env::dir_entry& e) { return e.name.ends_with(".flushed"); };
  return files && std::ranges::any_of(*files, is_segment);
}

}  // namespace

roster_keeper::roster_keeper(env::environment env, membership& members, options o,
                             metrics_registry& registry)
    : env_(env),
      members_(members),
      options_(std::move(o)),
      since_(env.clock.boot()),
      client_(env),
      file_(env, roster_name, *this),
      admitted_(registry.make_gauge(
          "oklog_store_admitted",
          "1 if the other stores have admitted this store, so that its replicas count.")),
      counted_(registry.make_gauge("oklog_store_counted_stores",
                                   "Number of stores that a complete query result must account "
                                   "for, including stores that are down.")),
      gone_(registry.make_gauge("oklog_store_gone_stores",
                                "Number of stores that this store considers lost, and whose "
                                "replicas are therefore being replaced.")),
      clock_report_(env, registry),
      proved_(registry.make_gauge("oklog_store_proved_copies",
                                  "Confirmed number of replicas. Query results are complete while "
                                  "fewer stores than this are down.")) {}

env::awaitable<result<>> roster_keeper::open() {
  file_.set_directory(options_.dir);
  const std::string path = file_.path();
  state_text text;
  const auto load = [&]() -> result<cluster::roster> {
    TRY_LET(text, env::read_state(env_.fs, path, 2 * api::roster_bytes_max));
    return api::parse_roster(text.json);
  };
  auto read = co_await env::offload(env_.loop, load);
  if (read) {
    kept_ = std::move(*read);
    // If the checksum is right, it is the clock that is wrong.
    if (!text.verified && reject_future_cutoffs(kept_)) text.json = api::to_json(kept_);
  } else if (read.error().code == errc::corruption) {
    const auto move = [&] { return env::set_aside_state(env_.fs, options_.dir, roster_name); };
    CO_TRY(co_await env::offload(env_.loop, move));
    env_.log.error(
        "roster.json is damaged, so this node will fetch it from the other stores. If there are no "
        "other stores, follow the advice of `oklog status`",
        {{"put_aside", path + env::damaged_state_suffix}});
  } else if (read.error().code != errc::not_found) {
    co_return with_context(path, read.error());
  } else {
    const auto mark = [&]() -> result<> {
      if (env::has_damaged_state(env_.fs, path)) return {};
      if (!has_served_in_cluster(env_.fs, options_.dir)) return {};
      env_.log.error("roster.json is missing, so this node treats it as damaged", {{"path", path}});
      const std::string name = std::string(roster_name) + env::damaged_state_suffix;
      return env::write_file(env_.fs, options_.dir, name, "");
    };
    CO_TRY(co_await env::offload(env_.loop, mark));
  }
  const auto look = [&] { return env::has_damaged_state(env_.fs, path); };
  file_damaged_ = co_await env::offload(env_.loop, look);
  if (kept_.store(options_.own) != nullptr) {
    on_disk_.emplace(text.json);
    restored_ = self().starts > options_.starts;
    // An entry that was started anew after the roster was lost is older than the other stores' copy
    // of it, but that does not mean that the directory was restored.
    const bool is_placeholder = file_damaged_ && self().epoch == 1;
    if (!is_placeholder) {
      opened_ = {self().epoch, self().revision};
      const auto now = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
      first_revision_ = std::max(self().revision + 1, now);
    }
  } else {
    cluster::store_entry e;
    e.id = options_.own;
    kept_.put(std::move(e));
  }
  // A start that could not be counted has the number of the one before.
  if (options_.damaged) {
    damaged_start_ = std::max(options_.starts, self().damaged_start + 1);
  }
  co_return result<>{};
}

bool roster_keeper::reject_future_cutoffs(cluster::roster& r) {
  if (!clear_future_cutoffs(r, env_.clock.now() + clock_lead_)) return false;
  if (!std::exchange(future_cutoff_logged_, true)) {
    env_.log.warn("a roster contains a retention cutoff in the future, which is being ignored");
  }
  return true;
}

std::string roster_keeper::damaged_file() const {
  return file_damaged_ ? file_.path() + env::damaged_state_suffix : "";
}

// The damaged file is what keeps the problem alive across restarts, so it is deleted once replaced.
env::awaitable<void> roster_keeper::check_damage() {
  if (!file_damaged_) co_return;
  const auto is_source = [this](const ulid& id) {
    const cluster::store_entry* const e = kept_.store(id);
    return e != nullptr && e->admitted && e->introduced;
  };
  const bool replaced = std::ranges::any_of(file_.confirmed(), is_source);
  const std::string path = file_.path();
  const auto look = [&] {
    if (replaced) (void)env_.fs.remove(path + env::damaged_state_suffix);
    return env::has_damaged_state(env_.fs, path);
  };
  file_damaged_ = co_await env::offload(env_.loop, look);
}

void roster_keeper::open_site(std::string site) {
  site_ = std::move(site);
  publish_sites();
  if (!opened_ || site_ == self().site) return;
  damaged_start_ = std::max(options_.starts, self().damaged_start + 1);
  env_.log.info(
      "this store's site has changed, so all stores will check the placement of their replicas "
      "again",
      {{"was", self().site}, {"is", site_}});
}

void roster_keeper::publish_sites() {
  members_.set_sites(kept_);
  members_.set_stores_unannounced(self().spread == cluster::site_proof::withdrawn);
}

env::awaitable<void> roster_keeper::run() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (restored_) {
      if (on_restored_) on_restored_();
      break;
    }
    const std::uint64_t members = members_.version();
    co_await part_with_twin();
    co_await keep([this](cluster::roster& r) { return take_news(r); });
    if (on_disk_) co_await file_.exchange_with_some(other_stores());
    if (restored_) continue;
    co_await check_damage();
    co_await tell_another_site();
    look_at_clock();
    const auto common_ms = unix_ms(env_.clock.now() + clocks_.error());
    members_.set_since(kept_, static_cast<std::uint64_t>(common_ms));
    admitted_.set(self().admitted ? 1 : 0);
    counted_.set(static_cast<double>(kept_.counted().size()));
    gone_.set(static_cast<double>(self().gone.size()));
    proved_.set(kept_.proved_copies());
    if (members == members_.version()) co_await file_.pause(members_.changed(), fixed_pause());
  }
}

void roster_keeper::look_at_clock() {
  if (clocks_.heard_any()) clocks_heard_ = env_.clock.boot();
  // A store that was removed right after it went down may never have been in `absent_`.
  for (const ulid& id : clocks_.known()) {
    const cluster::member* m = members_.find(id);
    if (m == nullptr || !in_service(*m) || !has_store(m->data.role)) clocks_.forget(id);
  }
  clocks_.look(env_.clock.now(), env_.clock.boot());
  clock_report_.say(clocks_.median());
}

std::optional<duration> roster_keeper::sure_clock_offset() const {
  const bool others = kept_.counted().size() > 1;
  // A store that runs and does not answer may refuse this one because of its clock.
  const auto runs = [this](const cluster::member& m) { return in_service(m) && takes_part(m); };
  const bool waits = env_.clock.boot() - std::max(since_, clocks_heard_) < clock_freeze ||
                     !members_.others(runs).empty();
  if (others && waits && !clocks_.heard_any()) return std::nullopt;
  return clocks_.earlier();
}

std::optional<duration> roster_keeper::fixed_pause() const {
  if (!queue_told()) return exchanged_file::shortest_pause;
  if (settled()) return exchanged_file::longest_pause;
  return std::nullopt;
}

// Nothing is known that an exchange would bring forward.
bool roster_keeper::settled() const {
  if (!self().admitted || !members_.doubt().empty()) return false;
  for (const cluster::member& m : members_.all()) {
    if (!in_service(m) || !takes_part(m) || m.id == options_.own) continue;
    const cluster::store_entry* e = kept_.store(m.id);
    if (e == nullptr || !e->admitted || !file_.confirmed().contains(m.id)) return false;
    if (wants_columns(columns_) && e->columns == cluster::column_choice::none &&
        keeps_up(m, cluster::columns_format)) {
      return false;  // a new store, which is about to follow
    }
  }
  return true;
}

env::awaitable<result<bool>> roster_keeper::change(change_fn fn) {
  cluster::roster next;
  std::optional<api::written_roster> text;
  exchanged_file::change_steps steps;
  steps.prepare = [&] {
    next = kept_;
    return fn(next);
  };
  steps.encode = [&]() -> result<std::optional<std::string>> {
    text.emplace(api::to_json(next));
    if (text->json->size() > api::roster_bytes_max) {
      return fail(errc::invalid, "the roster would be too large to read at the next start");
    }
    return std::optional(*text->json);
  };
  steps.commit = [&] {
    kept_ = std::move(next);
    on_disk_ = std::move(text);
    failing_ = false;
    publish_sites();
  };
  auto changed = co_await file_.change(steps);
  if (!changed && changed.error().code != errc::cancelled && !std::exchange(failing_, true)) {
    env_.log.error("cannot write the roster", {{"err", changed.error().what}});
  }
  co_return changed;
}

env::awaitable<void> roster_keeper::keep(change_fn fn) {
  (void)co_await change(std::move(fn));
}

bool roster_keeper::is_other_store(const cluster::member& m) const {
  return in_service(m) && has_store(m.data.role) && m.id != options_.own;
}

std::vector<cluster::member> roster_keeper::other_stores() const {
  return members_.others([this](const cluster::member& m) { return is_other_store(m); });
}

env::awaitable<result<bool>> roster_keeper::pull(ulid peer, std::string api) {
  const std::uint64_t epoch = self().epoch;
  CO_TRY_LET(auto got, co_await client_.look(std::move(api), peer, *on_disk_));
  const hash128 theirs = got.hash;
  co_await take(peer, epoch, std::move(got));
  const bool stopped = co_await env::is_cancelled();
  co_return stopped || theirs == on_disk_->hash;
}

env::awaitable<result<>> roster_keeper::push(ulid peer, std::string api) {
  const std::uint64_t epoch = self().epoch;
  CO_TRY_LET(auto got, co_await client_.tell(std::move(api), peer, *on_disk_));
  co_await take(peer, epoch, std::move(got));
  co_return result<>{};
}

void roster_keeper::report_failure(const ulid& peer, const std::string& api, const error& why) {
  members_.report_failed_request(peer);
  env_.log.warn("cannot exchange rosters with another store",
                {{"store", format(peer)}, {"api", api}, {"err", why.what}});
}

// `epoch`: ours, when it was asked.
env::awaitable<void> roster_keeper::take(ulid store, std::uint64_t epoch,
                                         api::roster_client::answer got) {
  clocks_.look(env_.clock.now(), env_.clock.boot());
  if (got.clock_offset) clocks_.note(store, *got.clock_offset);
  clock_lead_ = std::max(clock_lead_, got.clock_offset.value_or(duration::zero()));
  if (got.theirs) reject_future_cutoffs(*got.theirs);
  const cluster::roster* const theirs = got.theirs ? &*got.theirs : nullptr;
  const cluster::store_entry* us = theirs ? theirs->store(options_.own) : nullptr;
  const bool known = theirs == nullptr || (us != nullptr && us->epoch == epoch);
  // First: who has confirmed nothing yet may have been put back from a copy.
  if (theirs != nullptr) look_for_own(*theirs);
  if (known && epoch == self().epoch) file_.confirm(store);
  if (theirs == nullptr) co_return;
  const cluster::formats needed = members_.in_force();
  co_await keep([&](cluster::roster& r) { return r.merge(*theirs, options_.own, needed); });
}

// What others remember of this store is the one sign that it was restored from a copy, and they
// forget that for what it says now: so it asks one of them first, for a second at most.
result<api::written_roster> roster_keeper::written() const {
  duration met{};
  for (const cluster::member& m : members_.all()) {
    if (is_other_store(m)) met = std::max(met, env_.clock.boot() - m.since);
  }
  const bool compares = opened_ && file_.confirmed().empty() && kept_.counted().size() > 1;
  if (compares && met < compare_first) {
    return fail(errc::unavailable,
                "this store has just started and is still comparing its list of stores with the "
                "other nodes");
  }
  return on_disk();
}

result<api::written_roster> roster_keeper::on_disk() const {
  if (!on_disk_)
    return fail(errc::unavailable, "this store has not saved its list of stores to disk yet");
  return *on_disk_;
}

env::awaitable<result<api::written_roster>> roster_keeper::exchange(cluster::roster theirs) {
  reject_future_cutoffs(theirs);
  look_for_own(theirs);
  const cluster::formats needed = members_.in_force();
  const auto done =
      co_await change([&](cluster::roster& r) { return r.merge(theirs, options_.own, needed); });
  if (!done) co_return done.error();
  co_return on_disk();
}

env::awaitable<result<>> roster_keeper::change_self(std::function<void(cluster::store_entry&)> fn) {
  const auto done = co_await change([this, &fn](cluster::roster& r) {
    cluster::store_entry e = *r.store(options_.own);
    const cluster::store_entry was = e;
    fn(e);
    if (e == was) return false;
    count_change(e);
    return r.put(std::move(e));
  });
  if (!done) co_return done.error();
  co_return result<>{};
}

env::awaitable<void> roster_keeper::note_low_water(ulid ingester, cluster::low_water low,
                                                   boot_time asked) {
  members_.marks().note(ingester, low, asked);
  const auto at = kept_.ingesters().find(ingester);
  if (at == kept_.ingesters().end() || low.ms >= at->second.low_water.ms) co_return;
  cluster::ingester_entry e = at->second;
  e.low_water = low;
  co_await keep([&e](cluster::roster& r) { return r.put(e); });
}

// A mark that was saved as an ingester's last word outlives this process, so that ingester is not
// released. Nor is this node's own ingester, because miss_queue() relies on its saved mark.
env::awaitable<std::vector<std::string>> roster_keeper::withdraw_marks() {
  members_.marks().withdraw();
  std::vector<std::string> released;
  if (restored_) co_return released;
  // This also waits for a write in progress, which may be saving a mark.
  const auto saved = co_await change([this](cluster::roster& r) { return take_news(r); });
  if (!saved) co_return released;
  for (const cluster::member& m : members_.others()) {
    const auto entry = kept_.ingesters().find(m.id);
    const bool relied_on = entry != kept_.ingesters().end() && entry->second.oldest_ms() > 0;
    if (has_ingest(m.data.role) && in_service(m) && !relied_on) {
      released.push_back(format(m.data.api()));
    }
  }
  co_return released;
}

env::awaitable<result<counted_write>> roster_keeper::begin_write(unsigned copies) {
  counted_write w(copies_written_, copies);
  least_since_pass_ = std::min(least_since_pass_, copies);
  // A write under way may be raising it.
  if (file_.writing() || self().proved > copies) {
    CO_TRY(co_await change_self([&](cluster::store_entry& e) {
      e.proved = std::min(e.proved, static_cast<std::uint8_t>(copies));
    }));
  }
  co_return std::move(w);
}

env::awaitable<result<counted_write>> roster_keeper::begin_write_in_one_site() {
  counted_write w(one_site_writes_, 1);
  one_site_since_pass_ = true;
  CO_TRY(co_await change_self([](cluster::store_entry& e) { e.withdraw_site_proof(); }));
  co_await tell_another_site();
  co_return std::move(w);
}

// Rule K38. One store is enough: an answer that misses only this site has that store's roster.
env::awaitable<void> roster_keeper::tell_another_site() {
  if (self().spread != cluster::site_proof::withdrawn) co_return;
  const cluster::store_entry told = self();
  if (other_sites_count(kept_, told.id)) {
    std::vector<cluster::member> others = other_stores();
    std::erase_if(others, [&](const cluster::member& m) {
      return !kept_.counts(m.id) || kept_.store(m.id)->site == told.site;
    });
    if (others.empty()) co_return;
    env_.random.shuffle(others);
    const auto taken = co_await tell(others.front().id, format(others.front().data.api()));
    const bool stopped = co_await env::is_cancelled();
    if (!taken || stopped || kept_.given_up(told.life())) co_return;
  }
  (void)co_await change_self([&told](cluster::store_entry& e) {
    if (e.revision == told.revision) e.spread = cluster::site_proof::none;
  });
}

// Not before others may have seen that start.
bool roster_keeper::proved_since_damage() const {
  return self().damaged_start == damaged_start_ && kept_.proved_since_damage(options_.own);
}

void roster_keeper::begin_pass() {
  least_since_pass_ = copies_written_.empty() ? no_write : *copies_written_.begin();
  one_site_since_pass_ = !one_site_writes_.empty();
}

env::awaitable<result<>> roster_keeper::announce_pass(unsigned copies,
                                                      std::vector<cluster::store_life> knew,
                                                      std::map<ulid, std::uint64_t> saw,
                                                      bool spread) {
  co_return co_await change_self([&](cluster::store_entry& e) {
    e.proved = static_cast<std::uint8_t>(std::min(copies, least_since_pass_));
    e.clean_knew = knew;
    e.clean_saw = saw;
    e.withdraw_site_proof();
    if (spread && !one_site_since_pass_) e.spread = cluster::site_proof::given;
  });
}

env::awaitable<result<>> roster_keeper::set_draining(bool on) {
  co_return co_await change_self([&](cluster::store_entry& e) { e.draining = on; });
}

env::awaitable<result<>> roster_keeper::retire_self() {
  // An outdated copy of the directory may be empty although the real store is not (rule K16).
  if (restored_ || file_.confirmed().empty() || members_.shares_id(env_.clock.boot())) {
    co_return fail(errc::conflict, "no other store has confirmed this store's identity");
  }
  CO_TRY(co_await write_floors());
  const cluster::store_life life = self().life();
  CO_TRY(co_await change([&life](cluster::roster& r) { return r.retire(life.id, {life.epoch}); }));
  member_question<bool> question = [this](const cluster::member& m) { return tell_retirement(m); };
  auto telling = ask_members(env_.loop, other_stores(), retirement_patience, std::move(question));
  const auto responses = co_await std::move(telling);
  for (const auto& [store, saved] : responses) {
    if (saved) co_return result<>{};
  }
  co_return fail(errc::unavailable, "no other store could be reached");
}

env::awaitable<result<bool>> roster_keeper::tell_retirement(cluster::member store) {
  CO_TRY(co_await tell(store.id, format(store.data.api())));
  co_return true;
}

env::awaitable<result<>> roster_keeper::set_full(bool on) {
  co_return co_await change_self([&](cluster::store_entry& e) { e.full = on; });
}

env::awaitable<void> roster_keeper::set_columns(cluster::column_choice columns,
                                                cluster::column_choice templates) {
  open_columns(columns, templates);
  if (!restored_) co_await keep([this](cluster::roster& r) { return take_news(r); });
}

env::awaitable<result<>> roster_keeper::write_floors() {
  co_return co_await change_self(options_.describe_retention);
}

// It pulls first, like every exchange: what the other remembers may show a restored copy (K16).
env::awaitable<result<>> roster_keeper::tell(ulid peer, std::string api) {
  CO_TRY_LET(const bool same, co_await pull(peer, api));
  if (restored_) co_return fail(errc::conflict, doubt());
  if (same) co_return result<>{};
  co_return co_await push(peer, std::move(api));
}

env::awaitable<result<>> roster_keeper::tell_all() {
  CO_TRY(on_disk());
  result<> told;
  const std::vector<cluster::member> others = other_stores();
  for (const cluster::member& m : others) {
    const std::string api = format(m.data.api());
    const auto taken = co_await tell(m.id, api);
    if (restored_) co_return fail(errc::conflict, doubt());
    if (!taken) told = with_context(api, taken.error());
  }
  co_return told;
}

env::awaitable<result<>> roster_keeper::hold_for_gone(ulid id) {
  const cluster::store_entry* const s = kept_.store(id);
  if (s == nullptr || id == options_.own) {
    co_return fail(errc::not_found,
                   "no store has that name, so there are no replicas to replace. Run `oklog "
                   "members` to list the nodes");
  }
  const cluster::store_life life = s->life();
  if (kept_.retired(life)) co_return result<>{};
  env_.log.warn(
      "an operator declared this store lost, so the other stores will replace its replicas",
      {{"store", format(id)}});
  co_return co_await change_self([&life](cluster::store_entry& e) { (void)e.add_gone(life); });
}

// As for an answer (rule K19). What was lost with an earlier life of it is lost still.
bool roster_keeper::others_have_all(const cluster::roster& r, const ulid& id) const {
  std::vector<ulid> away;
  for (const cluster::store_entry* e : r.counted()) {
    const cluster::member* m = members_.find(e->id);
    if (e->id != options_.own && (m == nullptr || !in_service(*m))) away.push_back(e->id);
  }
  const auto before = r.retirements().find(id);
  const bool lost_before = before != r.retirements().end() && before->second.is_lost();
  return others_hold_all(r, away) && !lost_before;
}

env::awaitable<result<>> roster_keeper::give_up(ulid id) {
  const auto now = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  bool known = false;
  const auto done = co_await change([&](cluster::roster& r) {
    bool changed = false;
    if (const auto* s = r.store(id); s != nullptr && id != options_.own) {
      known = true;
      if (!r.retired(s->life())) changed = r.retire(id, {s->epoch, now, others_have_all(r, id)});
    }
    const auto at = r.ingesters().find(id);
    if (at != r.ingesters().end() && id != options_.own) {
      known = true;
      cluster::ingester_entry e = at->second;
      if (!e.handed_over) {
        const cluster::member* m = members_.find(id);
        e.incarnation = std::max(e.incarnation, m != nullptr ? m->incarnation : 0);
        e.handed_over = true;
        e.given_up_ms = now;
        changed |= r.put(e);
      }
    }
    // Nobody has told of it but gossip: nobody waits for its roster any more.
    const cluster::member* m = members_.find(id);
    const bool unheard = m != nullptr && has_store(m->data.role) && !in_service(*m);
    if (unheard && r.store(id) == nullptr && !r.retirements().contains(id)) {
      known = true;
      changed |= r.retire(id, {1, now});
    }
    // The node's last low-water mark limits the loss, but only if it has the entry's incarnation.
    return look_at_ingesters(r) || changed;
  });
  if (!done) co_return done.error();
  if (!known)
    co_return fail(errc::not_found,
                   "no store or ingester has that name. Run `oklog members` to list the nodes");
  co_return result<>{};
}

// roster_keeper: what the membership says, and what others remember of this store.

using cluster::store_entry;
using cluster::store_life;

namespace {
// A store that nothing happens to says so often that it lives.
constexpr duration change_every = std::chrono::hours(1);

bool knows_nobody(const cluster::roster& r, const ulid& own) {
  const auto& in = r.ingesters();
  return r.stores().size() == 1 && r.retirements().empty() &&
         std::all_of(in.begin(), in.end(), [&own](const auto& i) { return i.first == own; });
}
}  // namespace

// Who has a store that counts, or may yet. One of an older version than the cluster needs by now is
// never admitted, and nobody waits for it (rule K30).
bool roster_keeper::takes_part(const cluster::member& m) const {
  return has_store(m.data.role) && (keeps_up(m, members_.in_force()) || kept_.counts(m.id));
}

bool roster_keeper::take_news(cluster::roster& r) {
  members_.marks().look(members_.all(), env_.clock.boot());
  look_at_stores(r);
  const bool queue = look_at_queue(r);
  const bool ingesters = look_at_ingesters(r);
  bool retired = false;
  for (const store_life& s : r.retirable(options_.own)) {
    env_.log.info(
        "all replicas of a lost store have been replaced, so queries no longer depend on it",
        {{"store", format(s.id)}});
    retired |= r.retire(s.id, {s.epoch, 0});
  }
  const bool self = look_at_self(r);
  const bool forgotten = r.forget_old(options_.own);
  return queue || ingesters || retired || self || forgotten;
}

// What others remember: a directory that was put back from a copy has forgotten some of its own
// life, and a lost roster all of it.
void roster_keeper::look_for_own(const cluster::roster& theirs) {
  const store_entry* us = theirs.store(options_.own);
  if (us == nullptr) return;
  if (restored_by(*us)) {
    REACHED("K16: a store learned that it was restored from a backup");
    restored_ = true;
    queue_restored_ |= us->queue == queue_ && us->queue_starts >= queue_starts_;
  }
  const auto before = std::make_pair(remembered_epoch_, remembered_revision_);
  std::tie(remembered_epoch_, remembered_revision_) =
      std::max(before, std::make_pair(us->epoch, us->revision));
}

// All that was ever told of us was on our disk before, and no two processes give our entry the same
// revision.
bool roster_keeper::restored_by(const store_entry& us) const {
  const age then{us.epoch, us.revision};
  if (opened_ && *opened_ < then && us.revision < first_revision_) return true;
  // Later than that it would be another process with a copy of our directory, which gossip reports.
  if (!file_.confirmed().empty()) return false;
  const bool newer = opened_ && age{self().epoch, self().revision} < then;
  return newer || us.starts > options_.starts;
}

std::string roster_keeper::doubt() const {
  return restored_ ? "its data directory was restored from a copy, so it needs a new ID" : "";
}

// By the clock at a start: what other processes had between is told apart.
void roster_keeper::count_change(store_entry& e) const {
  e.revision = std::max(e.revision + 1, first_revision_);
}

bool roster_keeper::look_at_self(cluster::roster& r) {
  store_entry e = *r.store(options_.own);
  const store_entry was = e;
  const cluster::member& m = members_.self();
  e.starts = options_.starts;
  e.damaged_start = std::max(e.damaged_start, damaged_start_);
  e.factor = m.data.replication_factor;
  e.api = format(m.data.api());
  e.name = cluster::node_name_of(m.data);
  options_.describe_retention(e);
  e.queue = queue_empty_ ? ulid{} : queue_;
  e.queue_starts = queue_empty_ ? 0 : queue_starts_;
  e.reads = abilities_of(m.data).reads;
  e.columns = columns_;
  e.templates = templates_;
  if (std::exchange(e.site, site_) != site_) e.withdraw_site_proof();
  const bool all_met = members_.unmet_peers().empty() && nobody_listens() && knows_all(r);
  // Who has known nobody may be given peers later, which hold what it never heard of.
  const bool begins_anew = knows_nobody(r, e.id) && !members_.unmet_peers().empty();
  e.introduced = all_met || (!begins_anew && (e.introduced || r.introduced()));
  const bool patient = !e.introduced && env_.clock.boot() - since_ < newcomer_patience;
  const auto mine = std::make_pair(e.epoch, e.revision);
  const auto remembered = std::make_pair(remembered_epoch_, remembered_revision_);
  const bool about_to_retire = leaving_ && e.draining && e.admitted;
  if ((r.given_up(e.life()) && !about_to_retire) || mine < remembered) {
    e.epoch = std::max(e.epoch, remembered_epoch_) + 1;
    e.revision = std::max(e.revision, remembered_revision_);
    e.admitted = false;
    // That it needs nobody whose loss was accepted holds on: it has what it had.
    const std::vector<store_life> losses = r.accepted_losses();
    std::erase_if(e.clean_knew, [&](const store_life& s) {
      return mine < remembered || std::find(losses.begin(), losses.end(), s) == losses.end();
    });
    if (mine < remembered) e.proved = 1;
    // Its site may have been retired as a whole, with the other copies of what it stored meanwhile.
    if (e.spread == cluster::site_proof::withdrawn) least_since_pass_ = e.proved = 1;
    file_.clear_confirmed();
    env_.log.warn(
        "this store must be admitted to the cluster again, because it was stopped after a drain, "
        "the other stores had declared it lost, or its roster file was lost",
        {{"epoch", e.epoch}});
  } else if (!e.admitted && members_.doubt().empty() && !patient && knows_all_in_service(r) &&
             r.may_admit(options_.own, file_.confirmed(), away())) {
    e.admitted = true;
    env_.log.info("this store has been admitted to the cluster, so its replicas now count");
  }
  look_at_gone(r, e);
  const bool lives = env_.clock.boot() - changed_ >= change_every;
  if (e == was && !lives) return false;
  changed_ = env_.clock.boot();
  count_change(e);
  return r.put(std::move(e));
}

void roster_keeper::look_at_gone(const cluster::roster& r, store_entry& e) const {
  // Whom we hold for lost: each until it has taken a new epoch, or is retired.
  std::erase_if(e.gone, [&r](const store_life& s) {
    const store_entry* o = r.store(s.id);
    return o == nullptr || o->epoch != s.epoch || r.retired(s);
  });
  for (const auto& [id, since] : absent_) {
    const store_entry* o = r.store(id);
    if (o == nullptr || r.retired(o->life())) continue;
    // One that an operator has drained and stopped is not waited for.
    const cluster::member* m = members_.find(id);
    const bool went = o->draining && m != nullptr && m->state == cluster::state::left;
    if (!went && env_.clock.boot() - since < options_.absence) continue;
    if (!e.add_gone(o->life())) continue;
    env_.log.warn(
        went ? "a drained store has left, and the other stores will replace any replicas that it "
               "still held"
             : "a store has been down for too long, so the other stores will replace its replicas",
        {{"store", format(id)}});
  }
}

// Gossip is faster than rosters: whoever is there, and is not in ours yet, may be admitted, and
// know of others that are.
bool roster_keeper::knows_all_in_service(const cluster::roster& r) const {
  const auto& all = members_.all();
  return std::all_of(all.begin(), all.end(), [&](const cluster::member& m) {
    return !in_service(m) || !takes_part(m) || r.store(m.id) != nullptr;
  });
}

// Who meets only those that know nobody themselves has not met all.
// A node that went down while it was listening for an older cluster may be restarting, so it still
// counts for as long as it would have listened.
bool roster_keeper::nobody_listens() const {
  const bool patient = env_.clock.boot() - since_ < newcomer_patience;
  return std::ranges::none_of(members_.all(), [patient](const cluster::member& m) {
    return m.data.listening && (patient || in_service(m));
  });
}

// Also those that are not there: what a store holds that left in order nobody here may know of.
bool roster_keeper::knows_all(const cluster::roster& r) const {
  const auto& all = members_.all();
  return std::all_of(all.begin(), all.end(), [&](const cluster::member& m) {
    return !takes_part(m) || r.store(m.id) != nullptr || r.retirements().contains(m.id);
  });
}

std::set<ulid> roster_keeper::away() const {
  std::set<ulid> all;
  for (const auto& [id, since] : absent_) all.insert(id);
  return all;
}

// Since when those that count are away. Of one that only a roster names that is not known: from
// here on.
void roster_keeper::look_at_stores(const cluster::roster& r) {
  std::map<ulid, boot_time> absent;
  for (const store_entry* e : r.counted()) {
    if (e->id == options_.own) continue;
    const auto was = absent_.find(e->id);
    absent[e->id] = was != absent_.end() ? was->second : env_.clock.boot();
  }
  for (const cluster::member& m : members_.all()) {
    if (!has_store(m.data.role) || !absent.contains(m.id)) continue;
    if (in_service(m)) {
      absent.erase(m.id);
    } else {
      absent[m.id] = std::max(m.since, since_);
    }
  }
  absent_ = std::move(absent);
}

bool roster_keeper::look_at_ingesters(cluster::roster& r) const {
  bool changed = false;
  for (const cluster::member& m : members_.all()) {
    if (!has_ingest(m.data.role)) continue;
    cluster::ingester_entry e;
    e.id = m.id;
    e.starts = m.data.starts;
    e.handed_over = m.state == cluster::state::left && !m.data.kept_records;
    e.stopped = m.state == cluster::state::left && m.data.kept_records;
    e.api = format(m.data.api());
    e.name = cluster::node_name_of(m.data);
    e.reads = abilities_of(m.data).reads;
    const auto at = r.ingesters().find(m.id);
    const cluster::ingester_entry before =
        at == r.ingesters().end() ? cluster::ingester_entry{} : at->second;
    const bool away = !in_service(m);
    if (away) {
      const wall_time since = env_.clock.now() - (env_.clock.boot() - m.since);
      const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(since), 1));
      const bool known = before.away_ms > 0 && ms < before.away_ms + cluster::low_water_step_ms;
      e.away_ms = known ? before.away_ms : ms;
    }
    // Given up by hand, and dead in an incarnation that not all had heard of: it is the same life.
    const bool given_up = before.handed_over && before.is_lost();
    e.handed_over |= given_up && away && e.starts <= before.starts;
    // A later incarnation of the same is no news: it goes up whenever somebody doubts it.
    const bool same = before.starts == e.starts && before.handed_over == e.handed_over &&
                      (away || before.away_ms == 0);
    // It goes by a clock, which may have been ahead before: then the count of starts tells.
    e.incarnation = same && before.incarnation > 0 ? before.incarnation
                                                   : std::max(before.incarnation, m.incarnation);
    const auto low = members_.marks().last(m.id);
    if (!away && low && low->worth_saying(before.low_water)) e.low_water = *low;
    const auto sure = members_.marks().trusted(m.id, env_.clock.boot());
    if (away && sure) e.last_word = {e.incarnation, sure->uptime_ms, sure->ms};
    changed |= r.put(e);
  }
  return look_for_forgotten(r) || changed;
}

// Those that went while no store was there to see it: gossip has never told this process of them,
// and it remembers the dead for as long.
bool roster_keeper::look_for_forgotten(cluster::roster& r) const {
  const duration met_nobody = env_.clock.boot() - since_;
  if (met_nobody < cluster::rules{}.dead_memory) return false;
  bool changed = false;
  for (const auto& [id, e] : r.ingesters()) {
    if (e.handed_over || e.away_ms > 0 || members_.find(id) != nullptr) continue;
    cluster::ingester_entry away = e;
    away.away_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now() - met_nobody));
    changed |= r.put(away);
  }
  return changed;
}

// roster_keeper: the directory of this node's own ingester, its queue. What waited in one that is
// not there any more, be it lost or not mounted, is missed like what any lost ingester had, by the
// directory's id, until it is back or was given up by hand.

namespace {

constexpr duration begin_patience = std::chrono::seconds(10);
constexpr duration begin_pause = std::chrono::milliseconds(250);

}  // namespace

bool roster_keeper::queue_told() const {
  const bool none = queue_empty_ || queue_ == ulid{};
  return on_disk_ && self().queue == (none ? ulid{} : queue_) &&
         self().queue_starts == (none ? 0 : queue_starts_);
}

env::awaitable<void> roster_keeper::begin() {
  const boot_time until = env_.clock.boot() + begin_patience;
  while (!restored_) {
    co_await keep([this](cluster::roster& r) { return take_news(r); });
    const bool stopped = co_await env::is_cancelled();
    if (stopped || queue_told() || env_.clock.boot() >= until) break;
    co_await env_.loop.sleep(begin_pause);
  }
}

env::awaitable<void> roster_keeper::note_empty_queue() {
  queue_empty_ = true;
  co_await begin();
}

env::awaitable<void> roster_keeper::open_queue(data_directory* dir) {
  const ulid was = self().queue;
  queue_dir_ = dir;
  if (dir != nullptr) {
    queue_ = parse_ulid(dir->id()).value();
    // One that could not be counted has the number of the next.
    queue_starts_ = dir->starts() - (dir->start_counted() ? 0 : 1);
    if (dir->starts() <= starts_known_of(queue_)) co_await part_with_copy(*dir);
  }
  if (was != ulid{} && was != queue_) {
    lost_queue_ = was;
    env_.log.error(
        "-ingest.path is not the directory that this node used before, so lines that were queued "
        "in the old directory are missing",
        {{"was", format(was)}, {"is", queue_ == ulid{} ? "none" : format(queue_)}});
  }
  // Answers of this node know of it at once, whether the disk takes it down or not.
  (void)look_at_queue(kept_);
}

// How often the directory had been opened when it was last heard of; 0: it is not missed.
std::uint64_t roster_keeper::starts_known_of(const ulid& queue) const {
  if (queue == self().queue) return self().queue_starts;
  const auto at = kept_.ingesters().find(queue);
  const bool missed = at != kept_.ingesters().end() && !at->second.handed_over;
  return missed ? at->second.queue_starts : 0;
}

// Whether another living node has a directory of that id. (At our own address it is who was here
// before.)
bool roster_keeper::lives_elsewhere(const ulid& queue) const {
  const auto has_it = [&](const cluster::member& m) {
    const cluster::store_entry* s = kept_.store(m.id);
    const bool other = m.id != options_.own && m.data.gossip != members_.self().data.gossip;
    const bool there = other && m.state == cluster::state::alive;
    return there && (m.id == queue || (s != nullptr && s->queue == queue));
  };
  return queue != ulid{} && std::any_of(members_.all().begin(), members_.all().end(), has_it);
}

// What a living node has is no loss of ours, whatever we have a copy of.
env::awaitable<void> roster_keeper::part_with_twin() {
  if (queue_dir_ == nullptr || !lives_elsewhere(queue_)) co_return;
  env_.log.warn(
      "-ingest.path is a copy of another running node's directory, so it is being given a new ID",
      {{"was", format(queue_)}});
  co_await part_with_copy(*queue_dir_);
}

// A copy of a directory that others have, or an older one of what is missed: it is another one from
// here on. Where its disk does not take that down, the next start finds a copy once more, and
// misses this one, too.
env::awaitable<void> roster_keeper::part_with_copy(data_directory& copy) {
  queue_ = ulid{env_.random.next() >> 3, env_.random.next()};
  const auto renamed =
      co_await env::offload(env_.loop, [&] { return copy.change_id(format(queue_)); });
  if (renamed) co_return;
  env_.log.error("-ingest.path is an outdated copy of the directory, and cannot be given a new ID",
                 {{"err", renamed.error().what}});
}

bool roster_keeper::look_at_queue(cluster::roster& r) const {
  const cluster::store_entry own = *r.store(options_.own);
  const bool other = own.queue != ulid{} && own.queue != queue_ && !lives_elsewhere(own.queue);
  bool changed = !queue_empty_ && other && miss_queue(r, own);
  // Found again, or an ingester's that is a half of this node now. A node that takes nothing any
  // more, and has the directory no more, has said so above.
  const auto& all = members_.all();
  const bool store_alone = !all.empty() && !has_ingest(members_.self().data.role);
  changed |= find_queue(r, store_alone ? options_.own : queue_);
  // Of a node whose store alone was lost, and which is another one by now.
  for (const auto& [id, s] : r.stores()) {
    const bool same = queue_ != ulid{} && s.queue == queue_ && s.queue_starts < queue_starts_;
    const cluster::member* m = members_.find(id);
    const bool there = id == options_.own || (m != nullptr && in_service(*m));
    if (same && !there) changed |= find_queue(r, id);
  }
  return changed;
}

// From now on this node owes what lies there, which may be older than what it had.
bool roster_keeper::find_queue(cluster::roster& r, const ulid& missed) const {
  const auto at = r.ingesters().find(missed);
  if (at == r.ingesters().end() || lives_elsewhere(missed)) return false;
  cluster::ingester_entry found = at->second;
  // A queue that was declared lost has come back, unless this is an older copy of its directory.
  const bool has_returned =
      found.is_lost() && queue_ != ulid{} && found.queue_starts < queue_starts_;
  if (found.handed_over && !has_returned) return false;
  if (has_returned) found.returned_ms = found.given_up_ms;
  const auto own = r.ingesters().find(options_.own);
  if (missed != options_.own && own != r.ingesters().end()) {
    cluster::ingester_entry e = own->second;
    e.low_water = {options_.starts, 0, std::min(e.low_water.ms, found.low_water.ms)};
    (void)r.put(e);
  }
  ++found.incarnation;
  found.handed_over = true;
  return r.put(found);
}

bool roster_keeper::miss_queue(cluster::roster& r, const cluster::store_entry& own) const {
  cluster::ingester_entry e;
  if (const auto was = r.ingesters().find(options_.own); was != r.ingesters().end()) {
    e = was->second;  // what it last said of the oldest that it had
  }
  if (const auto at = r.ingesters().find(own.queue); at != r.ingesters().end()) {
    // Gossip may remember it as an ingester that left, and that is over.
    e.incarnation = at->second.incarnation;
    e.starts = std::max(e.starts, at->second.starts) + 1;
    // Noted before, and not yet on disk: what the node says by now is of the directory that it has.
    if (!at->second.handed_over) e.low_water = at->second.low_water;
  }
  e.id = own.queue;
  e.incarnation = std::max(e.incarnation + 1, now_ms());
  e.handed_over = false;
  e.given_up_ms = e.returned_ms = 0;
  e.away_ms = now_ms();
  e.queue_starts = own.queue_starts;
  e.api = own.api;
  e.name = own.name;
  // Its node's own store has taken down at once whatever older records were to wait there.
  e.last_word = {e.incarnation, e.low_water.uptime_ms, e.low_water.ms};
  return r.put(e);
}

std::string roster_keeper::lost_queue(std::uint64_t from_ms, std::uint64_t to_ms) const {
  const auto at = kept_.ingesters().find(lost_queue_);
  if (at == kept_.ingesters().end() || at->second.handed_over) return "";
  const cluster::ingester_entry& e = at->second;
  if (to_ms + clock_skew_max_ms < e.oldest_ms() || e.away_ms + clock_skew_max_ms < from_ms)
    return "";
  return "lines that were queued in the node's previous -ingest.path may be missing";
}

}  // namespace oklog::node
