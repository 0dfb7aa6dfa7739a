// Helpers for serializing the state of an aggregation so that it can be sent to another node
// (docs/dev/node-protocol.md, "Sums").
#pragma once

#include <bit>
#include <cstdint>
#include <span>
#include <string>

#include "oklog/base/bytes.h"
#include "oklog/base/ulid.h"

namespace oklog {

// No store holds more lines than this, and the sum of many such counts cannot overflow.
inline constexpr std::uint64_t packed_count_max = std::uint64_t{1} << 36;

inline void pack_counts(std::string& out, std::span<const std::uint64_t> counts) {
  for (const std::uint64_t count : counts) put_varint(out, count);
}

inline bool unpack_counts(bytes_reader& in, std::span<std::uint64_t> counts) {
  for (std::uint64_t& count : counts) {
    count = in.take_varint();
    if (count > packed_count_max) return false;
  }
  return in.ok();
}

inline void pack_id(std::string& out, const ulid& id) {
  put_int(out, id.hi);
  put_int(out, id.lo);
}

inline ulid unpack_id(bytes_reader& in) {
  const auto hi = in.take_int<std::uint64_t>();
  return {hi, in.take_int<std::uint64_t>()};
}

inline void pack_double(std::string& out, double number) {
  put_int(out, std::bit_cast<std::uint64_t>(number));
}

inline double unpack_double(bytes_reader& in) {
  return std::bit_cast<double>(in.take_int<std::uint64_t>());
}

}  // namespace oklog
