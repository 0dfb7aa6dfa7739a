// The questions about earlier lines that it takes to say which patterns are new. Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "node/query/table_budget.h"
#include "oklog/env/env.h"
#include "oklog/query/new_patterns.h"

namespace oklog::node {

inline constexpr duration look_back_max = std::chrono::seconds(2);
inline constexpr duration first_line_wait = std::chrono::seconds(10);

class look_back {
 public:
  using reader = std::function<std::unique_ptr<match_source>(const query&, match_form)>;

  // `room` outlives it.
  look_back(env::environment env, reader read, question_room& room)
      : env_(env), read_(std::move(read)), room_(room) {}

  // The first line on the disks in the topics of `q` that meets the condition. Errors: invalid,
  // with a sentence for the client; cancelled.
  env::awaitable<result<ulid>> first_line(const query& q, const std::string& condition);
  // Searches earlier lines for the patterns, for at most look_back_max, and only while there is
  // room. A question about the last days must not wait for the bucket, so it passes `disks_only`.
  env::awaitable<void> drop_old(new_patterns& patterns, bool disks_only);

 private:
  env::environment env_;
  reader read_;
  question_room& room_;
};

}  // namespace oklog::node
