// Generates regular expressions from a seed, for tests that compare shortcuts with RE2.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"

namespace oklog::test {

template <class List>
std::string random_item(prng& random, const List& list) {
  return std::string(std::data(list)[random.below(std::size(list))]);
}

// Joins random tokens, so the result is often invalid or has an unusual meaning.
inline std::string regex_of_random_tokens(prng& random) {
  // clang-format off
  static constexpr auto tokens = std::to_array<std::string_view>({
      "a", "a", "A", "b", "k", "K", "s", "S", "1", "0", " ", "_", "-", ":", ",", "]", "}", "\r",
      "|", "|", "|", "(", "(?:", "(?i:", "(?-i:", "(?P<n>", ")", ")", ")", "(?i)", "(?-i)", "(?sU)",
      "(?m)", "(?i-s)", "*", "+", "?", "*?", "{2}", "{0}", "{1,}", "{0,2}", "{,2}", "{01}", "{",
      "^", "$", "\\A", "\\z", "\\b", "\\b", "\\B", ".", ".", "\\C", "\\d", "\\D", "\\w", "\\W",
      "\\s", "\\S", "\\.", "\\\\", "\\{", "\\r", "\\t", "\\101", "\\x41", "\\x{17f}", "\\x{212a}",
      "\\x00", "\\x{fffd}", "\\x{feff}", "\\pN", "\\PN", "\\p{Lu}", "\\Q", "\\E", "[", "[^", "[]",
      "[aA]", "[sS]", "[kK]", "[a-k]", "[^a]", "[^\\x00-\\x7f]", "[[:upper:]]", "[:alpha:]", "[+-",
      "[\\]a]", "[\\W]", "\u017f"});
  // clang-format on
  std::string regex;
  for (std::uint64_t n = 1 + random.below(7); n > 0; --n) regex += random_item(random, tokens);
  return regex;
}

// Returns a short line that consists of the characters in regex_of_random_tokens().
inline std::string line_for_random_tokens(prng& random) {
  // clang-format off
  static constexpr auto parts = std::to_array<std::string_view>({
      "a", "a", "a", "A", "A", "b", "B", "k", "K", "s", "S", "1", "0", " ", "_", "-", ":", ".", "]",
      "{", "}", "{01}", "\\", "\t", "\r", "\r", {"\0", 1}, "\ufeff", "\u017f", "\u212a", "\u00e9",
      "\xff", "\xe2\x84"});
  // clang-format on
  std::string line;
  for (std::uint64_t n = random.below(6); n > 0; --n) line += random_item(random, parts);
  return line;
}

// Returns an expression that usually matches the character.
inline std::string regex_for_character(prng& random, char c) {
  using choices = std::initializer_list<std::string_view>;
  const bool is_plain = c >= ' ' && c <= '~';
  if (!is_plain || random.chance(1, 12))
    return random_item(random, choices{".", ".+", "\\S*", "[^\"]+", "\\W?", ".*"});
  if (random.chance(1, 2)) return is_alphanumeric(c) ? std::string{c} : std::string{'\\', c};
  if (is_digit(c))
    return random_item(random, choices{"\\d", "\\d+", "[0-4]", "\\d{1,2}", "[0-9a-f]", "[^0]"});
  if (is_letter(c)) return random_item(random, choices{"\\w", "[a-z]+", "[a-fA-F]", "\\D"});
  return random_item(random, choices{"\\W", "\\b\\W", "\\W\\b", "[^a-z0-9]+"});
}

// Returns a valid expression that resembles a part of the line, so it matches some similar lines.
inline std::string regex_resembling(prng& random, std::string_view line) {
  const std::size_t size = std::min<std::size_t>(1 + random.below(12), line.size());
  const std::uint64_t place = random.below(8);
  const std::size_t last = line.size() - size;
  const std::size_t begin = place == 0 ? 0 : place == 1 ? last : random.below(last + 1);
  std::string regex = place == 0 ? "^" : "";
  for (const char c : line.substr(begin, size)) regex += regex_for_character(random, c);
  if (place == 1) regex += '$';
  if (place == 2) return "\\b" + regex + "\\b";
  if (place == 3) return "(?:^|\\W)" + regex + "(?:$|\\W)";
  if (place == 4)
    return regex + (random.chance(1, 2) ? "|" : ".*") + regex_resembling(random, line);
  return regex;
}

}  // namespace oklog::test
