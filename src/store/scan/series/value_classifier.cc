#include "store/scan/series/value_classifier.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"

namespace oklog {

namespace {

bool is_below_space(char c) {
  return static_cast<unsigned char>(c) < ' ';
}

bool is_visible_ascii(char c) {
  return c > ' ' && c <= '~';
}

// Escaped surrogates are rejected, because parsers handle unpaired ones differently.
bool is_safe_in_quotes(std::string_view value) {
  constexpr std::string_view escaped = "\"\\/bfnrt";
  for (std::size_t at = 0; at < value.size(); ++at) {
    if (value[at] == '"' || is_below_space(value[at])) return false;
    if (value[at] != '\\') continue;
    if (++at == value.size()) return false;
    if (escaped.find(value[at]) != escaped.npos) continue;
    if (value[at] != 'u' || value.size() - at <= 4) return false;
    const auto code = parse_number<std::uint16_t>(value.substr(at + 1, 4), 16);
    if (!code || (*code >= 0xd800 && *code <= 0xdfff)) return false;
  }
  return true;
}

bool is_safe_json_literal(std::string_view value) {
  if (value == "true" || value == "false" || value == "null") return true;
  const std::size_t e = value.find_first_of("eE");
  if (e == value.npos) return is_plain_decimal(value);
  std::string_view exponent = value.substr(e + 1);
  if (exponent.starts_with('-') || exponent.starts_with('+')) exponent.remove_prefix(1);
  return is_plain_decimal(value.substr(0, e)) && all_digits(exponent);
}

bool is_safe_logfmt_word(std::string_view value) {
  return std::ranges::none_of(
      value, [](char c) { return is_below_space(c) || c == ' ' || c == '"' || c == '='; });
}

// These flags describe the bytes in a text.
constexpr std::uint8_t has_space = 1;
constexpr std::uint8_t has_equals_or_quote = 2;
constexpr std::uint8_t has_unusual_byte = 4;  // A backslash or a byte outside printable ASCII.

std::uint8_t byte_kinds_of(std::string_view text) {
  static constexpr std::array<std::uint8_t, 256> kinds = [] {
    std::array<std::uint8_t, 256> all{};
    for (std::size_t byte = 0; byte < all.size(); ++byte) {
      if (byte < ' ' || byte > '~' || byte == '\\') all[byte] = has_unusual_byte;
    }
    all[' '] = has_space;
    all['='] = all['"'] = has_equals_or_quote;
    return all;
  }();
  std::uint8_t found = 0;
  for (const char c : text) found |= kinds[static_cast<unsigned char>(c)];
  return found;
}

}  // namespace

bool is_plain_decimal(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t point = text.find('.');
  const std::string_view whole = text.substr(0, point);
  return all_digits(whole) && (whole.size() == 1 || whole[0] != '0') &&
         (point == text.npos || all_digits(text.substr(point + 1)));
}

bool begins_without_json(std::string_view text) {
  return !text.empty() && is_visible_ascii(text[0]) && text[0] != '{' && text[0] != '[' &&
         text[0] != '"';
}

void value_rule::add(const value_rule& other) {
  matters = matters || other.matters;
  is_number = is_number || other.is_number;
  must_be |= other.must_be;
  for (std::size_t i = 0; i < crossings.size(); ++i) {
    crossings[i].into |= other.crossings[i].into;
    crossings[i].out_of |= other.crossings[i].out_of;
  }
}

// Word comparisons always ignore case. If case matters, this only keeps a few more values.
value_classifier::value_classifier(const line_reading& reading)
    : names_(reading), any_case_(reading.any_case) {
  words_.reserve(reading.words.size());
  for (const std::string& word : reading.words) words_.emplace_back(word_finder({word}, true));
}

void value_classifier::add_crossings(value_rule& rule, const value_neighbours& beside) const {
  for (std::size_t i = 0; i < words_.size(); ++i) {
    rule.crossings[i] = words_[i].crossings(beside);
  }
}

bool value_classifier::folds_oddly(std::string_view text) const {
  constexpr std::string_view long_s = "\u017f";
  constexpr std::string_view kelvin = "\u212a";
  return any_case_ && (text.find(long_s) != text.npos || text.find(kelvin) != text.npos);
}

bool value_classifier::has_forms(value_forms forms, std::string_view value,
                                 std::uint8_t kinds) const {
  if ((kinds & ~has_space) == 0)
    forms &= static_cast<value_forms>(~(form_in_quotes | form_without_pair));
  if (kinds == 0) forms &= static_cast<value_forms>(~form_logfmt_word);
  return ((forms & form_in_quotes) == 0 || is_safe_in_quotes(value)) &&
         ((forms & form_json_literal) == 0 || is_safe_json_literal(value)) &&
         ((forms & form_logfmt_word) == 0 || is_safe_logfmt_word(value)) &&
         ((forms & form_without_pair) == 0 || !names_.may_have_pair(value, false)) &&
         ((forms & form_not_json) == 0 || begins_without_json(value));
}

value_use value_classifier::judge(const value_rule& rule, std::string_view value) {
  return judge(rule, value, rule.must_be != 0 ? byte_kinds_of(value) : 0);
}

bool value_classifier::can_pass(const value_rule& rule, std::string_view value) {
  const std::uint8_t kinds = byte_kinds_of(value);
  return !value.empty() && value != "null" && (kinds & has_unusual_byte) == 0 &&
         judge(rule, value, kinds) == value_use::replace;
}

value_use value_classifier::judge(const value_rule& rule, std::string_view value,
                                  std::uint8_t kinds) {
  constexpr std::size_t number_bytes_max = 30;  // This is far from the limits of a double.
  if (!has_forms(rule.must_be, value, kinds) || folds_oddly(value)) return value_use::whole_line;
  if (rule.matters) return value_use::keep;
  if (rule.is_number && (value.size() > number_bytes_max || !is_plain_decimal(value))) {
    return value_use::keep;
  }
  for (std::size_t i = 0; i < words_.size(); ++i) {
    if (words_[i].touches(rule.crossings[i], value)) return value_use::keep;
  }
  return value_use::replace;
}

bool value_classifier::are_alike(const value_rule& rule, const value_range& range) const {
  for (std::size_t byte = 0; byte < range.bytes.size(); ++byte) {
    if (!range.bytes[byte]) continue;
    const auto c = static_cast<char>(byte);
    const bool inner = c == ' ' || c == '[' || c == '{';
    if (inner ? (rule.must_be & (form_logfmt_word | form_not_json)) != 0
              : !is_visible_ascii(c) || c == '"' || c == '\\' || c == '=') {
      return false;
    }
  }
  if ((rule.must_be & form_json_literal) != 0 && !range.plain_numbers) return false;
  if (rule.matters) return true;
  for (std::size_t i = 0; i < words_.size(); ++i) {
    if (words_[i].may_touch(rule.crossings[i], range.bytes)) return false;
  }
  return !rule.is_number || range.plain_numbers;
}

}  // namespace oklog
