// Where an entry of a list may begin and end in a line, in list_mode::words.
//
// A letter or digit at either end of an entry must not touch another one. An escape before it does
// not count as one: %2F, \n, \x22, \u003e, or a terminal's color code.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "oklog/base/text.h"

namespace oklog {

inline constexpr std::size_t edge_chunk_bytes = 64;

constexpr bool is_hex_letter_or_digit(char c) {
  return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
}

// An x in `form` stands for a hex digit.
bool has_hex_form(std::string_view entry, std::string_view form);

inline constexpr std::array<std::string_view, 3> mac_address_forms{
    "xx:xx:xx:xx:xx:xx", "xx-xx-xx-xx-xx-xx", "xxxx.xxxx.xxxx"};
bool is_mac_address(std::string_view entry);

// Letters, digits, dashes and at least one dot, with a letter at the beginning of the last label.
bool looks_like_domain(std::string_view entry);

// Finds the beginnings of words in one text, chunk after chunk.
class word_starts {
 public:
  // `with_punctuation`: every byte that is no letter or digit counts as a beginning, too.
  word_starts(std::string_view text, bool with_punctuation)
      : text_(text), punctuation_(with_punctuation ? ~std::uint64_t{0} : 0) {}

  // A bit for each byte of `chunk`, which has the edge_chunk_bytes of the text from `at` on, or
  // zeros after its end.
  std::uint64_t next(const char* chunk, std::size_t at);

 private:
  std::string_view text_;
  std::uint64_t punctuation_;
  std::uint64_t in_word_ = 0;       // 1 if the chunk before ended in a word
  std::uint64_t after_escape_ = 0;  // for the next chunk
};

// Whether the entry, which is in the text at a position that word_starts has found, is more than a
// part of a longer word, address or domain label.
bool stands_by_itself(std::string_view text, std::size_t at, std::string_view entry);

}  // namespace oklog
