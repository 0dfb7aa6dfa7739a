#include "features/changes/wording/line_command.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/terminal.h"
#include "query/search/syntax.h"

namespace oklog::changes {
namespace {

// Tabs are unsafe to paste because they trigger shell completion.
bool survives_pasting(std::string_view text) {
  return text.find_first_of("\t\n") == text.npos && printable(text) == text;
}

std::string hex_code(std::uint32_t code) {
  std::array<char, 8> digits{};
  char* const end = std::to_chars(digits.begin(), digits.end(), code, 16).ptr;
  return (code < 16 ? "0" : "") + std::string(digits.begin(), end);
}

std::string visible_regex_of(std::string_view value) {
  std::string regex;
  while (!value.empty()) {
    const utf8_character c = first_character(value);
    const std::string_view bytes = value.substr(0, std::max<std::size_t>(c.size, 1));
    value.remove_prefix(bytes.size());
    if (c.size == 0) {
      regex += "\\C";
    } else {
      regex += survives_pasting(bytes) ? escape_regex(bytes) : "\\x{" + hex_code(c.code) + "}";
    }
  }
  return "^(?-i:" + regex + ")$";
}

// Converts NAME=VALUE to a regex if the value cannot be typed or would match case-insensitively.
std::string exact_condition(const std::string& text, bool ignore_case) {
  const condition_text c = split_condition(text);
  if (c.op != "=" || c.name == pattern_field || field_name(c.name).is_level()) return text;
  const std::size_t sign = text.rfind('=', text.size() - c.value.size() - 1);
  const std::string value = text.substr(sign + 1);  // This keeps any leading spaces.
  if (!ignore_case && value == c.value && survives_pasting(value)) return text;
  return text.substr(0, sign) + "~" + visible_regex_of(value);
}

std::string condition_as_term(const std::string& text) {
  const condition_text c = split_condition(text);
  const std::string head = (c.negated ? "-" : "") + grammar::spell_name(c.name);
  if (c.op.empty()) return head + "=*";
  return head + c.op + grammar::spell(c.value, c.name == pattern_field ? "," : "/:");
}

}  // namespace

std::string pasted_flag(std::string_view name, std::string_view value) {
  std::string text = " -" + std::string(name) + " ";
  if (survives_pasting(value)) return text + shell_word(value);
  text += "$'";
  for (const char c : value) {
    text += is_alphanumeric(c) ? std::string(1, c) : "\\x" + hex_code(static_cast<std::uint8_t>(c));
  }
  return text + "'";
}

line_commands::line_commands(const parameters& typed, const query& asked)
    : ignore_case_(asked.ignore_case) {
  bool has_patterns = false;
  for (const auto& [key, value] : typed) {
    if ((key == "case" && value == "exact") || (key == "i" && value == "fold")) {
      can_be_typed_ = false;
    }
    if (value.empty()) continue;
    const bool pattern = key == "q" || key == "and" || key == "not";
    has_patterns = has_patterns || pattern;
    if (pattern || key == "search" || key == "topic" || key == "where" || key == "extract") {
      own_flags_ += pasted_flag(key, value);
    }
  }
  if (!asked.format_name.empty()) own_flags_ += pasted_flag("format", asked.format_name);
  if (has_patterns && asked.regex) own_flags_ += " -regex";
  if (asked.ignore_case) own_flags_ += " -i";
  if (asked.invert) own_flags_ += " -invert";
  if (asked.disks_only) own_flags_ += " -disks-only";
}

std::string line_commands::command(const line_choice& choice) const {
  if (!can_be_typed_) return "";
  // Add milliseconds, because an end time in whole seconds would include that entire second.
  std::string to = format_rfc3339(choice.to);
  if (!to.contains('.')) to.insert(to.size() - 1, ".000");
  std::string text = "oklog query -from " + format_rfc3339(choice.from) + " -to " + to + own_flags_;
  if (!choice.extract.empty()) text += pasted_flag("extract", choice.extract);
  for (const std::string& condition : choice.where) {
    const std::string flag = pasted_flag("where", exact_condition(condition, ignore_case_));
    if ((own_flags_ + " ").find(flag + " ") == std::string::npos) text += flag;
  }
  if (!choice.search.empty()) text += pasted_flag("search", choice.search);
  return text;
}

std::string line_commands::search(const line_choice& choice) const {
  std::string text;
  for (const std::string& condition : choice.where) {
    text.append(condition_as_term(exact_condition(condition, ignore_case_))).append(" ");
  }
  if (!choice.search.empty()) text += "(" + choice.search + ")";
  return std::string(trim(text));
}

}  // namespace oklog::changes
