#include "node/lists/list_shelf.h"

#include <algorithm>

#include "node/cluster/ask_members.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/size_text.h"
#include "oklog/cluster/abilities.h"
#include "oklog/http/url.h"

namespace oklog::node {
namespace {

using api::list_use;

constexpr duration lists_look_every = std::chrono::seconds(10);
constexpr duration no_lists_look_every = std::chrono::minutes(10);
constexpr duration list_turn_patience = std::chrono::seconds(30);
constexpr duration list_announce_patience = std::chrono::seconds(5);
// How long a new list is reserved for the query, or for the alert, that is about to use it.
constexpr duration list_fresh_for = std::chrono::seconds(10);
constexpr duration list_promised_for = std::chrono::minutes(2);

bool takes_lists(const cluster::member& m) {
  return in_service(m) &&
         cluster::keeps_up(cluster::abilities_of(m.data).reads, cluster::lists_format);
}

error unknown_list(const std::string& name) {
  return fail(errc::invalid, "no running node has the list " + name + ". Upload it again");
}

}  // namespace

// An exclusive lock on the alert or search quota. Create it right after wait_for_turn() succeeds.
class list_shelf::turn {
 public:
  turn(list_shelf& of, list_use use) : of_(of), use_(use) { of_.turns_.insert(use_); }
  turn(const turn&) = delete;
  turn& operator=(const turn&) = delete;
  ~turn() {
    of_.turns_.erase(use_);
    of_.turn_ended_.notify();
    of_.bytes_.set(static_cast<double>(of_.files_.bytes()));
  }

 private:
  list_shelf& of_;
  list_use use_;
};

list_shelf::list_shelf(env::environment env, const membership& members, metrics_registry& registry)
    : env_(env),
      members_(members),
      files_(env, members, {"lists", ".list", list_bytes_max, 2 * list_share_bytes}),
      client_(env),
      turn_ended_(env.loop),
      changed_(env.loop),
      bytes_(registry.make_gauge(
          "oklog_lists_bytes", "Size of the lists that this node keeps for searches and alerts.")) {
}

env::awaitable<result<>> list_shelf::open(std::string home) {
  return files_.open(std::move(home));
}

void list_shelf::add_routes(http::router& routes) {
  files_.add_routes(routes);
  api::add_list_routes(routes, *this);
}

void list_shelf::set_alert_lists(std::set<std::string> names) {
  if (names == of_alerts_) return;
  of_alerts_ = std::move(names);
  for (auto& [name, kept] : kept_) {
    if (of_alerts_.contains(name)) kept.promised_until = {};
  }
  changed_.notify();
}

// --- Quotas for alerts and searches

list_use list_shelf::use_of(const std::string& name) const {
  const auto at = kept_.find(name);
  const bool promised = at != kept_.end() && env_.clock.boot() < at->second.promised_until;
  return promised || of_alerts_.contains(name) ? list_use::alert : list_use::search;
}

list_shelf::share list_shelf::share_of(list_use use) const {
  share all;
  for (const auto& [name, file] : files_.files()) {
    if (use_of(name) != use) continue;
    all.bytes += file.bytes;
    ++all.files;
  }
  return all;
}

// The list's file must exist on this node.
boot_time list_shelf::last_use(const std::string& name) const {
  const auto at = kept_.find(name);
  return at != kept_.end() && at->second.used ? *at->second.used : files_.files().at(name).used;
}

// A list counts against the quota while queries use it, so the quota also limits their memory use.
bool list_shelf::in_use(const std::string& name) const {
  const auto at = kept_.find(name);
  return at != kept_.end() && at->second.compiled.use_count() > 1;
}

result<> list_shelf::check_alert_room(const std::string& name, std::uint64_t bytes) const {
  const share taken = share_of(list_use::alert);
  if ((files_.has(name) && use_of(name) == list_use::alert) || taken.has_room(bytes)) return {};
  return fail(errc::invalid, "alerts and outputs are limited to " + with_commas(list_share_files) +
                                 " lists and 32 MiB in total, and already use " +
                                 with_commas(taken.files) + " lists and " +
                                 bytes_text(taken.bytes) + ". Remove an alert or an output first");
}

result<> list_shelf::check_for_alert(const std::string& name) const {
  if (of_alerts_.contains(name)) return {};
  if (files_.has(name)) return check_alert_room(name, files_.files().at(name).bytes);
  return invalid_key("list",
                     "this node does not have the list. Pass it to the command with -list FILE");
}

env::awaitable<result<>> list_shelf::wait_for_turn(list_use use) {
  const boot_time until = env_.clock.boot() + list_turn_patience;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    if (!turns_.contains(use)) co_return result<>{};
    if (env_.clock.boot() >= until) co_return fail(errc::busy, "other lists are being copied");
    co_await turn_ended_.wait_for(until - env_.clock.boot());
  }
}

