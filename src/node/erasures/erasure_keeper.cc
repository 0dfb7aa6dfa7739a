#include "node/erasures/erasure_keeper.h"

#include <algorithm>

#include "node/cluster/new_formats.h"
#include "oklog/base/invariant.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// After startup, gossip usually discovers the other nodes well within this time.
constexpr duration erasure_peers_patience = std::chrono::seconds(5);
constexpr std::size_t erasure_pushes_at_once = 32;
constexpr duration erasure_push_pause = std::chrono::milliseconds(200);

bool uses_erasures(const cluster::member& m) {
  return cluster::keeps_up(abilities_of(m.data).in_force, cluster::erasure_format);
}

// Returns true if a test has made this node emulate an older version (see config::reads).
bool acts_older(const membership& members) {
  return !members.all().empty() && !keeps_up(members.self(), cluster::erasure_format);
}

std::vector<ulid> differing_erasures(const erasure_index& theirs, const erasure_index& ours) {
  std::vector<ulid> ids;
  for (const auto& [id, state] : theirs) {
    const auto at = ours.find(id);
    if (at == ours.end() || at->second != state) ids.push_back(id);
  }
  return ids;
}

exchanged_file::spread_rules erasure_spread_rules(duration patience) {
  exchanged_file::spread_rules rules;
  rules.patience = patience;
  rules.to_all = true;
  rules.pushes_at_once = erasure_pushes_at_once;
  rules.pause_after_failure = erasure_push_pause;
  return rules;
}

}  // namespace

erasure_keeper::erasure_keeper(env::environment env, membership& members,
                               metrics_registry& registry)
    : env_(env),
      members_(members),
      client_(env),
      file_(env, erasures_directory, *this),
      pulled_(env.loop),
      changed_(env.loop),
      news_(env.loop),
      erasures_(registry.make_gauge("oklog_erasures", "Number of erasures known to this node.")),
      records_(registry.make_gauge("oklog_erasure_listed_records",
                                   "Number of lines listed in all erasures. At most 5,000,000 of "
                                   "them may be within the retention period.")),
      late_records_(registry.make_counter(
          "oklog_erasure_late_records_total",
          "Lines that this node added to existing erasures because they arrived late.")) {}

env::awaitable<result<>> erasure_keeper::open(std::string home) {
  files_.emplace(env_.fs, home);
  const auto all = std::make_shared<erasure_set>();
  const auto load = [&]() -> result<std::set<ulid>> {
    TRY_LET(erasure_files::contents found, files_->read());
    all->merge(found.intact);
    return std::move(found.damaged);
  };
  CO_TRY_LET(damaged_, co_await env::offload(env_.loop, load));
  put_in_force(all);
  co_return result<>{};
}

env::awaitable<void> erasure_keeper::begin(ulid own, new_formats& formats, bool had_peers) {
  own_ = own;
  formats_ = &formats;
  if (had_peers) peers_expected_until_ = env_.clock.boot() + erasure_peers_patience;
  for (const std::string& path : damaged_files()) {
    env_.log.error(
        "an erasure file is damaged, so this node will fetch it from the other nodes. If there are "
        "no other nodes, restore the file from a backup",
        {{"put_aside", path}});
  }
  // Errors are only logged, because a node with a failing disk must start in order to be drained.
  const auto tidy = [this]() -> result<> {
    TRY(files_->tidy(damaged_));
    // Older versions kept host names after deleting the query, so rewrite those files (rule E13).
    for (const auto& [id, e] : all()) {
      if (!e->question.empty() || e->facts.found.hosts.empty()) continue;
      TRY(files_->write(*e));
    }
    return {};
  };
  result<> done = co_await env::offload(env_.loop, tidy);
  // The files may have been copied from a backup into a new directory.
  if (done && !all().empty()) done = co_await allow_files(!in_force()->listed->closed().empty());
  if (!done) env_.log.error("cannot clean up the erasure files", {{"err", done.error().what}});
}

// Upgrades the data format before any erasure file is written (rule E14).
env::awaitable<result<>> erasure_keeper::allow_files(bool with_closed_ranges) {
  CO_TRY(co_await formats_->follow(cluster::erasure_format));
  if (!with_closed_ranges) co_return result<>{};
  co_return co_await formats_->follow(cluster::closed_ranges_format);
}

