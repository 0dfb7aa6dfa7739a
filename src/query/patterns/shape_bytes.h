// Classifies bytes as parts of a pattern's words or as separators between words.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace oklog {

// This byte precedes a pattern's error, and also the error's root cause.
inline constexpr char failure_mark = '\n';

namespace shape_byte {
// The classes of bytes within words. A word's classes are combined with bitwise OR.
inline constexpr std::uint8_t plain = 0;
inline constexpr std::uint8_t digit = 1;
inline constexpr std::uint8_t slash = 2;  // Includes the backslash.
inline constexpr std::uint8_t dot = 4;
inline constexpr std::uint8_t colon = 8;
// The classes of bytes between words.
inline constexpr std::uint8_t blank = 16;  // Spaces and control characters.
inline constexpr std::uint8_t mark = 32;
// The first byte of a character from U+0800 upward. Most of these scripts have no spaces between
// words, so an embedded number or Latin name must be treated as a separate word.
inline constexpr std::uint8_t wide = 64;
}  // namespace shape_byte

inline constexpr std::array<std::uint8_t, 256> shape_kinds = [] {
  std::array<std::uint8_t, 256> kinds{};
  for (std::size_t c = 0; c <= ' '; ++c) kinds[c] = shape_byte::blank;
  for (std::size_t c = '0'; c <= '9'; ++c) kinds[c] = shape_byte::digit;
  for (std::size_t c = 0xe0; c < kinds.size(); ++c) kinds[c] = shape_byte::wide;
  for (const char c : std::string_view("=,;()[]{}\"'`|")) {
    kinds[static_cast<unsigned char>(c)] = shape_byte::mark;
  }
  kinds[0x7f] = shape_byte::blank;
  kinds['/'] = kinds['\\'] = shape_byte::slash;
  kinds['.'] = shape_byte::dot;
  kinds[':'] = shape_byte::colon;
  return kinds;
}();

constexpr std::uint8_t shape_kind(char c) {
  return shape_kinds[static_cast<unsigned char>(c)];
}

constexpr bool in_word(char c) {
  return shape_kind(c) < shape_byte::blank;
}

// Returns the size of the word at the start of `rest`, or 0 if there is none.
constexpr std::size_t shape_word_size(std::string_view rest) {
  std::size_t size = 0;
  while (size < rest.size() && in_word(rest[size]) && rest[size] != ':') ++size;
  return size;
}

// Returns the size of the separator character that begins `text`. REQUIRES: `text` is not empty.
constexpr std::size_t separator_size(std::string_view text) {
  if (shape_kind(text[0]) != shape_byte::wide) return 1;
  std::size_t size = 1;
  while (size < text.size() && size < 4 && (text[size] & 0xc0) == 0x80) ++size;
  return size;
}

}  // namespace oklog
