#include "features/erase/node/swept_location.h"

#include <algorithm>

#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"
#include "oklog/erasure/erasure_set.h"

namespace oklog::node {
namespace {

constexpr duration sweep_tick = std::chrono::seconds(1);
constexpr duration sweep_busy_pause = std::chrono::seconds(2);
constexpr duration sweep_wait_max = std::chrono::minutes(10);

bool asked_before(const erasures_ptr& before, const erasure_in_force& e) {
  const erasure_in_force* was = before ? find_erasure(*before, e.id) : nullptr;
  return was != nullptr && was->question;
}

// Returns true if `before` had all records of `e`. Lists only grow, so sizes suffice (rule E3).
bool counted_before(const erasures_ptr& before, const erasure_in_force& e) {
  const erasure_in_force* was = before ? find_erasure(*before, e.id) : nullptr;
  return was != nullptr && was->list->size() >= e.list->size();
}

}  // namespace

bool leftover::concerns(const erasure_in_force& e) const {
  if (matched_by.contains(e.id)) return true;
  if (is == state::holding) {
    // A closed range may also contain records that are on another erasure's list.
    const auto meets_list = [&e](const closed_range& r) { return e.list->meets(r.from, r.to); };
    if (std::ranges::any_of(held->closed(), meets_list)) return true;
    const std::span<const record_key> keys = held->within(e.from, e.to);
    return std::ranges::any_of(keys, [&e](const record_key& key) { return e.list->has(key); });
  }
  return e.list->meets(min, max) || (e.question && e.from <= max && min <= e.to);
}

env::awaitable<void> swept_location::run() {
  while (erasures_.in_force()->each.empty()) {
    co_await erasures_.changed().wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
  auto ticking = env::every(env_.loop, sweep_tick, [this] { return tick(); });
  co_await std::move(ticking);
}

bool swept_location::rewriting_is_due() const {
  if (!waiting_since_) return false;
  const boot_time quiet = std::max(changed_, *waiting_since_) + delay_;
  return env_.clock.boot() >= std::min(quiet, *waiting_since_ + sweep_wait_max);
}

env::awaitable<void> swept_location::tick() {
  const erasures_ptr erasures = applied();
  const std::uint64_t arrived = arrivals();
  if (erasures != swept_with_) changed_ = env_.clock.boot();
  const bool due = rewriting_is_due();
  const bool news = erasures != swept_with_ || arrived != swept_arrivals_;
  if (!news && !due && env_.clock.boot() < next_pass_) co_return;
  std::vector<leftover> left = co_await sweep(erasures, due);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  left_ = std::move(left);
  swept_with_ = erasures;
  swept_arrivals_ = arrived;
  const bool waiting = std::ranges::any_of(left_, [](const leftover& l) {
    return l.is != leftover::state::unreadable && l.obstacle.empty();
  });
  const boot_time now = env_.clock.boot();
  if (due || !waiting) waiting_since_.reset();
  if (waiting && !waiting_since_) waiting_since_ = now;
  next_pass_ = now + (waiting ? sweep_busy_pause : idle_pause_);
}

erasure_remains swept_location::remains_of(const erasure_in_force& in_force) const {
  const erasures_ptr all = applied();
  const erasure_in_force* const as_applied = find_erasure(*all, in_force.id);
  const erasure_in_force& e = as_applied != nullptr ? *as_applied : in_force;
  const bool swept =
      counted_before(swept_with_, e) && (!e.question || asked_before(swept_with_, e));
  erasure_remains remains;
  if (!swept || arrivals() != swept_arrivals_) remains.unchecked = 1;
  remains.unchecked += new_files(e);
  for (const leftover& l : left_) {
    if (!l.concerns(e)) continue;
    if (l.is == leftover::state::unchecked) ++remains.unchecked;
    if (l.is == leftover::state::holding) ++remains.holding;
    const bool said = !remains.obstacles.empty() && remains.obstacles.back() == l.obstacle;
    if (!l.obstacle.empty() && !said) remains.obstacles.push_back(l.obstacle);
  }
  return remains;
}

erasures_in_force swept_location::news_for(const file_memory& file,
                                           const erasures_in_force& erasures) {
  erasures_in_force news = erasures;
  for (erasure_in_force& e : news.each) {
    if (asked_before(file.compared_with, e)) e.question.reset();
  }
  return news;
}

env::awaitable<result<>> swept_location::remember(file_memory& file, erasures_ptr compared_with,
                                                  erased_findings found) {
  if (!found.late.empty()) {
    late_records late = std::exchange(found.late, {});
    CO_TRY(co_await erasures_.add(std::move(late)));
  }
  file.compared_with = std::move(compared_with);
  file.found = std::move(found);
  co_return result<>{};
}

}  // namespace oklog::node
