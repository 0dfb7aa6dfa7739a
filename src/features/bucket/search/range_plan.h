// Joins ranges of one object that lie close together: a request costs as much as many bytes. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "features/bucket/s3/client.h"
#include "oklog/segment/block_ref.h"

namespace oklog::bucket {

// A request takes about as long as reading so many more bytes.
inline constexpr std::uint64_t request_worth_bytes = 100'000;

struct join_limits {
  std::uint64_t gap = 0;    // between two ranges
  std::uint64_t bytes = 0;  // of a request, unless one range is larger
};
inline constexpr join_limits block_join_limits{std::uint64_t{256} * 1024,
                                               std::uint64_t{8} * 1024 * 1024};

struct joined_range {
  byte_range range;
  std::vector<std::size_t> parts;  // indexes of the ranges that it includes
};

// Ascending by offset.
std::vector<joined_range> join_ranges(const std::vector<byte_range>& ranges, join_limits limits);
std::uint64_t total_bytes(const std::vector<joined_range>& requests);
// Their bytes, and what the requests are worth.
std::uint64_t cost_in_bytes(const std::vector<joined_range>& requests);

inline byte_range range_of(const block_ref& block) {
  return {block.offset, std::uint64_t{block.header_frame_bytes} + block.text_frame_bytes};
}

}  // namespace oklog::bucket
