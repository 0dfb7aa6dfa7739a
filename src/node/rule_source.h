// Where alert rules get their lines. Loop thread only.
#pragma once

#include <functional>
#include <string>

#include "node/turns.h"
#include "oklog/api/records_api.h"

namespace oklog::node {

struct rule_piece : api::records_piece {
  // With a summary: the address of an ingester that is in service and cannot be followed, if any.
  std::string unfollowed;
};

class rule_source {
 public:
  // It calls a named coroutine, and is not one itself. An error ends the stream.
  using taker = std::function<env::awaitable<result<>>(const rule_piece&)>;

  virtual ~rule_source() = default;
  // Gives `take` the pieces that /store/records/follow would send, with labels, except that a line
  // may come more than once. Returns once its task is stopped, or with an error.
  virtual env::awaitable<result<>> follow(query q, const taker& take) = 0;
  // A rule holds one of these while it queries `span` of stored lines.
  virtual turns& turns_for(duration span) = 0;
};

}  // namespace oklog::node
