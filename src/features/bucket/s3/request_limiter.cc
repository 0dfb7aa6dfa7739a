#include "features/bucket/s3/request_limiter.h"

#include <algorithm>

#include "oklog/env/task_group.h"

namespace oklog::bucket {
namespace {

// For this long after an overload, the limit rises by one only after `limit_` successful requests.
constexpr duration careful_for = std::chrono::seconds(10);

}  // namespace

env::awaitable<result<>> request_limiter::enter(const caller* by) {
  waiter self(env_.loop);
  auto line = std::ranges::find(lines_, by, &waiting_line::of);
  if (line == lines_.end()) line = lines_.insert(line, {by, {}});
  line->waiters.push_back(&self);
  admit();
  while (!self.admitted) {
    co_await self.woken.wait();
    const bool stopped = co_await env::is_cancelled();
    if (!stopped || self.admitted) continue;
    std::erase(line->waiters, &self);
    if (line->waiters.empty()) lines_.erase(line);
    co_return fail(errc::cancelled, "stopped");
  }
  co_return result<>{};
}

void request_limiter::leave() {
  --running_;
  admit();
}

void request_limiter::admit() {
  while (running_ < limit_ && !lines_.empty()) {
    std::deque<waiter*>& waiters = lines_.front().waiters;
    waiters.front()->admitted = true;
    waiters.front()->woken.notify();
    waiters.pop_front();
    ++running_;
    if (waiters.empty()) {
      lines_.pop_front();
    } else {
      lines_.splice(lines_.end(), lines_, lines_.begin());
    }
  }
}

void request_limiter::note_success() {
  const bool careful = halved_ && env_.clock.boot() - *halved_ < careful_for;
  if (careful && ++successes_ < limit_) return;
  successes_ = 0;
  limit_ = std::min(limit_ + 1, requests_at_most);
}

void request_limiter::note_overload(boot_time sent) {
  if (halved_ && sent <= *halved_) return;
  halved_ = env_.clock.boot();
  successes_ = 0;
  limit_ = std::max<std::size_t>(limit_ / 2, 2);
}

}  // namespace oklog::bucket
