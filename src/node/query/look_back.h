// Runs the queries over earlier lines that determine which patterns are new. Loop thread only.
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

  // `room` must outlive this object.
  look_back(env::environment env, reader read, query_reservation& room)
      : env_(env), read_(std::move(read)), room_(room) {}

  // Returns the ID of the first line on disk that is in the topics of `q` and meets the condition.
  // Fails with `invalid`, which has a message for the client, or with `cancelled`.
  env::awaitable<result<ulid>> first_line(const query& q, const std::string& condition);
  // Searches earlier lines for the patterns, until look_back_max passes or memory runs out. Queries
  // over recent days set `disks_only`, because they must not wait for the bucket.
  env::awaitable<void> drop_old(new_patterns& patterns, bool disks_only);

 private:
  env::environment env_;
  reader read_;
  query_reservation& room_;
};

}  // namespace oklog::node
