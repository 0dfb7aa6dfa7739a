#include "features/erase/node/refused_sweeper.h"

namespace oklog::node {
namespace {

constexpr duration refused_idle_pause = std::chrono::minutes(1);

}  // namespace

refused_sweeper::refused_sweeper(env::environment env, erasure_keeper& erasures, dropper drop)
    : swept_location(env, erasures, duration::zero(), refused_idle_pause),
      keeper_(erasures),
      drop_(std::move(drop)),
      once_(erasures) {}

env::awaitable<std::vector<leftover>> refused_sweeper::sweep(erasures_ptr erasures, bool /*due*/) {
  std::vector<ulid> ids;
  questions open;
  for (const erasure_in_force& e : erasures->each) {
    if (!e.question || asked_.contains(e.id)) continue;
    // Skip finished erasures, so that a restart does not repeat every past search.
    const erasure& whole = *keeper_.all().at(e.id);
    if (whole.finished() && whole.facts.found.takes_late_lines) continue;
    ids.push_back(e.id);
    open.push_back(e.question);
  }
  std::vector<leftover> left;
  if (ids.empty()) co_return left;
  const result<> dropped = co_await drop_(std::move(open));
  const bool was_failing = std::exchange(failing_, !dropped);
  if (dropped) {
    asked_.insert(ids.begin(), ids.end());
    co_return left;
  }
  if (!was_failing && dropped.error().code != errc::cancelled) {
    env_.log.error("cannot remove erased lines from the files of rejected lines; retrying",
                   {{"err", dropped.error().what}});
  }
  leftover& files = left.emplace_back(leftover{leftover::state::holding});
  files.held = std::make_shared<erased_records>();
  files.obstacle = "cannot rewrite the files of rejected lines: " + dropped.error().what;
  files.matched_by.insert(ids.begin(), ids.end());
  co_return left;
}

}  // namespace oklog::node
