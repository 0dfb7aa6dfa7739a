// Limits how many requests are under way. Callers that wait take turns, so that one large search
// does not hold up all others. Loop thread only.
#pragma once

#include <deque>
#include <list>
#include <memory>

#include "features/bucket/s3/client.h"
#include "oklog/env/event.h"

namespace oklog::bucket {

inline constexpr std::size_t requests_at_first = 16;
inline constexpr std::size_t requests_at_most = 64;

class request_turns {
 public:
  explicit request_turns(env::environment env) : env_(env) {}

  // After a success, leave() must follow. Error: cancelled.
  env::awaitable<result<>> enter(const caller* by);
  void leave();
  // One more may run at once.
  void note_success();
  // Half as many may. Requests that were sent before the last such change do not count again.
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
  std::list<waiting_line> lines_;  // the next to be served first; none is empty
  std::size_t running_ = 0;
  std::size_t limit_ = requests_at_first;
  std::size_t successes_ = 0;
  std::optional<boot_time> halved_;
};

}  // namespace oklog::bucket
