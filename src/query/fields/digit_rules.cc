#include "query/fields/digit_rules.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/level.h"
#include "oklog/query/level_members.h"

namespace oklog {
namespace {

bool is_any_byte_of(char c, std::string_view bytes) {
  return std::find(bytes.begin(), bytes.end(), c) != bytes.end();
}

template <class Test>
std::string_view trailing_run(std::string_view text, const Test& test) {
  std::size_t begin = text.size();
  while (begin > 0 && test(text[begin - 1])) --begin;
  return text.substr(begin);
}

std::string_view without_last(std::string_view text, std::string_view bytes) {
  while (!text.empty() && is_any_byte_of(text.back(), bytes)) text.remove_suffix(1);
  return text;
}

bool ends_with_level(std::string_view text) {
  const std::string_view word = trailing_run(text, is_letter);
  return !word.empty() && level_of_word(word) != line_level::none;
}

// Returns true before the number in `"level":30`, and before the count in `error: 0`.
bool follows_level(const variable_context& context) {
  const std::string_view before = context.before;
  const std::string_view front = without_last(before, " \t\r:");
  if (before.find(':', front.size()) != before.npos && ends_with_level(front)) return true;
  if (!context.is_in_json) return false;
  const auto in_key = [](char c) { return is_letter(c) || is_any_byte_of(c, "_.@"); };
  const std::string_view key = trailing_run(without_last(before, " \t\r:\"'\\"), in_key);
  return level_use_of(key, '"') == level_use::key;
}

std::size_t find_exact_bytes_max(const variable_context& context) {
  constexpr std::size_t priority_digits = 3;
  const char mark = context.before.back();
  const char tag = context.before.size() > 1 ? context.before.end()[-2] : '\n';
  const bool is_cometbft = mark == '[' && is_any_byte_of(tag, "DIWEF");  // As in "I[2026-".
  if (is_cometbft || follows_level(context)) return any_value_size;
  if (mark == '<') return context.after[0] == '>' ? any_value_size : priority_digits;
  // These precede the digits in "%LINK-3-UPDOWN", a proxy's "-1" and syslog's "<13>1".
  return is_any_byte_of(mark, "-/>") ? 1 : 0;
}

}  // namespace

digit_rules find_digit_rules(const variable_context& context) {
  const auto& [before, after, is_in_json, precedes_tab] = context;
  const char mark = before.back();
  const std::string_view front = before.substr(0, before.size() - 1);
  const std::string_view joined = without_last(before, " ,.:+-");
  const bool follows_number = joined.empty() || is_digit(joined.back());
  const bool has_sign = mark == '+' || mark == '-';

  digit_rules rules{find_exact_bytes_max(context)};
  rules.is_near_offset = (follows_number && before.find(':', joined.size()) != before.npos) ||
                         (has_sign && ends_with_level(front));
  // A digit may begin a time in brackets, a time zone, the next number of a list or a fraction, or
  // the numeric time that zap writes before a tab. It cannot begin the name of an exception.
  const bool is_signed = has_sign && (front.empty() || front.back() < 'a' || front.back() > 'z');
  const std::string_view list = mark == ' ' ? front : before;
  const bool is_listed = !list.empty() && is_any_byte_of(list.back(), ",:") &&
                         (list.size() == 1 || is_any_byte_of(list.end()[-2], "0123456789- "));
  const bool may_be_name = !is_any_byte_of(mark, "/_-") && is_any_byte_of(after[0], "._$\\");
  rules.first_byte_matters = mark == '[' || is_signed || is_listed || precedes_tab || may_be_name;
  rules.may_be_minute = mark == ':' && follows_number;
  rules.may_be_json_number = is_in_json && before != ":" && is_any_byte_of(mark, " \t\r:,[-") &&
                             is_any_byte_of(after[0], " \t\r,}].eE");
  rules.may_be_facility = after[0] == '.';
  return rules;
}

bool has_numeric_codes(std::string_view line) {
  const auto has = [line](auto part) { return line.find(part) != line.npos; };
  return (has('\\') && (has("\\u") || has("\\x"))) || (has('|') && (has("LEEF") || has("CEF:")));
}

}  // namespace oklog
