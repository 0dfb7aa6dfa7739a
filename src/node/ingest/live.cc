#include "node/ingest/live.h"

#include <algorithm>

#include "oklog/env/task_group.h"
#include "oklog/node/config.h"

namespace oklog::node {

live_watcher::live_watcher(live_feed& feed, env::scheduler& loop, std::size_t queue_bytes_max)
    : feed_(feed), number_(feed.next_number_++), news_(loop), queue_bytes_max_(queue_bytes_max) {
  feed_.watchers_.push_back(this);
  feed_.audience_.reset();
}

live_watcher::~live_watcher() {
  std::erase(feed_.watchers_, this);
  feed_.audience_.reset();
}

void live_watcher::ask_only(const query& q) {
  need_ = std::make_shared<const live_need>(q);
  feed_.audience_.reset();
}

std::uint64_t live_watcher::looked_before_ms(wall_time now, boot_time boot) const {
  auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(now), 0));
  if (boot - feed_.published_at_ < live_quiet) ms = std::min(ms, feed_.published_min_ms_);
  for (const live_feed::unscreened& u : feed_.unscreened_) ms = std::min(ms, u.lines->min().ms());
  return ms;
}

void live_watcher::push(std::shared_ptr<const batch> b) {
  push(std::move(b), own_bytes_, queue_bytes_max_, std::nullopt);
}

void live_watcher::push_shared(const std::shared_ptr<const batch>& b, batch_candidates among) {
  push(b, shared_bytes_, feed_.shared_max_, std::move(among));
}

void live_watcher::push(std::shared_ptr<const batch> b, std::size_t& waiting, std::size_t most,
                        batch_candidates among) {
  if (overrun_ || b->empty()) return;
  // One batch is always taken, so that a single large one does not cut off a client that keeps up.
  if (queue_.empty() || waiting + b->bytes() <= most) {
    waiting += b->bytes();
    queue_.push_back({std::move(b), waiting, std::move(among)});
    news_.notify();
  } else if (miss_when_full_ || missed_) {
    ulid from = b->min();
    for (const auto& w : queue_) from = std::min(from, w.lines->min());
    clear();
    note_missed(from);
  } else {
    overrun_ = true;
    clear();
    if (on_overrun_) on_overrun_();
    news_.notify();
  }
}

void live_watcher::clear() {
  queue_.clear();
  own_bytes_ = shared_bytes_ = 0;
}

void live_watcher::note_missed(const ulid& from) {
  missed_ = missed_ ? std::min(*missed_, from) : from;
  news_.notify();
}

env::awaitable<std::shared_ptr<const batch>> live_watcher::next_within(duration limit) {
  if (queue_.empty() && !overrun_) (void)co_await news_.wait_for(limit);
  co_return take();
}

std::shared_ptr<const batch> live_watcher::take() {
  if (overrun_ || queue_.empty()) return nullptr;
  std::shared_ptr<const batch> b = std::move(queue_.front().lines);
  queue_.front().bytes -= b->bytes();
  candidates_ = std::move(queue_.front().among);
  queue_.pop_front();
  return b;
}

void live_feed::publish(const std::shared_ptr<const batch>& b, wall_time now, boot_time boot) {
  if (watchers_.empty() || b->empty()) return;
  const auto oldest =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(now - live_age_max)));
  std::shared_ptr<const batch> fresh = b;
  if (b->min().ms() < oldest) {
    batch some;
    b->for_each([&](const record_view& r) {
      if (r.id.ms() >= oldest) some.add(r);
    });
    fresh = std::make_shared<const batch>(std::move(some));
  }
  for (live_watcher* w : watchers_) w->late_ += b->records() - fresh->records();
  if (fresh->empty()) return;
  published_at_ = boot;
  published_min_ms_ = fresh->min().ms();
  const auto to = audience();
  const bool screened = work_ != nullptr && std::max(to->choosy, to->asking) >= screened_from;
  if (!screened && unscreened_.empty()) {
    for (live_watcher* w : watchers_) w->push_shared(fresh, std::nullopt);
    return;
  }
  unscreened_bytes_ += fresh->bytes();
  unscreened_.push_back({std::move(fresh), to});
  if (unscreened_bytes_ > unscreened_bytes_max) give_all_unscreened();
  if (work_ != nullptr) work_->notify();
}

std::shared_ptr<const live_audience> live_feed::audience() {
  if (audience_) return audience_;
  auto fresh = std::make_shared<live_audience>();
  for (const live_watcher* w : watchers_) fresh->add(w->number_, w->need_);
  audience_ = std::move(fresh);
  return audience_;
}

// Both ascend; some may have left since.
void live_feed::give(const unscreened& what, std::vector<concerned_watcher> to) {
  auto next = to.begin();
  for (live_watcher* w : watchers_) {
    while (next != to.end() && next->number < w->number_) ++next;
    if (next == to.end()) return;
    if (next->number == w->number_) w->push_shared(what.lines, std::move(next->among));
  }
}

void live_feed::give_all_unscreened() {
  ++given_up_;
  unscreened_bytes_ = 0;
  for (const unscreened& u : std::exchange(unscreened_, {})) {
    std::vector<concerned_watcher> all;
    for (const live_audience::member& m : u.to->all) all.push_back({m.number});
    give(u, std::move(all));
  }
}

env::awaitable<void> live_feed::screen(env::scheduler& loop) {
  env::event work(loop);
  work_ = &work;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (unscreened_.empty()) {
      co_await work.wait();
      continue;
    }
    const unscreened next = unscreened_.front();
    const std::uint64_t before = given_up_;
    std::vector<concerned_watcher> to;
    const auto look = [&] { to = concerned(*next.to, *next.lines); };
    co_await env::offload(loop, look);
    if (given_up_ != before) continue;  // it has gone to everybody meanwhile
    unscreened_bytes_ -= next.lines->bytes();
    unscreened_.pop_front();
    give(next, std::move(to));
  }
  work_ = nullptr;
  give_all_unscreened();
}

}  // namespace oklog::node
