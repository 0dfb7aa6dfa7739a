// To which shard a store writes a record (rule L9). A cluster cuts each busy hour into 2^k slices
// of equal length. They share no record, so their counts add up. No answer depends on k. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/store/catalogue.h"

namespace oklog {

inline constexpr unsigned slice_bits_max = 10;
// In an hour without slices, so many of an ingester's shards make one in a cluster. A burst or an
// import then stays with one store, which can count it by itself.
inline constexpr std::uint32_t stamps_a_shard = 16;

// When its time is over, in Unix milliseconds. Nothing if it is no slice.
std::optional<std::uint64_t> slice_end_ms(const partition& where);

// The k for which the fullest hour in these catalogues has slices of about that size.
unsigned slice_bits_for(const std::vector<store_catalogue>& stores, std::uint64_t slice_bytes);

class slice_plan {
 public:
  // k; 0: that hour has no slices.
  unsigned bits_of(std::uint64_t window) const;
  // It holds from that hour to the next entry. False if that changes nothing.
  bool set(std::uint64_t window, unsigned bits);
  // Without a class. `stamp` is the ingester's shard.
  std::uint32_t shard_of(const ulid& id, std::uint32_t stamp) const;

  std::string to_json() const;
  // Error: corruption.
  static result<slice_plan> parse(std::string_view text);

 private:
  std::map<std::uint64_t, unsigned> bits_from_;  // by window
};

}  // namespace oklog