// Frees space by removing the least recently used search lists. They can exceed their quota when an
// alert is removed and its list remains. A new alert then evicts them even if they are in use.
env::awaitable<result<>> list_shelf::make_room(list_use use, std::uint64_t bytes) {
  const bool for_alert = use == list_use::alert;
  while (for_alert ? share_of(list_use::search).bytes > list_share_bytes
                   : !share_of(list_use::search).has_room(bytes)) {
    std::string oldest;
    for (const auto& [name, file] : files_.files()) {
      if (use_of(name) == list_use::alert) continue;
      const bool needed = in_use(name) || env_.clock.boot() - last_use(name) < list_fresh_for;
      if (needed && !for_alert) continue;
      if (oldest.empty() || last_use(name) < last_use(oldest)) oldest = name;
    }
    if (oldest.empty()) {
      co_return fail(errc::busy,
                     "other searches are using all of the 32 MiB that is available for lists. Try "
                     "again when one of them has finished");
    }
    CO_TRY(co_await remove(oldest));
  }
  co_return result<>{};
}

env::awaitable<result<>> list_shelf::remove(std::string name) {
  CO_TRY(co_await files_.remove(name));
  kept_.erase(name);
  co_return result<>{};
}

// --- Finding and storing lists

// The list must already be compiled.
result<list_ptr> list_shelf::note_use(const std::string& name, list_use use) {
  kept_list& kept = kept_[name];
  kept.used = env_.clock.boot();
  if (use == list_use::alert && !of_alerts_.contains(name)) {
    TRY(check_alert_room(name, kept.compiled->text().size()));
    kept.promised_until = env_.clock.boot() + list_promised_for;
  }
  return kept.compiled;
}

// The list's size is not known in advance, so this frees enough space for the largest list.
env::awaitable<result<>> list_shelf::fetch(std::string name, list_use use,
                                           std::optional<ulid> from) {
  CO_TRY(co_await make_room(use, list_bytes_max));
  result<> fetched;
  if (from) fetched = co_await files_.fetch_from(*from, name);
  if (!from || !fetched) fetched = co_await files_.fetch(name);
  if (fetched) co_return fetched;
  if (fetched.error().code == errc::not_found) co_return unknown_list(name);
  co_return with_context("cannot fetch the list " + name, fetched.error());
}

env::awaitable<result<list_ptr>> list_shelf::find(std::string name, list_use use,
                                                  std::optional<ulid> from) {
  if (!api::is_hashed_name(name)) {
    co_return fail(
        errc::invalid,
        "a list's name must be its SHA-256 hash, written as 64 lower-case hexadecimal digits");
  }
  const auto is_ready = [&] { return kept_.contains(name) && kept_.at(name).compiled; };
  if (is_ready()) co_return note_use(name, use);
  if (of_alerts_.contains(name)) use = list_use::alert;
  CO_TRY(co_await wait_for_turn(use));
  const turn mine(*this, use);
  if (is_ready()) co_return note_use(name, use);
  result<std::string> text = co_await files_.read(name);
  if (!files_.has(name)) {  // The file is missing, or read() found it damaged.
    CO_TRY(co_await fetch(name, use, from));
    text = co_await files_.read(name);
  }
  if (!text) co_return text.error();
  const auto compile = [&] { return entry_list::parse(std::move(*text), name); };
  CO_TRY_LET(list_ptr list, co_await env::offload(env_.loop, compile));
  kept_[name].compiled = std::move(list);
  co_return note_use(name, use);
}