std::vector<std::string> erasure_keeper::damaged_files() const {
  std::vector<std::string> paths;
  paths.reserve(damaged_.size());
  for (const ulid& id : damaged_) paths.push_back(files_->damaged_path(id));
  return paths;
}

void erasure_keeper::put_in_force(std::shared_ptr<const erasure_set> next) {
  INVARIANT(std::ranges::all_of(
                all(), [&next](const auto& known) { return next->find(known.first) != nullptr; }),
            "E3: an erasure is never deleted");
  const bool applies = next->in_force() != kept_->in_force();
  kept_ = std::move(next);
  erasures_.set(static_cast<double>(all().size()));
  records_.set(static_cast<double>(kept_->records()));
  file_.clear_confirmed();
  news_.notify();
  if (applies) changed_.notify();
}

env::awaitable<result<>> erasure_keeper::merge(std::vector<erasure> more) {
  if (more.empty()) co_return result<>{};
  if (formats_ == nullptr) co_return fail(errc::unavailable, "the node is still starting");
  const bool with_closed = std::ranges::any_of(more, &erasure::closes_topics);
  CO_TRY(co_await allow_files(with_closed));
  std::shared_ptr<erasure_set> next;
  std::set<ulid> still_damaged;
  exchanged_file::change_steps steps;
  steps.write = [&]() -> result<bool> {
    next = std::make_shared<erasure_set>(*kept_);
    still_damaged = damaged_;
    const std::vector<erasure_ptr> changed = next->merge(more);
    for (const erasure_ptr& e : changed) {
      TRY(files_->write(*e));
      still_damaged.erase(e->facts.id);
    }
    if (still_damaged != damaged_) {
      TRY(files_->tidy(still_damaged));
    }
    return !changed.empty();
  };
  steps.commit = [&] {
    damaged_ = std::move(still_damaged);
    put_in_force(std::move(next));
  };
  const result<bool> written = co_await file_.change(steps);
  if (written) co_return result<>{};
  // Log the error here, because a request from another node would not log it.
  if (written.error().code != errc::cancelled) {
    REACHED("an erasure file could not be written");
    env_.log.error("cannot write an erasure file", {{"err", written.error().what}});
  }
  co_return written.error();
}

env::awaitable<result<>> erasure_keeper::add(late_records found) {
  std::vector<erasure> more;
  std::size_t added = 0;
  for (auto& [id, keys] : found) {
    const erasure_ptr known = kept_->find(id);
    if (!known) co_return fail(errc::not_found, "there is no erasure " + format(id));
    std::erase_if(keys, [&known](const record_key& key) { return known->list->has(key); });
    if (keys.empty()) continue;
    more.push_back(*known);
    more.back().list = std::make_shared<erased_records>(std::move(keys));
    added += more.back().list->size();
  }
  CO_TRY(co_await merge(std::move(more)));
  late_records_.add(static_cast<double>(added));
  co_return result<>{};
}

std::vector<cluster::member> erasure_keeper::peers() const {
  const bool in_use = !all().empty();
  return members_.others([this, in_use](const cluster::member& m) {
    return m.id != own_ && in_service(m) && keeps_up(m, cluster::erasure_format) &&
           (in_use || uses_erasures(m));
  });
}

bool erasure_keeper::caught_up() const {
  if (heard_ || acts_older(members_)) return true;
  if (formats_ == nullptr) return false;
  const bool met = std::ranges::any_of(members_.others(), in_service);
  return peers().empty() && (met || env_.clock.boot() >= peers_expected_until_);
}

env::awaitable<void> erasure_keeper::run() {
  return env::both(env_.loop, exchange(), watch_members());
}

env::awaitable<void> erasure_keeper::exchange() {
  const auto confirmed = [this](const cluster::member& m) {
    return file_.confirmed().contains(m.id);
  };
  bool was_caught_up = false;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await file_.exchange_with_some(peers());
    const bool is_caught_up = caught_up();
    if (is_caught_up && !was_caught_up) changed_.notify();
    was_caught_up = is_caught_up;
    std::optional<duration> fixed;
    if (is_caught_up && std::ranges::all_of(peers(), confirmed)) {
      fixed = exchanged_file::longest_pause;
    }
    co_await file_.pause(news_, fixed);
  }
}

