// Tells a server that has gone silent from one that is slow, for callers that cannot wait for the
// timeouts of each attempt. Loop thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "oklog/env/env.h"

namespace oklog::bucket {

inline constexpr duration silence_borne = std::chrono::seconds(4);

class silence_watch {
 public:
  explicit silence_watch(env::scheduler& loop) : loop_(loop) {}

  // The server has sent something, in answer to any request.
  void note_sign();
  // A read has waited so long for its answer. A server that was slow gets more time.
  void note_wait(duration took);

  // Runs `attempt`, and once more beside it halfway through a silence, since a single connection
  // may hang. Returns when one has ended, and stops the other. Error: timeout, if the server has
  // sent nothing for too long; then it is returned at once until the next sign.
  env::awaitable<result<>> run(std::function<env::awaitable<void>()> attempt);

 private:
  env::scheduler& loop_;
  std::uint64_t signs_ = 0;
  duration patience_ = silence_borne;
  std::optional<error> silent_;
};

}  // namespace oklog::bucket
