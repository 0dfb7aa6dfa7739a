#include "node/ingest/live.h"

#include <algorithm>

#include "oklog/env/task_group.h"
#include "oklog/node/config.h"

namespace oklog::node {

live_watcher::live_watcher(live_feed& feed, env::scheduler& loop, std::size_t queue_bytes_max)
    : feed_(feed), number_(feed.next_number_++), news_(loop), queue_bytes_max_(queue_bytes_max) {
  feed_.watchers_.push_back(this);
  feed_.forget_audiences();
}

live_watcher::~live_watcher() {
  std::erase(feed_.watchers_, this);
  feed_.forget_audiences();
}

void live_watcher::ask_only(const query& q) {
  need_ = std::make_shared<const live_need>(q);
  feed_.forget_audiences();
}

void live_watcher::request_late(const api::late_request& request) {
  late_request_ = request;
  feed_.forget_audiences();
}

std::uint64_t live_watcher::looked_before_ms(wall_time now, boot_time boot) const {
  auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(now), 0));
  if (boot - feed_.published_at_ < live_quiet) ms = std::min(ms, feed_.published_min_ms_);
  for (const live_feed::unscreened& u : feed_.unscreened_) {
    if (!u.is_late) ms = std::min(ms, u.lines->min().ms());
  }
  return ms;
}

void live_watcher::push(std::shared_ptr<const batch> b, bool is_late) {
  push(std::move(b), own_bytes_, queue_bytes_max_, std::nullopt, is_late);
}

void live_watcher::push_shared(const std::shared_ptr<const batch>& b, batch_candidates among,
                               bool is_late) {
  push(b, shared_bytes_, feed_.shared_max_, std::move(among), is_late);
}

void live_watcher::push(std::shared_ptr<const batch> b, std::size_t& waiting, std::size_t most,
                        batch_candidates among, bool is_late) {
  if (overrun_ || b->empty()) return;
  // One batch is always taken, so that a single large one does not cut off a client that keeps up.
  if (queue_.empty() || waiting + b->bytes() <= (is_late ? most / 2 : most)) {
    waiting += b->bytes();
    queue_.push_back({std::move(b), waiting, std::move(among), is_late});
    news_.notify();
  } else if (is_late) {
    note_unchecked(b->max().ms());
  } else if (miss_when_full_ || missed_) {
    ulid from = b->min();
    for (const auto& w : queue_) {
      if (w.is_late) {
        note_unchecked(w.lines->max().ms());
      } else {
        from = std::min(from, w.lines->min());
      }
    }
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

void live_watcher::note_missed_late(std::uint64_t newest_ms) {
  if (newest_ms <= missed_late_ms_) return;
  missed_late_ms_ = newest_ms;
  news_.notify();
}

void live_watcher::add_tally(const api::late_tally& tally) {
  tally_.merge(tally);
  note_missed_late(tally.unchecked_ms);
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
  is_late_ = queue_.front().is_late;
  queue_.pop_front();
  return b;
}

void live_feed::publish(const std::shared_ptr<const batch>& b, wall_time now, boot_time boot) {
  if (watchers_.empty() || b->empty()) return;
  const auto oldest =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(now - live_age_max)));
  std::shared_ptr<const batch> fresh = b;
  std::shared_ptr<const batch> late;
  if (b->max().ms() < oldest) {
    late = std::exchange(fresh, nullptr);
  } else if (b->min().ms() < oldest) {
    batch newer;
    batch older;
    b->for_each([&](const record_view& r) { (r.id.ms() >= oldest ? newer : older).add(r); });
    fresh = std::make_shared<const batch>(std::move(newer));
    late = std::make_shared<const batch>(std::move(older));
  }
  if (late) publish_late(std::move(late));
  if (!fresh) return;
  published_at_ = boot;
  published_min_ms_ = fresh->min().ms();
  distribute(std::move(fresh), false);
}

void live_feed::publish_late(std::shared_ptr<const batch> b) {
  const bool has_room = unscreened_bytes_ + b->bytes() <= unscreened_bytes_max / 2;
  for (live_watcher* w : watchers_) {
    if (!w->late_request_.is_set()) {
      w->late_ += b->records();
    } else if (!has_room) {
      w->note_unchecked(b->max().ms());
    }
  }
  if (has_room) distribute(std::move(b), true);
}

void live_feed::distribute(std::shared_ptr<const batch> b, bool is_late) {
  const auto to = audience(is_late);
  if (to->all.empty()) return;
  const bool screened = work_ != nullptr && std::max(to->choosy, to->asking) >= screened_from;
  if (!screened && unscreened_.empty()) {
    for (live_watcher* w : watchers_) {
      if (!is_late || w->late_request_.is_set()) w->push_shared(b, std::nullopt, is_late);
    }
    return;
  }
  unscreened_bytes_ += b->bytes();
  unscreened_.push_back({std::move(b), to, is_late});
  if (unscreened_bytes_ > unscreened_bytes_max) give_all_unscreened();
  if (work_ != nullptr) work_->notify();
}

std::shared_ptr<const live_audience> live_feed::audience(bool of_late_lines) {
  std::shared_ptr<const live_audience>& known = of_late_lines ? late_audience_ : audience_;
  if (known) return known;
  auto fresh = std::make_shared<live_audience>();
  for (const live_watcher* w : watchers_) {
    if (!of_late_lines) {
      // A watcher that omits recent lines skips most of these batches, which needs no screening.
      fresh->add(w->number_, w->late_request_.omits_recent() ? nullptr : w->need_);
    } else if (w->late_request_.is_set()) {
      fresh->add(w->number_, w->need_);
    }
  }
  known = std::move(fresh);
  return known;
}

void live_feed::forget_audiences() {
  audience_.reset();
  late_audience_.reset();
}

// Both ascend; some may have left since.
void live_feed::give(const unscreened& what, std::vector<concerned_watcher> to) {
  auto next = to.begin();
  for (live_watcher* w : watchers_) {
    while (next != to.end() && next->number < w->number_) ++next;
    if (next == to.end()) return;
    if (next->number == w->number_)
      w->push_shared(what.lines, std::move(next->among), what.is_late);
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
