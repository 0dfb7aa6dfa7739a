#include "node/cluster/store_clocks.h"

#include <algorithm>

#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration clock_look_every = std::chrono::seconds(10);
constexpr duration first_look_every = std::chrono::milliseconds(500);  // until one has answered
constexpr std::size_t clocks_a_turn = 3;

}  // namespace

store_clocks::store_clocks(env::environment env, membership& members, metrics_registry& registry)
    : env_(env),
      members_(members),
      client_(env),
      known_(api::to_json(cluster::roster{})),
      report_(env, registry) {}

env::awaitable<void> store_clocks::run() {
  return env::repeat(env_.loop, [this] { return round(); });
}

env::awaitable<duration> store_clocks::round() {
  co_await ask_some();
  report_.say(clocks_.median());
  const duration pause = members_.since_ms() ? clock_look_every : first_look_every;
  co_return pause;
}

// One after the other, in turn. Who does not answer is missed by others.
env::awaitable<void> store_clocks::ask_some() {
  std::vector<std::pair<ulid, std::string>> stores;
  for (const cluster::member& m : members_.all()) {
    if (in_service(m) && has_store(m.data.role)) stores.emplace_back(m.id, format(m.data.api()));
  }
  for (const ulid& id : clocks_.known()) {
    const auto is = [&id](const auto& s) { return s.first == id; };
    if (std::none_of(stores.begin(), stores.end(), is)) clocks_.forget(id);
  }
  const std::size_t most = std::min(stores.size(), clocks_a_turn);
  for (std::size_t i = 0; i < most; ++i, ++turn_) {
    const auto& [id, api] = stores[turn_ % stores.size()];
    const auto got = co_await client_.look(api, id, known_);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (!got) continue;
    clocks_.look(env_.clock.now(), env_.clock.boot());
    if (got->clock_offset) clocks_.note(id, *got->clock_offset);
    if (got->theirs) {
      known_ = api::written_roster(api::to_json(*got->theirs));
      roster_ = std::move(*got->theirs);
      members_.set_sites(roster_);
    }
    const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now() + clocks_.error()));
    members_.set_since(roster_, now_ms);
  }
}

}  // namespace oklog::node
