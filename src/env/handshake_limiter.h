// Limits the number of concurrent handshakes. Each costs a millisecond of CPU time, and thousands
// arrive when a node restarts. Only a few may use the thread pool at once, so that they do not
// delay ingestion and queries. Loop thread only.
#pragma once

#include <deque>

#include "oklog/env/event.h"

namespace oklog::env {

class handshake_limiter {
 public:
  explicit handshake_limiter(unsigned at_once) : free_(at_once) {}

  // Waits for a slot. Returns false if cancelled, in which case give_back() must not be called.
  awaitable<bool> take(scheduler& loop);
  void give_back();

 private:
  struct waiting {
    explicit waiting(scheduler& loop) : turn(loop) {}
    event turn;
    bool granted = false;
  };
  unsigned free_;
  std::deque<waiting*> line_;
};

}  // namespace oklog::env
