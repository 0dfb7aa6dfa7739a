#include "oklog/query/reading/multiline_entry.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_time.h"
#include "query/fields/level_head.h"

namespace oklog {
namespace {

// Accepts "Jan 02, 2027 7:01:22 AM Billing main", with the month in any language.
bool is_java_logging_heading(std::string_view line) {
  take_until(line, ' ');
  const std::string_view day = take_until(line, ' ');
  if (day.size() != 3 || !day.ends_with(',') || !all_digits(day.substr(0, 2))) return false;
  const std::string_view year = take_until(line, ' ');
  return year.size() == 4 && all_digits(year) && has_clock(take_until(line, ' '));
}

// Accepts "SEVERE: Posting failed", with the level in any language.
bool is_java_logging_message(std::string_view text) {
  constexpr std::size_t level_bytes_max = 32;
  const std::size_t colon = text.substr(0, level_bytes_max).find(": ");
  if (colon == text.npos || colon < 3) return false;
  return std::ranges::all_of(text.substr(0, colon), [](char c) {
    return (c >= 'A' && c <= 'Z') || static_cast<unsigned char>(c) >= 0x80;
  });
}

bool begins_slow_query_entry(std::string_view text) {
  return text.starts_with("# Time: ") || text.starts_with("# User@Host: ");
}

// MySQL and MariaDB write comments and the session's settings above a slow statement.
std::string_view slow_query_statement(std::string_view text) {
  while (text.starts_with('#')) take_until(text, '\n');
  if (text.starts_with("use ")) take_until(text, '\n');
  if (!text.starts_with("SET ")) return {};
  return take_until(text, '\n').find("timestamp=") != text.npos ? text : std::string_view();
}

// Accepts the frames of Java, .NET and Node.js, but not prose or SQL such as "at time zone 'UTC'".
bool is_method_frame(std::string_view line) {
  if (!line.starts_with("at ")) return false;
  line.remove_prefix(3);
  const std::size_t colon = line.rfind(':');
  const std::string_view name = line.substr(0, line.find_first_of(" ("));
  if (name.empty() || is_digit(name[0])) return false;
  const bool is_call = name.find('.') != name.npos && line.substr(name.size()).starts_with('(');
  const bool has_position = colon != line.npos && colon + 1 < line.size() &&
                            is_digit(line[colon + 1]) && line.find('/') < colon &&
                            line.find(':') < colon;
  return is_call || has_position;
}

// Accepts a line that mentions an error, or that begins with a class such as "shop.NoStock:".
bool may_name_exception(std::string_view line) {
  if (line.find("Error") != line.npos || line.find("xception") != line.npos) return true;
  const std::string_view name = trim_right(line.substr(0, line.find(": ")));
  const std::size_t dot = name.rfind('.');
  if (dot == name.npos || dot + 1 == name.size() || name.find(' ') != name.npos) return false;
  return name[dot + 1] >= 'A' && name[dot + 1] <= 'Z';
}

// Frames without an exception above them only show where a message was logged.
bool belongs_to_stack_trace(std::string_view whole, bool below_exception) {
  const std::string_view line = trim_left(whole, " \t|");
  const auto has = [line](std::string_view part) { return line.find(part) != line.npos; };
  if (line.size() < whole.size()) {
    if (below_exception && is_method_frame(line)) return true;
    if (line.starts_with("File \"") && has("\", line ")) return true;  // Python
  }
  if (line.starts_with("goroutine ")) return has(" [") && has("]:");
  if (line.starts_with("#0 ")) return has("): ") || has("{main}");  // PHP
  return line.starts_with("stack backtrace:") || line.starts_with("<--- JS stacktrace") ||
         has("Traceback (most recent call last):") || has("PHP Stack trace:") ||
         has("' panicked at ") || has(") panicked at ") || (has(".rb:") && has(":in "));
}

bool has_stack_trace(std::string_view text) {
  constexpr int lines_max = 1000;
  bool below_exception = false;
  for (int i = 0; i < lines_max && !text.empty(); ++i) {
    const std::string_view line = take_until(text, '\n');
    // A Java thread dump has frames, but reports no failure.
    if (trim_left(line).starts_with("java.lang.Thread.State: ")) return false;
    if (belongs_to_stack_trace(line, below_exception)) return true;
    const std::string_view words = trim_left(line);
    below_exception = below_exception || (!words.starts_with("at ") && may_name_exception(words));
  }
  return false;
}

}  // namespace

std::size_t entry_heading_size(std::string_view text) {
  const std::size_t end = text.find('\n');
  if (end == text.npos || !added_formats::reads_entries()) return 0;
  std::string_view message = text.substr(end + 1);
  if (begins_slow_query_entry(text)) {
    message = slow_query_statement(text);
  } else if (!is_java_logging_message(message) || !is_java_logging_heading(text.substr(0, end))) {
    return 0;
  }
  if (trim(message).empty()) return 0;
  added_formats::note_match();
  return text.size() - message.size();
}

line_level level_of_later_lines(std::string_view text) {
  if (text.find('\n') == text.npos || !added_formats::reads_entries()) return line_level::none;
  // A slow statement may quote a stack trace that an application is saving.
  if (begins_slow_query_entry(text)) return line_level::none;
  std::string_view below = text;
  const std::string_view first = take_until(below, '\n');
  line_level level = line_level::none;
  if (is_java_logging_message(below) && has_timestamp(first)) {
    level = level_of_head(below.substr(0, below.find(' ') + 1));
  }
  if (level == line_level::none && has_stack_trace(text)) level = line_level::error;
  if (level != line_level::none) added_formats::note_match();
  return level;
}

}  // namespace oklog
