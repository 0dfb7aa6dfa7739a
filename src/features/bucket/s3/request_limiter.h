// Limits the number of concurrent requests. Waiting callers are served in round-robin order, so
// that one large search does not delay all the others. Loop thread only.
#pragma once

#include <deque>
#include <list>
#include <memory>

#include "features/bucket/s3/client.h"
#include "oklog/env/event.h"

namespace oklog::bucket {

inline constexpr std::size_t requests_at_first = 16;
inline constexpr std::size_t requests_at_most = 64;

class request_limiter {
 public:
  explicit request_limiter(env::environment env) : env_(env) {}

  // Waits for a free slot, which the caller must release with leave(). Fails only with `cancelled`.
  env::awaitable<result<>> enter(const caller* by);
  void leave();
  // Raises the limit on concurrent requests.
  void note_success();
  // Halves the limit, unless the request was sent before the limit was last halved.
  void note_overload(boot_time sent);
  std::size_t limit() const { return limit_; }

 private:
  struct waiter {
    explicit waiter(env::scheduler& loop) : woken(loop) {}
    env::event woken;
    bool admitted = false;
  };
  struct waiting_line {
    const caller* of;
    std::deque<waiter*> waiters;
  };
  void admit();

  env::environment env_;
  std::list<waiting_line> lines_;  // In serving order. No queue in this list is empty.
  std::size_t running_ = 0;
  std::size_t limit_ = requests_at_first;
  std::size_t successes_ = 0;
  std::optional<boot_time> halved_;
};

}  // namespace oklog::bucket
