// Determines the limits and settings that an ingester sends in response to a session's greeting.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <variant>

#include "node/ingest/ingester.h"
#include "oklog/session/block_check.h"
#include "oklog/session/reply.h"

namespace oklog::node {

// Returns how many unacknowledged bytes a session may have. Replication takes seconds, so it gets a
// larger window. Data that is waiting for replication is held on disk, not in memory.
std::uint64_t window_of(session::promise as);

// Returns either a welcome message or a rejection.
session::reply answer_greeting(const ingester& in, const session::greeting& g,
                               const line_sender& who, session::promise port);
// Returns the current welcome message, which is also sent to open sessions as an update.
session::welcome welcome_now(const ingester& in, const session::greeting& g, const line_sender& who,
                             session::promise port);

// The range of timestamps that a record may currently have (rule K5). Until a store has reported
// its retention period, only the last hour is accepted and `known` is false. Older records may
// still be valid in that case, so they must not be given new timestamps. A resent block (`again`)
// may already be on another ingester, so giving it new timestamps could create duplicates. It is
// therefore accepted for as long as that earlier copy may be retained.
struct dates {
  session::date_range range;
  bool known = true;
};
dates dates_now(const ingester& in, bool again);

// Returns a function that gives the oldest timestamp that a pushed line of a topic may keep, or 0
// if there is no limit. The function may be called on any thread.
std::function<std::uint64_t(std::string_view topic)> topic_cutoffs(const ingester& in);

}  // namespace oklog::node
