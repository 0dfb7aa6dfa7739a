#include "oklog/base/utf8.h"

#include <cstdint>
#include <cstring>

namespace oklog {
namespace {

struct lead {
  std::size_t size;
  char32_t bits;
  char32_t lowest;  // a smaller code would be overlong
};

lead read_lead(unsigned char c) {
  if (c < 0x80) return {1, c, 0};
  if ((c & 0xe0) == 0xc0) return {2, c & 0x1fu, 0x80};
  if ((c & 0xf0) == 0xe0) return {3, c & 0x0fu, 0x800};
  if ((c & 0xf8) == 0xf0) return {4, c & 0x07u, 0x10000};
  return {0, 0, 0};
}

template <std::size_t words>
bool holds_high_bit(const char* at) {
  std::uint64_t read[words];
  std::memcpy(read, at, sizeof read);
  std::uint64_t seen = 0;
  for (const std::uint64_t word : read) seen |= word;
  return (seen & 0x8080808080808080ULL) != 0;
}

}  // namespace

utf8_character first_character(std::string_view text) {
  const lead first = read_lead(static_cast<unsigned char>(text[0]));
  if (first.size == 0 || first.size > text.size()) return {};
  char32_t code = first.bits;
  for (std::size_t i = 1; i < first.size; ++i) {
    const auto c = static_cast<unsigned char>(text[i]);
    if ((c & 0xc0) != 0x80) return {};
    code = (code << 6) | (c & 0x3fu);
  }
  const bool surrogate = code >= 0xd800 && code <= 0xdfff;
  if (code < first.lowest || code > 0x10ffff || surrogate) return {};
  return {code, first.size};
}

std::size_t find_invalid(std::string_view text, std::size_t from) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  std::size_t at = from;
  while (at < text.size()) {
    if (byte(at) < 0x80) {
      ++at;  // log lines are mostly ASCII
      while (text.size() - at >= 32 && !holds_high_bit<4>(text.data() + at)) at += 32;
      while (text.size() - at >= 8 && !holds_high_bit<1>(text.data() + at)) at += 8;
    } else if (byte(at) >= 0xc2 && byte(at) < 0xe0 && at + 1 < text.size() &&
               (byte(at + 1) & 0xc0) == 0x80) {
      at += 2;  // the most common case after ASCII
    } else {
      const std::size_t size = first_character(text.substr(at)).size;
      if (size == 0) return at;
      at += size;
    }
  }
  return std::string_view::npos;
}

std::string with_replacements(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 16);
  std::size_t begin = 0;
  for (std::size_t bad = 0; (bad = find_invalid(text, begin)) != text.npos; begin = bad + 1) {
    out.append(text, begin, bad - begin).append(replacement_character);
  }
  return out.append(text, begin);
}

void append_utf8(std::string& out, char32_t c) {
  const auto more = [&](int shift) { out += static_cast<char>(0x80 | ((c >> shift) & 0x3f)); };
  if (c < 0x80) {
    out += static_cast<char>(c);
  } else if (c < 0x800) {
    out += static_cast<char>(0xc0 | (c >> 6));
    more(0);
  } else if (c < 0x10000) {
    out += static_cast<char>(0xe0 | (c >> 12));
    more(6);
    more(0);
  } else {
    out += static_cast<char>(0xf0 | (c >> 18));
    more(12);
    more(6);
    more(0);
  }
}

}  // namespace oklog
