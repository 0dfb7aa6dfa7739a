#include "store/scan/columns/template_groups.h"

#include <algorithm>
#include <cstring>
#include <string>

#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/columns/line_forms.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/value_dictionary.h"
#include "query/fields/digit_rules.h"
#include "query/patterns/pattern_builder.h"
#include "query/patterns/shape_bytes.h"

namespace oklog {
namespace {

constexpr std::size_t opaque_id_bytes_min = 8;

// Describes what the parsers can learn about a variable at one position of a template.
struct variable_guard : digit_rules {
  std::uint32_t column = 0;
  columns::column_type type = columns::column_type::text;
  bool is_word = false;  // The value cannot be a part of a number, time or address.
  bool varies = false;  // If false, the outline is the same in every line of the template.
};

struct template_guards {
  std::vector<variable_guard> variables;
  std::uint32_t lines = 0;
  bool is_shared = false;  // If false, each line is a group of its own.
};

bool ends_with_any(std::string_view text, std::string_view bytes) {
  return !text.empty() && std::find(bytes.begin(), bytes.end(), text.back()) != bytes.end();
}

bool starts_with_any(std::string_view text, std::string_view bytes) {
  return ends_with_any(text.substr(0, 1), bytes);
}

template <class Test>
std::string_view suffix_while(std::string_view text, const Test& test) {
  std::size_t begin = text.size();
  while (begin > 0 && test(text[begin - 1])) --begin;
  return text.substr(begin);
}

std::string_view without_trailing(std::string_view text, std::string_view bytes) {
  while (ends_with_any(text, bytes)) text.remove_suffix(1);
  return text;
}

// Returns true if the variable that follows is a part of a colour sequence.
bool ends_in_colour(std::string_view literal) {
  return literal.find_first_not_of("[0123456789;:?", literal.rfind('\x1b') + 1) == literal.npos;
}

// `before` and `after` are the constant text next to the variable, or a line feed at either end of
// the line. An empty text therefore means that another variable is adjacent.
variable_guard guard_between(std::string_view before, std::string_view after, bool in_json,
                             bool has_tab) {
  if (before.empty() || after.empty() || is_alphanumeric(before.back()) || is_digit(after[0]) ||
      before.back() == '\\') {
    return {{.exact_bytes_max = any_value_size}};
  }
  variable_guard guard{find_digit_rules({before, after, in_json, has_tab})};
  const std::string_view front = before.substr(0, before.size() - 1);
  const bool follows_name =
      ends_with_any(front, "\"'") || suffix_while(front, is_letter).size() > 1;
  const bool continues_number = ends_with_any(before, ",.:+-") && !follows_name;
  guard.is_word = !continues_number && !guard.is_near_offset && !is_letter(after[0]) &&
                  after[0] != ':' && !after.starts_with("):");
  return guard;
}

void find_guards(std::span<const columns::form_fragment> form, template_guards& out) {
  thread_local field_texts texts;
  thread_local std::vector<std::string_view> literals;
  texts.clear();
  literals.clear();
  bool has_tab = false;
  out.is_shared = out.lines > 1;
  for (std::size_t i = 0; out.is_shared && i < form.size(); ++i) {
    const std::string_view literal = literals.emplace_back(texts.uncoloured(form[i].literal));
    has_tab = has_tab || literal.find('\t') != literal.npos;
    out.is_shared = literal.size() == form[i].literal.size() || i + 1 == form.size() ||
                    !ends_in_colour(form[i].literal);
  }
  if (out.is_shared) {
    if (form.back().column != columns::form_fragment::no_column) literals.emplace_back();
    if (literals.front().empty()) literals.front() = "\n";
    if (literals.back().empty()) literals.back() = "\n";
  }
  bool in_json = false;
  out.variables.reserve(form.size());
  for (std::size_t i = 0; i < form.size(); ++i) {
    if (form[i].column == columns::form_fragment::no_column) break;
    variable_guard& guard = out.variables.emplace_back();
    if (out.is_shared) {
      in_json = in_json || literals[i].find('{') != std::string_view::npos;
      guard = guard_between(literals[i], literals[i + 1], in_json, has_tab);
    }
    guard.column = form[i].column;
  }
}

// Accepts lower-case hexadecimal IDs and UUIDs. With fewer than two letters, an ID could be a
// number, unless it begins with "0x".
bool is_opaque_id(std::string_view value) {
  constexpr std::size_t uuid_bytes = 36;
  const bool has_prefix = value.starts_with("0x");
  const bool is_uuid = value.size() == uuid_bytes && value[8] == '-' && value[13] == '-' &&
                       value[18] == '-' && value[23] == '-';
  std::size_t others = is_uuid ? 4 : has_prefix ? 1 : 0;
  std::size_t letters = 0;
  for (const char c : value) {
    const bool is_hex_letter = c >= 'a' && c <= 'f';
    if (!is_hex_letter && !is_digit(c) && others-- == 0) return false;
    letters += is_hex_letter ? 1 : 0;
  }
  return has_prefix || (letters > 1 && letters + (is_uuid ? 4 : 0) < value.size());
}

// This is faster, because it usually needs only the first bytes. REQUIRES: the value is from a
// column of hexadecimal IDs or UUIDs.
bool is_opaque_stored_id(std::string_view value) {
  constexpr std::uint64_t letter_bits = 0x0101'0101'0101'0101;
  const std::uint64_t bits = get_int<std::uint64_t>(value.data()) >> 6 & letter_bits;
  return ((bits & (bits - 1)) != 0 && bits != letter_bits) || is_opaque_id(value);
}

// Writes everything that the parsers can learn about the value, and then a byte that is not ASCII.
// Returns the end of the outline, which is at most one byte longer than the value.
char* write_outline(const variable_guard& guard, std::string_view value, char* out) {
  enum ending : std::uint8_t { exact = 0x80, id, id_with_digit_first, masked };
  const bool is_long = value.size() >= opaque_id_bytes_min;
  const bool is_id =
      is_long && (guard.is_word || guard.may_be_facility) &&
      guard.type != columns::column_type::number &&
      (has_hex_digits(guard.type) ? is_opaque_stored_id(value) : is_opaque_id(value));
  const bool may_overflow =
      !guard.is_word && value.size() >= overflowing_digits && all_digits(value);
  if (value.size() <= guard.exact_bytes_max || value == "0" || may_overflow ||
      (guard.may_be_facility && !is_id && is_letter(value[0]))) {
    out = std::copy(value.begin(), value.end(), out);
    *out = static_cast<char>(exact);
  } else if (is_id && guard.is_word) {
    for (std::size_t size = value.size(); size > 0; size /= 64)
      *out++ = static_cast<char>(size % 64);
    *out++ = value[1] == 'x' ? 'x' : value.size() > 8 && value[8] == '-' ? '-' : ' ';
    *out = static_cast<char>(guard.first_byte_matters && is_digit(value[0]) ? id_with_digit_first
                                                                            : id);
  } else {
    bool at_minute = guard.may_be_minute;
    for (const char c : value) {
      *out++ = !is_digit(c) ? c : at_minute && c > minute_digit_max ? '9' : '0';
      at_minute = c == ':';
    }
    const bool may_be_failed_status =
        value.size() == status_digits && value[0] == failed_status_digit;
    const bool has_leading_zero = guard.may_be_json_number && value[0] == '0';
    *out = static_cast<char>(masked + (may_be_failed_status ? 1 : has_leading_zero ? 2 : 0));
  }
  return out + 1;
}

// Returns true if all values of the column have the same outline. The test of a column of numbers
// is worthwhile only for a template with many `lines`.
bool has_one_outline(const columns::reader& block, const variable_guard& guard,
                     std::uint32_t lines) {
  constexpr std::uint32_t tested_lines_min = 16;
  if (!has_integers(guard.type)) return guard.type == columns::column_type::same;
  if (guard.exact_bytes_max == any_value_size) return false;
  const columns::integer_form& form = block.form(guard.column);
  if (form.is_time) return !form.slashes && !guard.may_be_minute;
  if (lines < tested_lines_min || form.lowest < 0 || !form.prefix.empty()) return false;
  // Numbers of one size have the same outline if both extremes do, unless they may be a status.
  const auto outline_of = [&](std::int64_t number) {
    const std::string value(columns::integer_formatter(form).format(number));
    std::string outline(value.size() + 1, 0);
    write_outline(guard, value, outline.data());
    return outline;
  };
  const std::string lowest = outline_of(form.lowest);
  return lowest.size() != status_digits + 1 && lowest == outline_of(form.highest);
}

// Returns true if a parser may see other text around a variable, or another value, than the
// template has. The causes are escapes, numeric codes, and the pair that is removed before a
// pattern is computed.
bool may_be_rewritten(std::string_view line) {
  for (std::size_t at = line.find('\\'); at != line.npos; at = line.find('\\', at + 1)) {
    if (starts_with_any(line.substr(at + 1), "nrt")) return true;
  }
  if (has_numeric_codes(line)) return true;
  static const byte_finder pair(" " + std::string(sent_level_key) + "=");
  const std::size_t at = pair.find(line);
  const std::size_t next =
      at == line.npos ? at : line.find_first_of("0123456789=", line.find(' ', at + 1));
  return next != line.npos && line[next] != '=';
}

// Returns true if a field of the line could have a status from 500 to 599.
bool may_have_failed_status(std::string_view line) {
  thread_local field_texts texts;
  texts.clear();
  line = texts.uncoloured(line);
  for (std::size_t at = line.find('5'); at != line.npos; at = line.find('5', at + 1)) {
    const std::string_view status = line.substr(at, status_digits);
    const std::string_view rest = line.substr(at + status.size());
    if (status.size() == status_digits && all_digits(status) &&
        (at == 0 || !is_alphanumeric(line[at - 1])) &&
        (rest.empty() || !is_alphanumeric(rest[0]))) {
      return true;
    }
  }
  return false;
}

// A message can be the name of the object that holds the real message, so such names are compared.
bool has_object_with_numbered_name(std::string_view line) {
  for (std::size_t at = line.find('{'); at != line.npos; at = line.find('{', at + 1)) {
    const std::string_view front = without_trailing(line.substr(0, at), " \t\r:");
    if (!ends_with_any(front, "\"'")) continue;
    const std::string_view name = suffix_while(front.substr(0, front.size() - 1),
                                               [](char c) { return c != '{' && c != ','; });
    if (std::ranges::any_of(name, is_digit)) return true;
  }
  return false;
}

}  // namespace

result<std::optional<template_groups>> group_by_template(columns::reader& block,
                                                         std::span<const std::uint32_t> lines) {
  columns::line_forms forms;
  TRY_LET(const bool has_forms, block.forms(block.lines(), forms));
  if (!has_forms) return std::optional<template_groups>();
  std::vector<template_guards> templates(forms.all.size());
  for (const std::uint32_t line : lines) ++templates[forms.of_line[line]].lines;
  std::vector<const std::string_view*> next(block.columns().size());  // Each column's next value.
  for (std::size_t i = 0; i < templates.size(); ++i) {
    find_guards(forms.all[i], templates[i]);
    for (variable_guard& guard : templates[i].variables) {
      guard.type = block.columns()[guard.column].type;
      guard.varies = templates[i].is_shared && !has_one_outline(block, guard, templates[i].lines);
      if (!guard.varies || next[guard.column] != nullptr) continue;
      TRY_LET(const auto values, block.texts(guard.column));
      next[guard.column] = values.data();
    }
  }
  for (template_guards& guards : templates)
    std::erase_if(guards.variables, [&](const auto& v) { return next[v.column] == nullptr; });

  template_groups groups;
  groups.of_line.reserve(lines.size());
  value_dictionary keys;
  std::string key(sizeof(std::uint16_t), 0);  // The number of the template comes first.
  std::uint32_t skipped = 0;
  for (const std::uint32_t line : lines) {
    for (; skipped < line; ++skipped) {
      for (const variable_guard& v : templates[forms.of_line[skipped]].variables) ++next[v.column];
    }
    ++skipped;
    const std::uint16_t form = forms.of_line[line];
    const template_guards& guards = templates[form];
    std::size_t size = sizeof form;
    for (const variable_guard& guard : guards.variables) {
      const std::string_view value = *next[guard.column]++;
      if (!guard.varies || value.empty()) continue;
      if (key.size() <= size + value.size()) key.resize(2 * (size + value.size()));
      size = static_cast<std::size_t>(write_outline(guard, value, &key[size]) - key.data());
    }
    std::memcpy(key.data(), &form, sizeof form);
    const std::uint32_t group = guards.is_shared ? keys.add({key.data(), size}) : keys.append({});
    groups.of_line.push_back(group);
    groups.last_lines.resize(keys.size());
    groups.last_lines[group] = line;
  }
  return std::optional(std::move(groups));
}

bool may_differ_in_group(std::string_view line, const masked_line& shape) {
  // An error's type is compared with its text, and a very long line is cut in the middle of a word.
  if (shape.text.find(failure_mark) != line.npos || line.size() > shaped_bytes_max) return true;
  if (may_be_rewritten(line) || has_object_with_numbered_name(line)) return true;
  // Many numbers decide whether a line is a failed request, which makes it an error unless it has a
  // level. A pattern ends with the level under the earlier rules.
  const bool has_level = shape.level != line_level::none && shape.level != line_level::error &&
                         shape.text.ends_with(static_cast<char>(shape.level));
  return !has_level && may_have_failed_status(line);
}

std::vector<std::uint32_t> find_copied_bytes(std::string_view line, std::string_view pattern) {
  std::vector<std::uint32_t> offsets;
  for (auto at = std::ranges::find_if(pattern, is_digit); at != pattern.end();) {
    const std::string_view word(suffix_while({pattern.begin(), at}, is_letter).begin(),
                                std::find_if_not(at, pattern.end(), is_alphanumeric));
    for (std::size_t i = line.find(word); i != line.npos; i = line.find(word, i + 1)) {
      const std::size_t end = i + word.size();
      if ((i > 0 && is_digit(line[i - 1])) || (end < line.size() && is_digit(line[end]))) continue;
      for (std::size_t k = i; k < end; ++k) offsets.push_back(static_cast<std::uint32_t>(k));
    }
    at = std::find_if(word.end(), pattern.end(), is_digit);
  }
  return offsets;
}

}  // namespace oklog
