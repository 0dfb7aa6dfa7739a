#include "node/cluster/exchanged_file.h"

#include <algorithm>

#include "oklog/base/invariant.h"
#include "oklog/env/state_file.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr std::size_t exchanges_per_round = 3;
constexpr std::size_t disks_wanted = 3;  // The number of disks, including this node's.
constexpr duration next_try = std::chrono::milliseconds(300);

}  // namespace

env::awaitable<result<bool>> exchanged_file::change(const change_steps& steps) {
  while (writing_) {
    REACHED("a change of a shared file waited for another change");
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the node is stopping");
    co_await written_.wait();
  }
  if (steps.prepare && !steps.prepare()) co_return false;
  writing_ = true;
  const auto write = [&]() -> result<bool> {
    if (steps.write) return steps.write();
    TRY_LET(const std::optional<std::string> text, steps.encode());
    if (!text) return false;
    TRY(env::write_state(env_.fs, dir_, name_, *text));
    return true;
  };
  auto changed = co_await env::offload(env_.loop, write);
  INVARIANT(writing_, "only one change of a shared file is written at a time");
  writing_ = false;
  if (changed && *changed) {
    ++version_;
    steps.commit();
  }
  written_.notify();
  co_return changed;
}

env::awaitable<void> exchanged_file::exchange_with_some(std::vector<cluster::member> peers) {
  env_.random.shuffle(peers);
  std::stable_partition(peers.begin(), peers.end(), [this](const cluster::member& m) {
    return !confirmed_.contains(m.id) && !failing_.contains(m.id);
  });
  if (peers.size() > exchanges_per_round) peers.resize(exchanges_per_round);
  std::vector<env::awaitable<void>> exchanges;
  exchanges.reserve(peers.size());
  for (const cluster::member& m : peers) {
    exchanges.push_back(exchange_with(m.id, format(m.data.api())));
  }
  co_await env::all(env_.loop, std::move(exchanges));
}

// Pulls first, so that this node's data is sent only if the two nodes still differ.
env::awaitable<void> exchanged_file::exchange_with(ulid peer, std::string api) {
  const auto up_to_date = co_await protocol_.pull(peer, api);
  result<> done;
  if (up_to_date) {
    failing_.erase(peer);
    if (!*up_to_date) done = co_await protocol_.push(peer, api);
  } else {
    done = up_to_date.error();
  }
  const bool stopped = co_await env::is_cancelled();
  if (done || stopped || done.error().code == errc::cancelled) co_return;
  if (failing_.insert(peer).second) protocol_.report_failure(peer, api, done.error());
}

env::awaitable<void> exchanged_file::pause(env::event& news, std::optional<duration> fixed) {
  const std::uint64_t progress = version_ + confirmed_.size();
  const bool idle = std::exchange(progress_at_last_pause_, progress) == progress;
  pause_ = fixed.value_or(idle ? std::min(2 * pause_, longest_pause) : shortest_pause);
  const bool woken = co_await news.wait_for(pause_);
  if (woken) pause_ = shortest_pause;
}

struct exchanged_file::spreading {
  spreading(env::scheduler& loop, const spread_rules& r) : rules(r), heard(loop) {}
  const spread_rules& rules;
  std::set<ulid> have;
  env::event heard;
  std::set<ulid> asking;
  std::set<ulid> older;  // Nodes whose responses showed that they are too old for this exchange.
};

env::awaitable<exchanged_file::spread_outcome> exchanged_file::spread(const spread_rules& rules) {
  const boot_time until = env_.clock.boot() + rules.patience;
  const auto is_alive = [](const cluster::member& m) { return m.state == cluster::state::alive; };
  spreading what(env_.loop, rules);
  env::task_group telling(env_.loop);
  std::size_t wanted = 0;
  while (true) {
    std::vector<cluster::member> left = rules.peers();
    env_.random.shuffle(left);
    std::erase_if(left, [&](const cluster::member& m) {
      return !(rules.to_all || is_alive(m)) || what.older.contains(m.id);
    });
    const auto alive = static_cast<std::size_t>(std::ranges::count_if(left, is_alive));
    wanted = std::min(disks_wanted - 1, alive);
    std::erase_if(left, [&what](const cluster::member& m) { return what.have.contains(m.id); });
    const bool in_one_site = rules.in_other_site &&
                             std::ranges::none_of(what.have, rules.in_other_site) &&
                             std::ranges::any_of(left, rules.in_other_site, &cluster::member::id);
    const bool pushed = rules.to_all ? left.empty() : what.have.size() >= wanted && !in_one_site;
    const bool done = pushed && (!rules.suffices || rules.suffices(what.have));
    REACHED_IF(in_one_site && what.have.size() >= wanted, "a change waited to reach a second site");
    const bool stopped = co_await env::is_cancelled();
    if (done || stopped || env_.clock.boot() >= until) break;
    for (const cluster::member& m : left) {
      if (what.asking.size() >= rules.pushes_at_once) break;
      if (!what.asking.insert(m.id).second) continue;
      telling.spawn(spread_to(m.id, format(m.data.api()), what));
    }
    co_await what.heard.wait_for(next_try);
  }
  telling.stop();
  co_await telling.join();
  spread_outcome outcome;
  if (what.have.size() < wanted) {
    outcome.enough_disks =
        fail(errc::timeout, "the change has so far been saved on only " +
                                std::to_string(what.have.size() + 1) + " of " +
                                std::to_string(wanted + 1) +
                                " required nodes, but it may still take effect. Check whether it "
                                "has before you try again");
  }
  outcome.saved = std::move(what.have);
  co_return outcome;
}

env::awaitable<void> exchanged_file::spread_to(ulid peer, std::string api, spreading& what) {
  const auto done = co_await protocol_.push(peer, std::move(api));
  const duration pause = what.rules.pause_after_failure;
  if (!done && pause > duration::zero()) co_await env_.loop.sleep(pause);
  what.asking.erase(peer);
  if (done) what.have.insert(peer);
  if (!done && done.error().code == errc::not_found) what.older.insert(peer);
  what.heard.notify();
}

}  // namespace oklog::node