// Wakes the exchange loop when a node returns, so that it receives missed erasures immediately.
env::awaitable<void> erasure_keeper::watch_members() {
  std::set<ulid> known;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    std::set<ulid> present;
    for (const cluster::member& m : peers()) present.insert(m.id);
    const bool same = std::includes(known.begin(), known.end(), present.begin(), present.end());
    if (!same) news_.notify();
    known = std::move(present);
    co_await members_.changed().wait();
  }
}

// A caller shares a pull only if it began after the call, because an earlier pull may miss changes.
env::awaitable<result<bool>> erasure_keeper::pull(ulid peer, std::string api) {
  pulls& from = pulls_[peer];
  ++from.callers;
  const std::uint64_t wanted = from.begun + 1;
  bool stopped = co_await env::is_cancelled();
  while (!stopped && from.ended < wanted) {
    if (from.running) {
      REACHED("two callers fetched erasures from one node at the same time");
      co_await pulled_.wait();
      stopped = co_await env::is_cancelled();
      continue;
    }
    from.running = true;
    ++from.begun;
    result<bool> outcome = co_await pull_now(peer, api);
    stopped = co_await env::is_cancelled();
    from.running = false;
    if (!stopped) {
      from.ended = from.begun;
      from.outcome = std::move(outcome);
    }
    pulled_.notify();
  }
  result<bool> outcome = from.outcome;
  if (--from.callers == 0) pulls_.erase(peer);
  if (stopped) co_return fail(errc::cancelled, "the exchange of erasures was stopped");
  co_return outcome;
}

env::awaitable<result<bool>> erasure_keeper::pull_now(ulid peer, std::string api) {
  const hash128 ours = kept_->digest();
  CO_TRY_LET(const std::optional<erasure_index> theirs, co_await client_.look(api, peer, ours));
  std::vector<ulid> left;
  if (theirs) left = differing_erasures(*theirs, kept_->index());
  while (!left.empty()) {
    CO_TRY_LET(std::vector<erasure> some, co_await client_.fetch(api, peer, left));
    std::size_t expected = 0;
    for (const erasure& e : some) expected += std::erase(left, e.facts.id);
    if (expected != some.size())
      co_return fail(errc::corruption, "it sent different erasures from those requested");
    CO_TRY(co_await merge(std::move(some)));
  }
  heard_ = true;
  const bool has_all = theirs ? *theirs == kept_->index() : ours == kept_->digest();
  if (has_all) file_.confirm(peer);
  co_return has_all;
}

env::awaitable<result<>> erasure_keeper::push(ulid peer, std::string api) {
  return client_.tell(std::move(api), peer, own_);
}

env::awaitable<result<>> erasure_keeper::learn_from(ulid peer, std::string api) {
  if (acts_older(members_)) co_return result<>{};
  const auto pulled = co_await pull(peer, std::move(api));
  // `not_found` means that the peer is too old to have any erasures.
  if (!pulled && pulled.error().code != errc::not_found) co_return pulled.error();
  co_return result<>{};
}

env::awaitable<result<>> erasure_keeper::fetch_from(ulid from) {
  const cluster::member* const m = members_.find(from);
  if (m == nullptr || from == own_) co_return fail(errc::not_found, "no node has that ID");
  std::string api = format(m->data.api());
  CO_TRY(co_await pull(from, std::move(api)));
  co_return result<>{};
}

void erasure_keeper::report_failure(const ulid& peer, const std::string& /*api*/,
                                    const error& why) {
  env_.log.warn("cannot exchange erasures with another node",
                {{"node", format(peer)}, {"err", why.what}});
}

env::awaitable<exchanged_file::spread_outcome> erasure_keeper::spread(
    duration patience, std::function<bool(const std::set<ulid>&)> suffices) {
  exchanged_file::spread_rules rules = erasure_spread_rules(patience);
  rules.peers = [this] { return peers(); };
  rules.suffices = std::move(suffices);
  co_return co_await file_.spread(rules);
}

env::awaitable<void> erasure_keeper::spread_to(std::set<ulid> nodes, duration patience) {
  exchanged_file::spread_rules rules = erasure_spread_rules(patience);
  rules.peers = [this, &nodes] {
    std::vector<cluster::member> chosen = peers();
    std::erase_if(chosen, [&nodes](const cluster::member& m) { return !nodes.contains(m.id); });
    return chosen;
  };
  (void)co_await file_.spread(rules);
}

}  // namespace oklog::node
