// The compiled contents of a log format.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/formats/log_format.h"
#include "query/formats/format_pattern.h"

namespace oklog {

struct format_rule {
  format_pattern pattern;
  // If the layout has several lines, this matches its first line, and `following` counts the
  // others.
  std::optional<format_pattern> first_line = std::nullopt;
  std::size_t following = 0;
  line_level level = line_level::none;
  bool common = false;
  int line = 0;  // The position in the YAML.
};

// Lists the patterns that can give one field, so that reading it can skip the others.
struct field_sources {
  std::vector<const format_rule*> rules;  // These are among `format_rules::fields`.
  bool is_in_entries = false;             // An entry's or continuation's pattern can give it too.
  bool is_quoted = true;                  // See log_format::quotes_field().
};

struct format_rules {
  std::string name;
  std::string description;
  std::string service;
  std::vector<std::string> hints;     // In lower case.
  std::vector<std::string> programs;  // The names in the syslog headers that may precede a line.
  bool multiline = true;
  std::vector<format_rule> entries;
  std::vector<format_rule> continuations;
  std::vector<format_rule> fields;
  level_aliases levels;

  std::string text;
  std::string definition;
  std::vector<std::string> field_names;
  std::vector<field_sources> sources;  // There is one for each of `field_names`.

  // Returns null if the format lacks the field.
  const field_sources* sources_of(std::string_view field) const {
    const auto found = std::ranges::find(field_names, field);
    return found != field_names.end() ? sources.data() + (found - field_names.begin()) : nullptr;
  }

  // A program such as "postfix" also stands for "postfix/smtpd".
  bool has_program(std::string_view name) const {
    return std::ranges::count(programs, name) > 0 ||
           std::ranges::count(programs, name.substr(0, name.find('/'))) > 0;
  }
};

}  // namespace oklog
