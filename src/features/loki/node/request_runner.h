// Runs one request to Loki's read API with a query slot, a memory budget and a time limit, and
// sends the response. Use it only on the event loop thread.
#pragma once

#include <functional>
#include <string>

#include "node/query/admission.h"

namespace oklog::node {

inline constexpr duration loki_question_time_max = std::chrono::minutes(5);

class request_runner {
 public:
  // Builds the JSON response, using at most `memory` bytes for buffered matches. It is cancelled on
  // timeout or when the client disconnects, and must then return errc::cancelled. The function must
  // call a named coroutine rather than be a coroutine itself.
  using work = std::function<env::awaitable<result<std::string>>(std::size_t memory)>;

  request_runner(env::environment env, admission& slots) : env_(env), slots_(slots) {}

  // Responds with 200 or 429, or returns a timeout or an error from `make` for the route to send.
  env::awaitable<result<>> answer(http::responder& out, const work& make) const;

 private:
  env::environment env_;
  admission& slots_;
};

}  // namespace oklog::node
