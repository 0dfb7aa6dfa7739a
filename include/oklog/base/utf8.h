// UTF-8 as the Unicode standard has it: no overlong forms, no surrogates, up to U+10FFFF.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace oklog {

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";        // U+FEFF
inline constexpr std::string_view replacement_character = "\xef\xbf\xbd";  // U+FFFD

struct utf8_character {
  char32_t code = 0;
  std::size_t size = 0;  // in bytes; 0 if it is invalid
};
// The character that begins `text`. REQUIRES: not empty.
utf8_character first_character(std::string_view text);

// REQUIRES: `c` is at most U+10FFFF.
void append_utf8(std::string& out, char32_t c);

// The first invalid byte at or after `from`, or npos. REQUIRES: `from` is not inside a character.
std::size_t find_invalid(std::string_view text, std::size_t from = 0);
inline bool valid_utf8(std::string_view text) {
  return find_invalid(text) == std::string_view::npos;
}

// Replaces each invalid byte with U+FFFD.
std::string with_replacements(std::string_view text);

}  // namespace oklog
