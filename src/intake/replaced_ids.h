// Computes the IDs of pushed lines whose timestamps are replaced, in such a way that a retry gets
// the same IDs on any node. Many requests then share one millisecond, so the stream ID and the
// sequence number carry the sender's timestamp to keep these requests in order.
// docs/dev/format.md describes the layout.
#pragma once

#include <cstdint>

#include "oklog/base/ulid.h"

namespace oklog::intake {

struct replaced_line {
  std::uint64_t ms = 0;       // The new timestamp.
  std::uint64_t sent_ns = 0;  // The sender's timestamp, or 0 if there is none.
  bool whole_seconds = true;  // True if the sender's timestamps have no sub-second precision.
  std::uint64_t stream = 0;   // The hash of the sender, topic and labels.
  std::uint64_t hash = 0;     // The request's key, or the hash of the entry's own ID.
};

// Returns the new timestamp for a request that first arrived at `arrival_ms`. `newest_kept_ms` is
// the newest valid timestamp that the request has in the same stream, or 0.
std::uint64_t replacement_ms(std::uint64_t arrival_ms, std::uint64_t newest_kept_ms);

// Returns the ID of a request's first replaced line in a stream. The others follow consecutively.
ulid first_replaced_id(const replaced_line& line);

// Returns the ID of an entry that has its own ID, which does not depend on the rest of the request.
ulid replaced_entry_id(const replaced_line& line);

}  // namespace oklog::intake
