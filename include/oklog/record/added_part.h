// Where the metadata that came with a message (Loki's structured metadata, OTLP's attributes) was
// written into its text. It is no part of a record's identity (rule K1).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace oklog {

inline constexpr unsigned repeated_members_max = 48;
inline constexpr unsigned line_end_bytes_max = 14;

struct added_part {
  // The bytes that were inserted, with the space that separates them from the message.
  std::uint32_t begin = 0;
  std::uint32_t size = 0;  // 0: none, and `begin` is 0
  // Bit n: member n of the JSON object that ends the message also came as metadata. It was not
  // written into the text a second time.
  std::uint64_t repeated : repeated_members_max = 0;
  // The CRs and LFs that were taken off the message's end: a bit for each (1: CR), the first one
  // lowest, and a 1 above them; 0 if there are none.
  std::uint64_t line_end : line_end_bytes_max + 1 = 0;
  // The line was split within the inserted bytes, so this record has only some of them.
  std::uint64_t cut : 1 = 0;

  // Whether the text is the message as it came, without metadata.
  bool empty() const { return size == 0 && repeated == 0 && line_end == 0; }
  bool fits(std::size_t text_size) const { return std::uint64_t{begin} + size <= text_size; }
  void set_repeated(std::uint64_t members) {
    repeated = members & ((std::uint64_t{1} << repeated_members_max) - 1);
  }
  // Bytes beyond line_end_bytes_max are dropped.
  void set_line_end(std::string_view bytes);
  void append_line_end(std::string& out) const;
  friend bool operator==(const added_part&, const added_part&) = default;
};

// The share of a record that holds `size` bytes from `begin` on of a line of `line_size` bytes.
added_part part_in_piece(const added_part& whole, std::size_t begin, std::size_t size,
                         std::size_t line_size);

}  // namespace oklog
