// The n-gram filter of one block: a bitmap with one hashed bit for each run of gram_bytes bytes
// that occurs in the block's text. A block whose filter lacks a gram of a searched text cannot hold
// that text; one whose filter has them all may.
//
// Grams are taken from the ASCII-folded text, so that one filter serves searches of any case; bytes
// of 0x80 and above count as they are. No gram holds a line feed. docs/dev/format.md, section
// "Filters".
//
// Random ids would fill most of it. So those of a columnar block have no grams: a mark takes their
// place in the text, and each whole id sets a few bits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/columns/text_span.h"

namespace oklog {

inline constexpr std::size_t gram_bytes = 5;

// Which ids of a block have no grams in its filter.
struct id_shapes {
  std::uint8_t hex_bytes_max = 0;  // the longest that is all hex digits; 0: none
  bool uuids = false;

  bool any() const { return hex_bytes_max != 0 || uuids; }
  friend bool operator==(const id_shapes&, const id_shapes&) = default;
};

struct block_filter {
  // A power of two of words; bit i of the bitmap is bit i % 64 of word i / 64. Empty: no filter,
  // and the block is read by every search that reaches it.
  std::vector<std::uint64_t> words;
  id_shapes ids = {};

  // Of the number of bits; 0: no filter.
  unsigned log2_bits() const;
  std::size_t bytes() const { return words.size() * sizeof(std::uint64_t); }
};

// Of a block's text. Built large, then folded in half as long as it stays sparse enough, and while
// it is larger than half the encoded block of `block_bytes`: so filters never take more than a
// third of a file, nor, while they wait in memory for its end, of that much memory.
block_filter build_filter(std::string_view text, std::size_t block_bytes,
                          std::span<const columns::text_span> ids = {});
// The same for a text that is in memory alone, as large as it was built: it is asked soon, and then
// forgotten.
block_filter filter_for_now(std::string_view text);
// Whether the text may hold that piece, which was folded as the text is. Always where the piece is
// shorter than a gram.
bool may_hold(const block_filter& filter, std::string_view piece);

}  // namespace oklog
