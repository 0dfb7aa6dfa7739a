// Encodes the "packed ids" column (docs/dev/format.md). Streams, seconds and sequence numbers
// are stored separately so that a count reads only what it needs. Reads fail with `corruption`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/segment/block_streams.h"

namespace oklog {

// REQUIRES: `runs` is not empty, has a single topic, and is sorted by time.
void put_packed_ids(std::string& out, const std::vector<id_run>& runs);

result<std::vector<id_run>> read_packed_ids(std::string_view bytes, std::uint32_t records);
// Returns one run per stream in ascending order, with its record count but no timestamp.
result<std::vector<id_run>> read_packed_streams(std::string_view bytes, std::uint32_t records);
result<std::vector<second_lines>> read_packed_seconds(std::string_view bytes,
                                                      std::uint32_t records);
result<std::vector<std::uint32_t>> read_lines_before(std::string_view bytes, std::uint32_t records,
                                                     std::span<const std::uint64_t> times);
result<std::vector<std::uint32_t>> read_stream_numbers(std::string_view bytes,
                                                       std::uint32_t records);

}  // namespace oklog
