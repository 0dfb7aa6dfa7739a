// Searches the stored lines for an entry of several lines whose pattern an alert rule has not seen.
// The rule may have missed the entry because an agent split it, or because an earlier version of
// oklog gave it another level or pattern. Use this code only on the event loop thread.
#pragma once

#include <cstdint>
#include <string>

#include "features/standing/node/alert_input.h"

namespace oklog::node {

struct unseen_entry {
  std::string question;  // The rule's query.
  std::string shape;
  ulid from;  // The start of the rule's look-back period.
  ulid line;
  // If version 5 of `field_rules` read the entry differently, this is the time at which this node
  // began to evaluate the rule. Otherwise it is 0.
  std::uint64_t reread_since_ms = 0;
};

// Returns true if the look-back period contains the same entry, either whole or as separate lines.
env::awaitable<result<bool>> was_stored_earlier(const feed_setup& setup, unseen_entry entry);

}  // namespace oklog::node
