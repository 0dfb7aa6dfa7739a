#include "input/file/message_starts.h"

#include <algorithm>
#include <array>

#include "input/file/line_signs.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog::input::line_signs {
namespace {

field_reader& heading_reader() {
  thread_local field_reader reader;
  return reader;
}

// Returns true if any of the line's words is a level in capitals.
bool has_level_word(std::string_view line) {
  for (; !line.empty(); take_until(line, ' ')) {
    if (leading_level(line) != line_level::none) return true;
  }
  return false;
}

// Parsing a line is slow, so one pass over its words first rules out what it cannot contain.
struct possible_signs {
  explicit possible_signs(std::string_view line) : level(line[0] == '{' || line[0] == '<') {
    for (std::size_t at = 0; at < line.size(); ++at) {
      const std::size_t begin = at;
      while (at < line.size() && is_alphanumeric(line[at])) ++at;
      const std::string_view word = line.substr(begin, at - begin);
      if (word.empty()) continue;
      const std::string_view rest = line.substr(at);
      if (is_digit(word.back())) {
        time = time || (rest.size() > 1 && rest[0] == ':' && is_digit(rest[1]));
        status = status || (word.size() == 3 && word[0] <= '5');
      } else {
        level = level || word.back() < 'a' || rest.starts_with('=') ||
                (word.size() > 2 && level_of_word(word) != line_level::none);
      }
    }
  }
  bool level;
  bool time = false;
  bool status = false;
};

// A request line in a dump of HTTP headers has no status, so it does not count.
bool is_logged_request(std::string_view line, bool may_have_status) {
  // Rails logs the start and the end of a request on separate lines.
  if (without_tags(line).starts_with("Started ")) return line.find("\" for ") != line.npos;
  const bool is_rails = without_tags(line).starts_with("Completed ");
  if (!may_have_status || (!is_rails && line.find('/') == line.npos)) return false;
  static const field_name status("status");
  static const field_name method("method");
  static const field_name path("path");
  static const label_set no_labels;
  const auto has = [line](const field_name& name) {
    return !heading_reader().find(name, {"", &no_labels}, line).values.empty();
  };
  return has(status) && (is_rails || has(method) || has(path));
}

// Accepts "12 [main] ERROR x", "[error] x" and "app=shop level=error", but not "DETAIL: an ERROR".
bool has_level_in_header(std::string_view line) {
  constexpr int words_max = 6;
  if (line.substr(0, line.find(' ')).find('=') != line.npos) return true;
  for (int words = 0; words < words_max && !line.empty(); ++words) {
    const std::string_view word = take_until(line, ' ');
    if (word.ends_with(':') && !word.ends_with("]:")) return false;
    const std::string_view bare = trim(word, "[]:|");
    const bool stands_out = word.starts_with('[') ||
                            std::ranges::none_of(bare, [](char c) { return c >= 'a' && c <= 'z'; });
    if (stands_out && bare != "NOTE" && level_of_usual_word(bare) != line_level::none) return true;
    line = trim_left(line);
  }
  return false;
}

bool continues_statement(std::string_view line) {
  constexpr auto keywords = std::to_array<std::string_view>(
      {"select", "from", "where", "and", "or", "on", "join", "set", "values", "when", "having"});
  const std::string_view word = line.substr(0, line.find_first_of(" ("));
  const bool is_prose = word.size() > 1 && word[0] < 'a' && word[1] >= 'a';
  return begins_with_any(line, {"'", "('"}) ||
         (!is_prose && std::ranges::count(keywords, fold_ascii(word)) > 0);
}

// Django's messages, such as "Not Found: /tea", have a level that only their format knows.
bool is_django_message(std::string_view line) {
  static const format_ptr django = format_set().find("django");
  return (line.find(": /") != line.npos || line.starts_with("Invalid HTTP_HOST")) &&
         django->fit(line).fits == line_fit::role::begins_entry;
}

bool may_name_failure(std::string_view line) {
  return begins_with_exception(line) || begins_with_class(line) || begins_cause(line);
}

// Logback and Log4j 2 add the archive to each frame, as in "at a.B(B.java:1) ~[shop.jar:1.2]".
bool names_archive(std::string_view frame) {
  return frame.ends_with(']') &&
         (frame.find(") ~[") != frame.npos || frame.find(") [") != frame.npos);
}

std::string_view take_line(std::string_view& lines) {
  return trim_right(take_until(lines, '\n'), "\r");
}

}  // namespace

line_level level_of(std::string_view line) {
  return added_formats::without([line] { return heading_reader().level(line); }, 4);
}

