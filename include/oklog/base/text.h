// Provides helpers that classify, trim, split and parse ASCII text. They do not depend on the
// locale, and any views that they return point into their argument.
#pragma once

#include <algorithm>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
constexpr bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
constexpr bool is_alphanumeric(char c) {
  return is_digit(c) || is_letter(c);
}
// Returns false for an empty string.
constexpr bool all_digits(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

inline constexpr std::string_view space_or_tab = " \t";
inline constexpr std::string_view whitespace = " \t\r\n";

// These avoid find_first_not_of(), which calls memchr() for every byte that it tests.
constexpr std::string_view trim_left(std::string_view text, std::string_view chars = whitespace) {
  while (!text.empty() && std::count(chars.begin(), chars.end(), text.front()) > 0) {
    text.remove_prefix(1);
  }
  return text;
}
constexpr std::string_view trim_right(std::string_view text, std::string_view chars = whitespace) {
  while (!text.empty() && std::count(chars.begin(), chars.end(), text.back()) > 0) {
    text.remove_suffix(1);
  }
  return text;
}
constexpr std::string_view trim(std::string_view text, std::string_view chars = whitespace) {
  return trim_right(trim_left(text, chars), chars);
}

// Returns the text before the first separator (or all of `rest`), and advances `rest` past both.
constexpr std::string_view take_until(std::string_view& rest, char separator) {
  const std::string_view taken = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(taken.size() + 1, rest.size()));
  return taken;
}

// Empty parts are kept, so n separators produce n + 1 parts.
inline std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts(
      static_cast<std::size_t>(std::count(text.begin(), text.end(), separator)) + 1);
  for (std::string_view& part : parts) part = take_until(text, separator);
  return parts;
}

// Concatenates the parts with `separator` between them. Empty parts at the start are skipped.
template <class Strings>
std::string join_with(const Strings& parts, std::string_view separator) {
  std::string text;
  for (const auto& part : parts) text.append(text.empty() ? "" : separator).append(part);
  return text;
}

// Parses and consumes the integer at the start of `rest`. Returns nullopt and consumes nothing if
// it is missing or out of range. Spaces and "+" are rejected, and "-" requires a signed type.
template <class Int>
std::optional<Int> take_number(std::string_view& rest, int base = 10) {
  Int value{};
  const auto [end, failure] = std::from_chars(rest.data(), rest.data() + rest.size(), value, base);
  if (failure != std::errc()) return std::nullopt;
  rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  return value;
}

// Like take_number(), but the whole text must be an integer.
template <class Int>
std::optional<Int> parse_number(std::string_view text, int base = 10) {
  const std::optional<Int> value = take_number<Int>(text, base);
  return text.empty() ? value : std::nullopt;
}

// Returns the position of the first unescaped quote at or after `from`, or npos. `from` must be
// just after the opening quote.
constexpr std::size_t find_closing_quote(std::string_view text, std::size_t from,
                                         char quote = '"') {
  for (std::size_t at = text.find(quote, from); at != text.npos; at = text.find(quote, at + 1)) {
    std::size_t backslashes = 0;
    while (at - backslashes > from && text[at - backslashes - 1] == '\\') ++backslashes;
    if (backslashes % 2 == 0) return at;
  }
  return text.npos;
}

}  // namespace oklog
