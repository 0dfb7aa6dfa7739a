#include "features/loki/logql/template/characters.h"

#include <algorithm>
#include <array>

namespace oklog::logql::templates {
namespace {

// A range of uppercase letters whose lowercase forms begin at `small`. If `small` directly follows
// `first`, uppercase and lowercase letters alternate.
struct case_range {
  char32_t first;
  char32_t last;
  char32_t small;

  bool has_capital(char32_t c) const {
    return c >= first && c <= last && (small != first + 1 || (c - first) % 2 == 0);
  }
};

constexpr auto case_ranges =
    std::to_array<case_range>({{'A', 'Z', 'a'},
                               {0xc0, 0xd6, 0xe0},
                               {0xd8, 0xde, 0xf8},
                               {0x100, 0x12e, 0x101},
                               {0x132, 0x136, 0x133},
                               {0x139, 0x147, 0x13a},
                               {0x14a, 0x176, 0x14b},
                               {0x178, 0x178, 0xff},
                               {0x179, 0x17d, 0x17a},
                               {0x1a0, 0x1a4, 0x1a1},
                               {0x1af, 0x1af, 0x1b0},
                               {0x1cd, 0x1db, 0x1ce},
                               {0x1de, 0x1ee, 0x1df},
                               {0x1f8, 0x21e, 0x1f9},
                               {0x386, 0x386, 0x3ac},
                               {0x388, 0x38a, 0x3ad},
                               {0x38c, 0x38c, 0x3cc},
                               {0x38e, 0x38f, 0x3cd},
                               {0x391, 0x3a1, 0x3b1},
                               {0x3a3, 0x3ab, 0x3c3},
                               {0x400, 0x40f, 0x450},
                               {0x410, 0x42f, 0x430},
                               {0x460, 0x480, 0x461},
                               {0x48a, 0x4be, 0x48b},
                               {0x4c1, 0x4cd, 0x4c2},
                               {0x4d0, 0x52e, 0x4d1},
                               {0x531, 0x556, 0x561},
                               {0x1e00, 0x1e94, 0x1e01},
                               {0x1ea0, 0x1efe, 0x1ea1},
                               {0xff21, 0xff3a, 0xff41},
                               // The micro sign, dotless and dotted i, and final sigma convert in
                               // only one direction, because the first matching range is used.
                               {0x39c, 0x39c, 0xb5},
                               {'I', 'I', 0x131},
                               {0x130, 0x130, 'i'},
                               {0x3a3, 0x3a3, 0x3c2}});

}  // namespace

char32_t take_character(std::string_view& rest) {
  const utf8_character c = first_character(rest);
  rest.remove_prefix(std::max<std::size_t>(c.size, 1));
  return c.size > 0 ? c.code : U'\ufffd';
}

std::size_t count_characters(std::string_view text) {
  std::size_t count = 0;
  for (; !text.empty(); ++count) take_character(text);
  return count;
}

std::string_view first_characters(std::string_view text, std::size_t count) {
  std::string_view rest = text;
  for (; count > 0 && !rest.empty(); --count) take_character(rest);
  return text.substr(0, text.size() - rest.size());
}

char32_t to_upper(char32_t c) {
  if (c < 'a') return c;
  for (const case_range& range : case_ranges) {
    const char32_t capital = c - range.small + range.first;
    if (range.has_capital(capital)) return capital;
  }
  return c;
}

char32_t to_lower(char32_t c) {
  if (c < 'A' || (c > 'Z' && c < 0x80)) return c;
  for (const case_range& range : case_ranges) {
    if (range.has_capital(c)) return c - range.first + range.small;
  }
  return c;
}

bool is_space(char32_t c) {
  constexpr std::u32string_view spaces =
      U" \t\n\v\f\r\x85\u00a0\u1680\u2028\u2029\u202f\u205f\u3000";
  return spaces.contains(c) || (c >= 0x2000 && c <= 0x200a);
}

}  // namespace oklog::logql::templates