bool begins_other_message(std::string_view line, header usual) {
  if (begins_with_time(line) || begins_with_any(line, {"level=", "time=", "ts="})) return true;
  const bool has_level = level_of(line) != line_level::none;
  if (is_dated(line)) {
    const bool is_request = line.find("] \"") != line.npos;
    const bool is_usual = usual == header::inner_time || usual == header::unknown;
    if (has_level || has_level_word(line) || is_request || is_usual || line[0] == '{') return true;
  }
  if (line.starts_with('{')) return has_level;
  if (leading_level(line) == line_level::none) return has_level && usual == header::inner_level;
  // A message may quote a server's "ERROR: why", whereas loggers pad their level with spaces.
  const std::string_view rest = line.substr(name_in(line).size());
  const bool padded = rest.starts_with(":   ") || line.starts_with("WARNING:  ");
  const bool quoted = rest.starts_with(": ") && !padded;
  return !quoted || usual < header::inner_time;
}

bool is_logger_line(std::string_view line) {
  if (line.empty() || line[0] == ' ' || line[0] == '\t' || is_box_line(line)) return false;
  if (is_go_call(line) || may_name_failure(line) || continues_statement(line)) return false;
  if (line.starts_with("# Time: ") || line.starts_with("# User@Host: ")) return true;
  const possible_signs may_have(line);
  return is_logged_request(line, may_have.status) || is_django_message(line) ||
         (may_have.level && has_level_in_header(line) &&
          heading_reader().level(line) != line_level::none);
}

bool is_failure_of_command(std::string_view line) {
  if (line.starts_with("# ")) return line.find("the Java Runtime Environment") != line.npos;
  const std::string_view command = line.substr(0, line.find(' '));
  return command.ends_with(':') && command.size() < line.size() &&
         (command[0] == '/' || (command[0] >= 'a' && command[0] <= 'z')) &&
         (reports_failure(line) || line.ends_with(" not found") || line.ends_with(" denied"));
}

bool has_own_heading(std::string_view line) {
  if (line.starts_with(' ')) {  // Some loggers pad their level or time on the left.
    return begins_with_time(trim_left(line)) || leading_level(line.substr(1)) != line_level::none;
  }
  if (line.empty() || line[0] == '\t') return false;
  // Crash reports list hundreds of values such as "used_memory:9", which need no further parsing.
  if (line.find(' ') == line.npos && line.find('\t') == line.npos) return begins_message(line);
  if (is_django_message(line)) return true;
  const possible_signs may_have(line);
  if (!(may_have.level || may_have.time || may_have.status) || continues_statement(line))
    return false;
  // A time in quotes is a value, and one that ends in GMT belongs to an HTTP header.
  const bool has_time =
      may_have.time && is_dated(line.substr(0, line.find('\''))) && !line.ends_with(" GMT");
  if (has_time || begins_message(line) || is_logged_request(line, may_have.status)) return true;
  // Log4j reports its own problems as "log4j:ERROR ...".
  if (leading_level(line.substr(line.find_first_of(": ") + 1)) != line_level::none &&
      line.find(':') < line.find(' ')) {
    return true;
  }
  // Crash reports have titles such as "------ STACK TRACE ------".
  const line_level level = heading_reader().level(line);
  return begins_with_any(line, {"---", "===", "***"}) ? level >= line_level::warn
                                                      : level != line_level::none;
}

trace_layout layout_of_trace(std::string_view heading, std::string_view lines, std::size_t at) {
  constexpr int message_lines_max = 100;
  trace_layout layout;
  // Spring Boot leaves a blank line between its message and the trace.
  const std::string_view above = lines.substr(0, at);
  layout.is_logged = (above.ends_with("\n\n") || above.ends_with("\n\r\n")) &&
                     heading.find(" --- [") != heading.npos;
  std::string_view rest = lines.substr(at);
  take_line(rest);
  for (int n = 0; layout.first_frame == lines.npos; ++n) {
    layout.is_complete = !rest.empty();
    const std::size_t begin = lines.size() - rest.size();
    const std::string_view line = take_line(rest);
    if (is_frame(line)) {
      layout.first_frame = begin;
      layout.is_logged = layout.is_logged || names_archive(line);
    } else if (!layout.is_complete || n == message_lines_max || may_name_failure(line) ||
               is_logger_line(line) || begins_traceback(line) || begins_crash_report(line) ||
               (!line.empty() && begins_other_message(line, header::leading_time))) {
      return layout;
    }
  }
  if (!is_jul_header(heading)) return layout;
  // java.util.logging ends a trace with a blank line, but printStackTrace() does not.
  while (rest.starts_with('\t') || rest.starts_with("Caused by:")) take_line(rest);
  layout.is_complete = !rest.empty();
  layout.is_logged = layout.is_logged || begins_with_any(rest, {"\n", "\r\n"});
  return layout;
}

}  // namespace oklog::input::line_signs
