// The streams and seconds of a block, without the ids of its records. Where many streams take
// turns, decoding those takes much longer than a question to its columns.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/segment/block.h"

namespace oklog {

// Like decode_columns(), but `runs` has only one record of each stream, dated like the block's
// first. Errors as there.
result<block_columns> decode_streams(std::string_view header_frame);

// The records of one second. They begin where those of the second before end.
struct second_lines {
  std::uint64_t ms = 0;  // at which the second begins
  std::uint32_t end = 0;
};

// REQUIRES of these four: bytes whose header was checked. Error: corruption, also if the block has
// no packed ids.

// The seconds that have records, ascending.
result<std::vector<second_lines>> decode_seconds(std::string_view bytes);
// For each of these ascending milliseconds, how many records are earlier.
result<std::vector<std::uint32_t>> decode_lines_before(std::string_view bytes,
                                                       std::span<const std::uint64_t> times);
// The runs of decode_streams(), but each counts all records of its stream, and has no time.
result<std::vector<id_run>> decode_stream_sizes(std::string_view bytes);
// For each record, the index of its stream in the runs of decode_streams().
result<std::vector<std::uint32_t>> decode_stream_numbers(std::string_view bytes);

// Changes the form of a block's ids, and nothing else. REQUIRES: its header was checked. Error:
// corruption, also if ids are to be packed that have several topics or are not in order of time.
result<> set_packed_ids(encoded_block& block, bool packed);

}  // namespace oklog