env::awaitable<result<list_ptr>> list_shelf::store(list_ptr list, list_use use) {
  const std::string name = list->name();
  if (!files_.has(name)) {
    if (use == list_use::alert) {
      CO_TRY(check_alert_room(name, list->text().size()));
    }
    CO_TRY(co_await make_room(use, list->text().size()));
  }
  CO_TRY(co_await files_.put(list->text()));
  if (!kept_[name].compiled) kept_[name].compiled = std::move(list);
  changed_.notify();
  co_return note_use(name, use);
}

env::awaitable<result<list_ptr>> list_shelf::take(std::string name, std::string text,
                                                  list_use use) {
  result<list_ptr> taken;
  {
    CO_TRY(co_await wait_for_turn(use));
    const turn mine(*this, use);
    const auto compile = [&] { return api::named_list(std::move(text)); };
    CO_TRY_LET(list_ptr list, co_await env::offload(env_.loop, compile));
    if (list->name() != name) {
      co_return fail(
          errc::invalid,
          "the path must end with the SHA-256 hash of the body, which is " + list->name());
    }
    taken = co_await store(std::move(list), use);
  }
  if (taken) co_await announce(name, use);
  co_return taken;
}

// Sends the list to other nodes in advance, because a store that fetched it during a query would
// seem slow and be passed over. Failures are harmless, because nodes also fetch lists on demand.
env::awaitable<void> list_shelf::announce(std::string name, list_use use) {
  const ulid self = members_.self().id;
  const member_question<void> ask = [&](const cluster::member& m) {
    return api::announce_list(client_, http::url_of(format(m.data.api()), ""), name, use, self);
  };
  auto asking =
      ask_members<void>(env_.loop, members_.others(takes_lists), list_announce_patience, ask);
  (void)co_await std::move(asking);
}

// --- upkeep

env::awaitable<void> list_shelf::run() {
  while (true) {
    co_await look();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const bool idle = of_alerts_.empty() && files_.files().empty();
    const duration rest = idle ? no_lists_look_every : lists_look_every;
    co_await changed_.wait_for(rest);
  }
}

env::awaitable<void> list_shelf::look() {
  result<> outcome;
  std::set<std::string> names = files_.names();
  names.insert(files_.damaged().begin(), files_.damaged().end());
  for (const std::string& name : names) {
    if (in_use(name)) kept_[name].used = env_.clock.boot();
    const bool old = !files_.has(name) || env_.clock.boot() - last_use(name) >= list_unused_max;
    if (!old || use_of(name) == list_use::alert) continue;
    const result<> removed = co_await remove(name);
    if (!removed) outcome = removed;
  }
  names = of_alerts_;
  for (const std::string& name : names) {
    if (files_.has(name)) continue;
    result<> fetched = co_await wait_for_turn(list_use::alert);
    if (fetched) {
      const turn mine(*this, list_use::alert);
      fetched = co_await fetch(name, list_use::alert, std::nullopt);
    }
    if (!fetched) outcome = fetched;
  }
  bytes_.set(static_cast<double>(files_.bytes()));
  if (outcome || outcome.error().code == errc::cancelled) co_return;
  if (const auto times = complaints_.note(env_.clock.boot())) {
    env_.log.warn("cannot fetch or remove a list; trying again",
                  {{"err", outcome.error().what}, {"times", times}});
  }
}

}  // namespace oklog::node
