// Limits how long a listener waits for a sender whose incomplete message occupies shared memory.
// Each byte earns the sender some waiting time, but it cannot save up more than a minute. A large
// start therefore excuses neither a long pause nor a trickle.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "oklog/base/time.h"

namespace oklog {

class upload_pace {
 public:
  static constexpr duration pause_max = std::chrono::minutes(1);

  upload_pace() = default;
  // The sender starts with `grace`, and earns a second for every `bytes_per_second` bytes.
  upload_pace(duration grace, std::uint64_t bytes_per_second)
      : left_(grace), bytes_per_second_(bytes_per_second) {}

  void note_bytes(std::uint64_t bytes) {
    const std::chrono::microseconds earned(bytes * 1'000'000 / bytes_per_second_);
    left_ = std::min(left_ + earned, pause_max);
  }
  void note_wait(duration waited) { left_ -= std::min(waited, left_); }
  // Returns how much longer the listener should wait for the next bytes.
  duration left() const { return left_; }
  bool has_expired() const { return left_ <= duration::zero(); }

 private:
  duration left_ = pause_max;
  std::uint64_t bytes_per_second_ = 1024;
};

}  // namespace oklog
