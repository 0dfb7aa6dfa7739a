// Recovers the sub-millisecond part of a line's timestamp, if the sender provided one.
// docs/dev/format.md describes how pushes store that part in the sequence number.
#pragma once

#include <cstdint>

#include "oklog/base/ulid.h"

namespace oklog {

// Returns the sub-millisecond part of the timestamp in nanoseconds, or 0 if the ID's lowest bits
// may just be the line's index in a push. Such a line must not be moved by even 1 ns, because many
// lines are timestamped with whole seconds and so lie exactly on the boundary of a step.
constexpr std::uint32_t sent_fraction_ns(const ulid& id) {
  constexpr unsigned fraction_bits = 20;
  constexpr std::uint32_t ns_in_ms = 1'000'000;
  constexpr std::uint32_t counted_upper_max = 256;  // Lower values are probably a counter.
  constexpr std::uint32_t tie_ns_max = 1000;        // Equal timestamps are moved apart by 1 ns.
  constexpr std::uint32_t fine_quarter = 2;         // Marks IDs that hold nanoseconds.
  const auto upper = static_cast<std::uint32_t>(id.seq() >> fraction_bits);
  if (upper < counted_upper_max) return 0;
  const auto fraction = static_cast<std::uint32_t>(id.seq() % (1U << fraction_bits)) % ns_in_ms;
  const std::uint32_t quarter = upper >> (fraction_bits - 2);
  if (quarter == fine_quarter) return fraction;
  // Without sub-millisecond times, the bits are the line's index and lie in this same quarter.
  const bool may_be_position = fraction / (ns_in_ms / 4) == quarter;
  return may_be_position || fraction < tie_ns_max ? 0 : fraction;
}

}  // namespace oklog
