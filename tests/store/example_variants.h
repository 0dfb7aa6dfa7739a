// Derives test lines from the parsers' own examples by changing their digits. A parser that starts
// to interpret a digit gets an example, so these lines reach it without a new form in the fuzzers.
#pragma once

#include <string>
#include <vector>

#include "oklog/query/formats/format_set.h"
#include "query/format_lines.h"
#include "query/logger_lines.h"
#include "query/program_lines.h"
#include "query/quoted_level_lines.h"

namespace oklog::test {

inline std::vector<std::string> parser_examples() {
  std::vector<std::string> examples;
  for (logger_line& line : logger_lines()) examples.push_back(std::move(line.text));
  for (quoted_level_line& line : quoted_level_lines()) examples.push_back(std::move(line.text));
  for_each_format_line([&](const format_line& line) { examples.emplace_back(line.text); });
  for (const std::string_view table : {request_table, program_table, ordinary_table}) {
    for (std::string_view row : split(trim(table), '\n')) {
      if (table == program_table) take_until(row, ' ');  // The row begins with the level.
      if (!row.starts_with(' ')) examples.emplace_back(row);
    }
  }
  for (const format_ptr& format : builtin_formats()) {
    for (std::string& text : format_sample_texts(*format)) examples.push_back(std::move(text));
  }
  std::erase_if(examples, [](const std::string& text) { return text.find('\n') != text.npos; });
  return examples;
}

// Returns the example, followed by every line that differs from it in exactly one digit.
inline std::vector<std::string> digit_variants(const std::string& example) {
  std::vector<std::string> lines{example};
  for (std::size_t at = 0; at < example.size(); ++at) {
    for (char digit = '0'; is_digit(example[at]) && digit <= '9'; ++digit) {
      if (digit != example[at]) lines.emplace_back(example)[at] = digit;
    }
  }
  return lines;
}

}  // namespace oklog::test
