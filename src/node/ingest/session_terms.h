// What an ingester offers to a session: the answer to its greeting.
#pragma once

#include <variant>

#include "node/ingest/ingester.h"
#include "oklog/session/block_check.h"
#include "oklog/session/reply.h"

namespace oklog::node {

// How many bytes a session may send without an answer. Replication takes seconds, so its window is
// larger; what waits for it is on disk, not in memory.
std::uint64_t window_of(session::promise as);

// A welcome or a refusal.
session::reply answer_greeting(const ingester& in, const session::greeting& g,
                               const line_sender& who, session::promise port);
// The welcome alone, which is also sent as an update.
session::welcome welcome_now(const ingester& in, const session::greeting& g, const line_sender& who,
                             session::promise port);

// The dates that a record may have now (rule K5). Until a store has reported its retention, the
// last hour is accepted and `known` is false: older records may be fine, and must not be given new
// dates. A block that is sent `again` may already be at another ingester, and new dates would
// duplicate it, so it is accepted for as long as such a copy counts.
struct dates {
  session::date_range range;
  bool known = true;
};
dates dates_now(const ingester& in, bool again);

}  // namespace oklog::node
