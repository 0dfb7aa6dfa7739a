// Runs one question of Loki's read API: gives it a slot, memory and a time limit, and sends its
// answer. Loop thread only.
#pragma once

#include <functional>
#include <string>

#include "node/query/admission.h"

namespace oklog::node {

inline constexpr duration loki_question_time_max = std::chrono::minutes(5);

class question_runner {
 public:
  // Makes the JSON of the answer. `memory` is for the matches that wait. It is stopped when the
  // time is up or the client has gone, and must then return errc::cancelled. It calls a named
  // coroutine, and is not one itself.
  using work = std::function<env::awaitable<result<std::string>>(std::size_t memory)>;

  question_runner(env::environment env, admission& slots) : env_(env), slots_(slots) {}

  // Answers 200 or 429. Errors, which the caller returns to its route: those of `make`; timeout.
  env::awaitable<result<>> answer(http::responder& out, const work& make) const;

 private:
  env::environment env_;
  admission& slots_;
};

}  // namespace oklog::node
