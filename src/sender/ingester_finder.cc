#include "oklog/sender/ingester_finder.h"

#include <algorithm>
#include <optional>

#include "oklog/base/error_cause.h"
#include "oklog/env/connect.h"
#include "oklog/env/race.h"
#include "oklog/env/resolve.h"

namespace oklog::node {
namespace {

constexpr duration resolve_wait = std::chrono::seconds(30);

constexpr duration connect_wait = std::chrono::seconds(5);
// What fails for long is said ever more seldom.
constexpr backoff warning_pauses(std::chrono::milliseconds(100), std::chrono::minutes(5));
// For fail_fast(). One is not enough: the token is read again after a refusal.
constexpr unsigned rejections_max = 2;

}  // namespace

// One call of find() or find_another(): what its attempts share.
struct ingester_finder::search {
  search(env::scheduler& loop, const std::vector<link_ptr>& s, const ingester_link* f,
         const std::vector<ingester_target>& a)
      : still(s), from(f), all(a), targets(a.size()), news(loop), attempts(loop) {}

  struct target_state {
    bool resolving = false;
    bool banned_address = false;  // it led to a struck place when it was resolved last
    unsigned rejections = 0;      // attempts in a row that failed in a way that retrying cannot fix
  };

  const std::vector<link_ptr>& still;
  const ingester_link* from;
  const std::vector<ingester_target> all;  // as it was when the search began
  std::vector<target_state> targets;
  std::set<env::endpoint> trying;
  std::size_t running = 0;
  link_ptr winner;
  std::string denial;  // why access was denied, if it was
  env::event news;     // a target has failed, or somebody takes us
  env::task_group attempts;
};

ingester_finder::ingester_finder(env::environment env, const std::vector<env::address>& targets,
                                 ingester_greeter& greeter, counter& failures)
    : env_(env), named_(targets.size()), greeter_(greeter), failures_(failures) {
  for (const env::address& at : targets) targets_.push_back({at, std::nullopt});
  env_.random.shuffle(targets_);
}

void ingester_finder::set_learned(std::vector<ingester_target> learned) {
  env_.random.shuffle(learned);
  targets_.resize(named_);
  for (ingester_target& t : learned) targets_.push_back(std::move(t));
}

void ingester_finder::failed(const env::address& target, const error& why, bool may_be_final) {
  if (why.code == errc::cancelled) return;
  failures_.add();
  last_failure_ = why.what;
  if (why.code == errc::conflict) return;
  const boot_time now = env_.clock.boot();
  silence& last = silent_[format(target)];
  if (now < last.until) return;
  last.until = now + warning_pauses.after(last.warnings++);
  env_.log.warn(connect_failure_message, {{"target", format(target)},
                                          {"err", why.what},
                                          {"retrying", !may_be_final || why.code == errc::timeout},
                                          {"refused", system_error_of(why) == ECONNREFUSED}});
}

env::awaitable<result<link_ptr>> ingester_finder::connect_at(ingester_target target,
                                                             env::endpoint place, bool has_choice) {
  auto stream = co_await env::open_connection(env_, target.at, place, connect_wait);
  if (!stream) co_return stream.error();
  auto link = co_await greeter_.greet(std::move(*stream), std::move(target), place, has_choice);
  if (!link && link.error().code == errc::invalid) ban(place);
  co_return link;
}

void ingester_finder::found(const env::address& target, const env::endpoint& place) {
  // Once is no news: who pipes a line by hand wants to see none.
  const bool again = std::exchange(connected_, true) || !silent_.empty();
  const auto say = again ? &logger::info : &logger::debug;
  (env_.log.*say)(connect_success_message,
                  {{"target", format(target)}, {"address", format(place)}});
  silent_.clear();
  last_failure_.clear();
}

env::awaitable<bool> ingester_finder::try_place(std::size_t target, env::endpoint place,
                                                bool has_choice, search* s) {
  if (!s->trying.insert(place).second) co_return false;
  auto link = co_await connect_at(s->all[target], place, has_choice);
  s->trying.erase(place);
  if (!link) {
    const bool denied = link.error().code != errc::cancelled && greeter_.denies_access(place);
    const bool may_be_final = banned_.contains(place) || (denied && fail_fast_ && !connected_);
    failed(s->all[target].at, link.error(), may_be_final);
    if (denied) s->denial = link.error().what;
    co_return false;
  }
  if (s->winner) {
    (*link)->stream->close();
    co_return false;
  }
  s->winner = std::move(*link);
  found(s->all[target].at, place);
  co_return true;
}

std::vector<env::endpoint> ingester_finder::places_to_try(const std::vector<env::endpoint>& all,
                                                          const search& s) const {
  std::vector<env::endpoint> out;
  for (const env::endpoint& place : all) {
    const auto is_there = [&](const link_ptr& link) { return link->place == place; };
    const bool is_stalled = std::any_of(s.still.begin(), s.still.end(), is_there) ||
                            (s.from != nullptr && s.from->place == place);
    if (!is_stalled && !banned_.contains(place) && !s.trying.contains(place)) {
      out.push_back(place);
    }
  }
  // `-listen localhost` means 127.0.0.1, so trying ::1 first would report a needless failure.
  std::stable_partition(out.begin(), out.end(),
                        [](const env::endpoint& at) { return at.ip != "::1"; });
  return out;
}

env::awaitable<void> ingester_finder::try_target(std::size_t number, search* s) {
  const env::address& target = s->all[number].at;
  search::target_state& state = s->targets[number];
  ++s->running;
  state.resolving = true;
  auto resolving = resolve(env_, target);
  auto places = co_await env::with_timeout(env_.loop, resolve_wait, "resolve " + target.host,
                                           std::move(resolving));
  state.resolving = false;
  const bool may_give_up = fail_fast_ && !connected_;
  bool rejected = false;
  if (places && places->empty())
    places = fail(errc::unavailable, "the host name has no IP address");
  if (places) {
    const auto struck = [this](const env::endpoint& place) { return banned_.contains(place); };
    // Where one of its addresses is no ingester's, others that refuse us are hardly one's, either.
    state.banned_address = std::any_of(places->begin(), places->end(), struck);
    const bool names_several = target.lookup != env::lookup_kind::system && places->size() > 1;
    const bool has_choice = s->all.size() > 1 || names_several;
    const std::vector<env::endpoint> all = places_to_try(*places, *s);
    env::runner attempt = [this, number, has_choice, s, &all](std::size_t i) {
      return try_place(number, all[i], has_choice, s);
    };
    (void)co_await env::race(env_.loop, env::head_start, all.size(), std::move(attempt));
    const auto denies = [this](const env::endpoint& at) { return greeter_.denies_access(at); };
    rejected = std::any_of(places->begin(), places->end(), denies);
  } else {
    failed(target, places.error(), may_give_up);
    if (may_give_up) rejected = co_await is_unknown_host(target);
  }
  state.rejections = may_give_up && rejected ? state.rejections + 1 : 0;
  --s->running;
  s->news.notify();
}

// resolve() does not tell this from a DNS server that is down.
env::awaitable<bool> ingester_finder::is_unknown_host(const env::address& target) {
  if (target.lookup != env::lookup_kind::system) co_return false;
  const auto found = co_await env_.net.resolve(target.host);
  co_return !found && found.error().code == errc::not_found;
}

void ingester_finder::begin_next_target(search& s) {
  const std::size_t number = next_target_++ % s.all.size();
  if (!s.targets[number].resolving) s.attempts.spawn(try_target(number, &s));
}

bool ingester_finder::is_hopeless(const search& s) const {
  const auto banned_address = [](const search::target_state& t) {
    return t.banned_address || t.rejections >= rejections_max;
  };
  return s.running == 0 && std::all_of(s.targets.begin(), s.targets.end(), banned_address);
}

// Whether others have been learned than those that are being tried.
bool ingester_finder::knows_others() const {
  if (!source_) return false;
  const auto places = [](auto from, auto to) {
    std::set<std::pair<std::string, std::optional<ulid>>> all;
    for (; from != to; ++from) all.emplace(format(from->at), from->id);
    return all;
  };
  const std::vector<ingester_target> now = source_();
  const auto learned = targets_.begin() + static_cast<std::ptrdiff_t>(named_);
  return places(now.begin(), now.end()) != places(learned, targets_.end());
}

env::awaitable<link_ptr> ingester_finder::find(const std::vector<link_ptr>& still) {
  while (true) {
    link_ptr found = co_await find_among_known(still);
    const bool stopped = co_await env::is_cancelled();
    if (found || stopped || stopped_ || !knows_others()) co_return found;
    set_learned(source_());
  }
}

env::awaitable<link_ptr> ingester_finder::find_among_known(const std::vector<link_ptr>& still) {
  search s(env_.loop, still, nullptr, targets_);
  for (std::size_t begun = 0; !stopped_ && !s.winner && !is_hopeless(s);) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    begin_next_target(s);
    (void)co_await s.news.wait_for(env::head_start);
    // Once each has been tried, all wait a little.
    if (s.winner || ++begun % s.all.size() != 0) continue;
    if (knows_others()) break;
    const boot_time until = env_.clock.boot() + backoff_.next(env_.random);
    while (!s.winner && !stopped_ && !is_hopeless(s) && env_.clock.boot() < until) {
      (void)co_await s.news.wait_for(until - env_.clock.boot());
      const bool ended = co_await env::is_cancelled();
      if (ended) break;
    }
  }
  s.attempts.stop();
  co_await s.attempts.join();
  // More useful than the failure of another address of the same host.
  if (!s.winner && !s.denial.empty()) last_failure_ = s.denial;
  co_return s.winner;
}

// The one that is left lives, and loses nothing as long as it is waited for: the other one must
// really take us.
env::awaitable<link_ptr> ingester_finder::find_another(const std::vector<link_ptr>& still,
                                                       const ingester_link& from) {
  search s(env_.loop, still, &from, targets_);
  for (std::size_t begun = 0; from.to_be_left() && !stopped_ && !s.winner; ++begun) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped || (begun >= s.all.size() && s.running == 0)) break;
    if (begun < s.all.size()) begin_next_target(s);
    (void)co_await s.news.wait_for(env::head_start);
  }
  s.attempts.stop();
  co_await s.attempts.join();
  co_return s.winner;
}

}  // namespace oklog::node
