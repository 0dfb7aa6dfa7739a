// Defines the format constants that the reader and the encoder share (docs/dev/format.md,
// "Columnar blocks").
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/bytes.h"
#include "oklog/base/result.h"

namespace oklog::columns {

inline constexpr std::uint32_t frame_magic = 0x184D2A52;  // Marks a skippable zstd frame.
inline constexpr std::string_view format_tag = "OKCO";
inline constexpr std::uint16_t format_version = 1;

// Byte offsets within the frame header.
inline constexpr std::size_t at_frame_size = 4;
inline constexpr std::size_t at_tag = 8;
inline constexpr std::size_t at_version = 12;
inline constexpr std::size_t at_reserved = 14;
inline constexpr std::size_t at_directory_size = 16;
inline constexpr std::size_t at_small_size = 20;
inline constexpr std::size_t at_hash = 24;
inline constexpr std::size_t head_bytes = 32;

// Every block begins with these streams. The streams of the columns follow them.
inline constexpr std::uint32_t pieces_stream = 0;
inline constexpr std::uint32_t first_steps_stream = 1;
inline constexpr std::uint32_t other_steps_stream = 2;
inline constexpr std::uint32_t fixed_streams = 3;

inline constexpr std::uint8_t long_step = 255;  // Adds 255 to the step. Another byte follows.

inline constexpr std::size_t raw_bytes_max = std::size_t{8} * 1024 * 1024;
inline constexpr std::size_t directory_bytes_max = std::size_t{4} * 1024 * 1024;
inline constexpr std::size_t pieces_max = 16'384;
inline constexpr std::size_t columns_max = 16'384;
inline constexpr std::size_t streams_max = 262'144;
inline constexpr std::size_t few_entries_max = 256;
inline constexpr std::size_t many_entries_max = 65'536;
inline constexpr std::size_t affix_bytes_max = 255;
inline constexpr std::size_t number_digits_max = 18;
inline constexpr std::size_t time_decimals_max = 9;
// This is in the year 2262, when a 64-bit count of nanoseconds overflows.
inline constexpr std::int64_t time_seconds_end = 9'214'646'400;
inline constexpr std::size_t hex_digits_max = 128;
inline constexpr std::size_t uuid_size = 36;

// Returns the limit on the total uncompressed size of a block's streams.
constexpr std::size_t unpacked_bytes_max(std::size_t raw_bytes) {
  return 8 * raw_bytes + std::size_t{1024} * 1024;
}

inline constexpr auto powers_of_ten = [] {
  std::array<std::int64_t, number_digits_max + 1> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = 10 * powers[i - 1];
  return powers;
}();

inline void put_step(std::string& out, std::size_t step) {
  for (; step >= long_step; step -= long_step) out += static_cast<char>(long_step);
  out += static_cast<char>(step);
}

inline bool has_line_feed(std::string_view text) {
  return text.find('\n') != text.npos;
}

inline error damaged(std::string_view what) {
  return fail(errc::corruption, "columns: " + std::string(what));
}

}  // namespace oklog::columns
