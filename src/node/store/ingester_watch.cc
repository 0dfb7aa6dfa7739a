#include "node/store/ingester_watch.h"

#include <algorithm>
#include <set>

#include "oklog/api/ingest_api.h"
#include "oklog/base/backoff.h"

namespace oklog::node {
namespace {

constexpr duration rest_first = std::chrono::milliseconds(100);
// An ingester that answers at once, against the protocol, is not asked more often than this.
constexpr duration ask_gap = std::chrono::milliseconds(50);
constexpr duration release_patience = std::chrono::seconds(2);

std::set<std::string> ingesters_of(const membership& members, const std::string& own) {
  std::set<std::string> addresses;
  if (!own.empty()) addresses.insert(own);
  for (const cluster::member& m : members.others()) {
    if (has_ingest(m.data.role) && in_service(m)) addresses.insert(format(m.data.api()));
  }
  return addresses;
}

}  // namespace

ingester_watch::ingester_watch(env::environment env, membership& members, std::string own,
                               env::event& news, low_water_sink noted)
    : env_(env),
      members_(members),
      own_(std::move(own)),
      news_(news),
      noted_(std::move(noted)),
      run_(static_cast<std::uint64_t>(env.clock.now().time_since_epoch().count())) {}
ingester_watch::~ingester_watch() = default;

env::awaitable<void> ingester_watch::run() {
  while (true) {
    const std::uint64_t seen = members_.version();
    co_await follow();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (seen == members_.version()) co_await members_.changed().wait();
  }
  for (auto& [address, at] : watched_) at->tasks.stop();
  for (auto& [address, at] : watched_) co_await at->tasks.join();
}

env::awaitable<void> ingester_watch::release(std::vector<std::string> addresses) {
  std::vector<env::awaitable<void>> requests;
  requests.reserve(addresses.size());
  for (std::string& address : addresses) requests.push_back(release_one(std::move(address)));
  co_await env::all(env_.loop, std::move(requests));
}

env::awaitable<void> ingester_watch::release_one(std::string address) {
  api::ingest_client client(env_);
  auto releasing = client.release(address, members_.self().id, run_);
  const auto released =
      co_await env::with_timeout(env_.loop, release_patience, "no response", std::move(releasing));
  if (released) co_return;
  env_.log.info(
      "cannot notify an ingester that this store is stopping, so it may delay lines with old "
      "timestamps for half a minute",
      {{"ingester", address}, {"err", released.error().what}});
}

env::awaitable<void> ingester_watch::follow() {
  const std::set<std::string> wanted = ingesters_of(members_, own_);
  std::vector<std::unique_ptr<ingester>> gone;
  for (auto at = watched_.begin(); at != watched_.end();) {
    if (wanted.contains(at->first)) {
      ++at;
      continue;
    }
    gone.push_back(std::move(at->second));
    at = watched_.erase(at);
  }
  for (const std::string& address : wanted) {
    if (watched_.contains(address)) continue;
    auto& at = watched_[address] = std::make_unique<ingester>(env_);
    at->tasks.spawn(wait_at(address, *at));
  }
  for (auto& at : gone) at->tasks.stop();
  for (auto& at : gone) co_await at->tasks.join();
}

// An address is no identity: it may be a node of another cluster by now, whose records are not ours
// to take.
bool ingester_watch::expects(const std::string& address, const ulid& who) const {
  const auto& all = members_.all();
  return std::any_of(all.begin(), all.end(), [&](const cluster::member& m) {
    if (m.id != who) return false;
    const bool own = &m == &all.front();
    return own ? address == own_ : in_service(m) && format(m.data.api()) == address;
  });
}

env::awaitable<void> ingester_watch::wait_at(std::string address, ingester& at) {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const boot_time begun = env_.clock.boot();
    if (at.failures > 0 && begun < at.rest_until) {
      co_await env_.loop.sleep(at.rest_until - begun);
      continue;
    }
    const bool answered = co_await ask(address, at);
    if (!answered) continue;
    if (at.has_some) {
      (void)co_await at.asked.wait_for(cluster::mark_asked_every);
    } else if (env_.clock.boot() - begun < ask_gap) {
      co_await env_.loop.sleep(ask_gap);
    }
  }
}

// Waits there for a segment, where none is known of. False where it did not answer.
env::awaitable<bool> ingester_watch::ask(std::string address, ingester& at) {
  const boot_time asked = env_.clock.boot();
  const bool had_some = at.has_some;
  // The first mark is fetched at once, because without one a crash would make every query partial.
  const bool needs_mark = at.heard == cluster::low_water{};
  const duration wait = had_some || needs_mark ? duration::zero() : cluster::mark_asked_every;
  auto asking = at.client.waiting(address, wait, members_.self().id, run_, at.heard);
  const auto any = co_await std::move(asking);
  if (!any) {
    note_failure(address, at, any.error());
    co_return false;
  }
  if (any->member != ulid{} && !expects(address, any->member)) {
    note_failure(address, at, fail(errc::conflict, "a different node is running at that address"));
    co_return false;
  }
  // That it has some says nothing of whether it can give it.
  if (!any->some) note_well(address, at);
  // What was claimed since the question went out may have been the last.
  at.has_some = any->some && at.has_some == had_some;
  at.waiting = any->segments;
  if (at.has_some) news_.notify();
  if (any->member != ulid{}) {
    co_await noted_(any->member, any->low_water, asked);
    at.heard = any->low_water;
  }
  co_return true;
}

std::optional<std::string> ingester_watch::next() {
  const auto after = watched_.upper_bound(last_);
  const auto has = [](const auto& at) { return at.second->has_some; };
  auto found = std::find_if(after, watched_.end(), has);
  if (found == watched_.end()) {
    found = std::find_if(watched_.begin(), after, has);
    if (found == after) return std::nullopt;
  }
  last_ = found->first;
  return last_;
}

std::uint64_t ingester_watch::waiting_segments() const {
  std::uint64_t all = 0;
  for (const auto& [address, at] : watched_) all += at->has_some ? at->waiting : 0;
  return all;
}

void ingester_watch::had_nothing(const std::string& address) {
  const auto at = watched_.find(address);
  if (at == watched_.end()) return;
  at->second->has_some = false;
  at->second->asked.notify();
}

void ingester_watch::gave(const std::string& address) {
  const auto at = watched_.find(address);
  if (at != watched_.end()) note_well(address, *at->second);
}

void ingester_watch::note_well(const std::string& address, ingester& at) {
  if (at.failures > 0) env_.log.info("an ingester is responding again", {{"ingester", address}});
  at.failures = 0;
}

void ingester_watch::failed(const std::string& address, const error& why) {
  const auto at = watched_.find(address);
  if (at == watched_.end()) return;
  note_failure(address, *at->second, why);
  had_nothing(address);
}

void ingester_watch::note_failure(const std::string& address, ingester& at, const error& why) {
  if (why.code == errc::cancelled) return;
  for (const cluster::member& m : members_.others()) {
    if (in_service(m) && format(m.data.api()) == address) members_.report_failed_request(m.id);
  }
  if (at.failures == 0) {
    env_.log.warn("cannot reach an ingester", {{"ingester", address}, {"err", why.what}});
  }
  at.rest_until = env_.clock.boot() + backoff(rest_first, ingester_rest_max).after(at.failures++);
}

}  // namespace oklog::node
