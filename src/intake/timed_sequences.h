// Computes sequence numbers that preserve a sender's order within a millisecond, even across
// requests. They depend only on the request, so a retry gets the same numbers on any node.
// docs/dev/format.md describes the layout.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace oklog::intake {

// The number of low bits of a sequence number that hold the position or the sub-millisecond time.
inline constexpr unsigned place_bits = 20;

struct timed_entry {
  std::uint64_t ns = 0;
  std::uint32_t stream = 0;   // Streams are numbered from 0 within the request.
  std::uint32_t records = 1;  // A long line needs several consecutive numbers.
};

// Returns each entry's first sequence number, or an empty list if the request has too many records.
std::vector<std::uint64_t> timed_sequences(std::span<const timed_entry> entries, std::uint64_t key);

}  // namespace oklog::intake
