// The source from which alert rules read their lines. Use only on the event loop thread.
#pragma once

#include <functional>
#include <string>

#include "node/turns.h"
#include "oklog/api/late_matches.h"
#include "oklog/api/records_api.h"

namespace oklog::node {

struct rule_chunk : api::response_chunk {
  // The address of a running ingester whose live stream cannot be read, if any. It is set only in
  // chunks that have a coverage summary.
  std::string unfollowed;
  // True if the records are stored lines that are read again because some may have been missed.
  bool retried = false;
  // The matches since the previous summary that were older than the rule's request allows.
  api::late_tally too_old = {};
};

class rule_source {
 public:
  // This must call a named coroutine rather than be a coroutine itself. An error ends the stream.
  using taker = std::function<env::awaitable<result<>>(const rule_chunk&)>;

  virtual ~rule_source() = default;
  // Passes `take` the chunks that /store/records/follow would send, including labels, and the late
  // lines that `late` requests. A line may be delivered more than once. Returns when the task is
  // stopped or an error occurs.
  virtual env::awaitable<result<>> follow(query q, api::late_request late, const taker& take) = 0;
  // Returns the log formats that follow() binds to a query.
  virtual format_set formats() const { return {}; }
  // Returns the semaphore that a rule must hold while it queries a time range of length `span`.
  virtual turns& turns_for(duration span) = 0;
};

}  // namespace oklog::node
