#include "env/handshake_limiter.h"

#include <algorithm>

namespace oklog::env {

awaitable<bool> handshake_limiter::take(scheduler& loop) {
  if (free_ > 0) {
    --free_;
    co_return true;
  }
  waiting self(loop);
  line_.push_back(&self);
  co_await self.turn.wait();
  if (!self.granted) line_.erase(std::find(line_.begin(), line_.end(), &self));
  co_return self.granted;
}

void handshake_limiter::give_back() {
  if (line_.empty()) {
    ++free_;
    return;
  }
  waiting* const next = line_.front();
  line_.pop_front();
  next->granted = true;
  next->turn.notify();
}

}  // namespace oklog::env
