#include "input/file/line_signs.h"

#include <algorithm>
#include <array>
#include <string>

#include "oklog/base/date_text.h"
#include "oklog/base/text.h"
#include "oklog/intake/event_time.h"

namespace oklog::input::line_signs {
namespace {

// The year 2100 in Unix ms. Here it only matters whether a line has a timestamp at all.
constexpr std::uint64_t after_all_dates = 4'102'444'800'000;

// Matches "10:15:01" and "3:04PM".
bool begins_with_clock(std::string_view text) {
  const std::size_t hour = digits_in(text);
  if (hour == 0 || hour > 2 || text.size() < hour + 5 || text[hour] != ':') return false;
  if (!all_digits(text.substr(hour + 1, 2))) return false;
  const std::string_view rest = text.substr(hour + 3);
  return (rest[0] == ':' && is_digit(rest[1])) || begins_with_any(rest, {"AM", "PM"});
}

bool is_time(std::string_view text) {
  if (begins_with_clock(text)) return true;
  // The order of year, month and day does not matter if a time of day follows.
  const auto is_in_day = [](char c) { return is_digit(c) || c == '/' || c == '.' || c == '-'; };
  std::size_t day = 0;
  while (day < text.size() && is_in_day(text[day])) ++day;
  const bool has_day = day < text.size() && day >= 5 && (text[day] == ' ' || text[day] == 'T');
  if (has_day && begins_with_clock(text.substr(day + 1))) return true;
  date_text date;
  const auto format = read_any_date(text.substr(weekday_size(text)), date);
  return format && *format != date_format::unix_time;
}

}  // namespace

bool begins_with_any(std::string_view line, std::initializer_list<std::string_view> beginnings) {
  // Comparing the first byte avoids most calls to memcmp().
  return !line.empty() && std::ranges::any_of(beginnings, [line](std::string_view b) {
    return line[0] == b[0] && line.starts_with(b);
  });
}

std::size_t digits_in(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_digit) - text.begin());
}

std::string_view name_in(std::string_view line) {
  std::size_t end = 0;
  while (end < line.size()) {
    const char c = line[end];
    if (!is_alphanumeric(c) && c != '_' && c != '$' && c != '.' && c != ':') break;
    ++end;
  }
  while (end > 0 && line[end - 1] == ':') --end;
  return line.substr(0, end);
}

bool begins_with_exception(std::string_view line) {
  const std::string_view name = name_in(line);
  const std::string_view behind = line.substr(name.size());
  const bool ends = behind.empty() || begins_with_any(behind, {":", " (0x", " [ERR_"});
  return ends && (name.ends_with("Exception") || name.ends_with("Error") ||
                  name.ends_with("Throwable") || name.find("Exception$") != name.npos);
}

bool names_exception(std::string_view line) {
  return begins_with_exception(line) && name_in(line).find('.') != line.npos;
}

bool begins_with_class(std::string_view line) {
  const std::string_view name = name_in(line);
  const std::size_t dot = name.rfind('.');
  if (dot == name.npos || dot + 1 == name.size() || !is_letter(name[0])) return false;
  const bool ends = name.size() == line.size() || line[name.size()] == ':';
  return ends && name[dot + 1] >= 'A' && name[dot + 1] <= 'Z';
}

bool names_ruby_error(std::string_view line) {
  if (!line.ends_with("):") || line[0] < 'A' || line[0] > 'Z') return false;
  return line.substr(name_in(line).size()).starts_with(" (");
}

bool is_ruby_frame(std::string_view line) {
  if (!line.ends_with('\'')) return false;
  const std::size_t in = std::min(line.find(":in `"), line.find(":in '"));
  if (in == line.npos || in == 0 || !is_digit(line[in - 1])) return false;
  return line.substr(0, in).find(' ') == line.npos;
}

bool is_numbered_frame(std::string_view line) {
  if (!line.starts_with('#')) return false;
  const std::size_t digits = digits_in(line.substr(1));
  const std::string_view rest = line.substr(1 + digits);
  return digits > 0 && rest.starts_with(' ') && rest.find_first_of("({") != rest.npos;
}

std::string_view without_tags(std::string_view line) {
  while (line.starts_with('[')) {
    const std::size_t end = line.find("] ");
    if (end == line.npos || line.substr(0, end).find(' ') != line.npos) break;
    line.remove_prefix(end + 2);
  }
  return line;
}

bool says_nothing(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line.empty() || (line[0] == '[' && without_tags(line).find_first_not_of(' ') == line.npos);
}

bool is_dated_frame(std::string_view line) {
  const std::size_t end = line.starts_with('[') ? line.find("] PHP ") : line.npos;
  if (end != line.npos) line.remove_prefix(end + 2);
  return begins_with_any(line, {"PHP Stack trace:", "PHP   "});
}

bool is_dated(std::string_view line) {
  intake::event_time dates(after_all_dates);
  dates.set_slashes(date_text::order::day_first);  // The order does not matter here.
  return dates.own_date(line).has_value();
}

bool has_exception_name(std::string_view text) {
  for (const std::string_view ending : {"Error", "Exception"}) {
    for (std::size_t at = text.find(ending); at != text.npos; at = text.find(ending, at + 1)) {
      const std::string_view rest = text.substr(at + ending.size());
      if (rest.empty() || begins_with_any(rest, {":", ")", "\n", "\r", " (", " ["})) return true;
    }
  }
  return text.find(":in `") != text.npos || text.find(":in '") != text.npos;
}

bool reports_failure(std::string_view line) {
  if (trim_right(line).ends_with(':')) return true;
  std::string words;
  for (const char c : line) words += is_letter(c) ? static_cast<char>(c | 0x20) : ' ';
  words += ' ';
  constexpr auto signs = std::to_array<std::string_view>(
      {"error ", "exception ", "fail", "panic", "cannot ", "can t ", "could not ", "couldn t ",
       "unable ", "uncaught ", "unhandled ", "unexpected ", "crash", "went wrong"});
  return std::ranges::any_of(signs,
                             [&](std::string_view s) { return words.find(s) != words.npos; });
}

line_level leading_level(std::string_view line) {
  if (line.starts_with('[')) line.remove_prefix(1);
  std::size_t size = 0;
  while (size < line.size() && line[size] >= 'A' && line[size] <= 'Z') ++size;
  const std::string_view rest = line.substr(size);
  const bool is_word = size >= 3 && begins_with_any(rest, {" ", ":", "]", "\t"});
  const bool is_note = line.starts_with("NOTE]");  // Rich puts this before an exception's notes.
  return is_word && !is_note && !rest.starts_with(" =") ? level_of_usual_word(line.substr(0, size))
                                                        : line_level::none;
}

bool begins_with_time(std::string_view line) {
  constexpr int words_max = 4;
  for (int words = 0; words < words_max && !line.empty(); ++words) {
    const bool bracketed = line[0] == '[';
    if (is_time(line.substr(bracketed ? 1 : 0))) return true;
    const std::size_t end = bracketed ? line.find(']') : line.find_first_of(" \t:");
    if (end == line.npos || (!bracketed && leading_level(line) == line_level::none)) break;
    line = trim_left(line.substr(end + 1), " \t|-");
  }
  return false;
}

bool begins_message(std::string_view line) {
  return leading_level(line) != line_level::none || begins_with_time(line) ||
         begins_with_any(line, {"{\"", "level=", "time=", "ts="});
}

bool is_go_call(std::string_view line) {
  return line.ends_with(')') && line.find('(') < line.find(' ');
}

bool is_go_place(std::string_view line) {
  const std::size_t at = line.starts_with('\t') ? line.find(".go:") : line.npos;
  return at != line.npos && digits_in(line.substr(at + 4)) > 0;
}

bool is_frame(std::string_view line) {
  const std::string_view text = trim_left(line, " \t");
  return (text.size() < line.size() && begins_with_any(text, {"at ", "from "})) ||
         is_numbered_frame(line) || is_ruby_frame(without_tags(line)) ||
         line.starts_with("Stack trace:");
}

bool shows_trace(std::string_view line) {
  if (line.empty()) return false;
  if (line[0] != ' ' && line[0] != '\t') return begins_traceback(line) || is_numbered_frame(line);
  const std::string_view text = trim_left(line);
  return is_go_place(line) || (text.starts_with("at ") && text.find_first_of("(/") != text.npos) ||
         (text.starts_with("from ") && text.find(":in ") != text.npos);
}

bool begins_cause(std::string_view line) {
  return begins_with_any(trim_left(line), {"Caused by:", "Suppressed:", "Wrapped by:", "---> "});
}

bool begins_crash_report(std::string_view line) {
  return begins_with_any(line, {"Exception in thread ", "Exception ignored ", "Unhandled exception",
                                "PHP Fatal error:"}) ||
         line.find(" panicked at ") != line.npos || line.find(":in `") != line.npos ||
         line.find(":in '") != line.npos || (!line.empty() && names_ruby_error(line));
}

bool is_box_line(std::string_view line) {
  return begins_with_any(line, {"│", "╭", "╰", "┌", "└", "| ", "+-"});
}

bool begins_traceback(std::string_view line) {
  constexpr std::string_view title = "Traceback (most recent call last)";
  return line.starts_with(title) ||
         (begins_with_any(line, {"╭", "┌", "+-"}) && line.find(title) != line.npos);
}

bool links_exceptions(std::string_view line) {
  return begins_with_any(
      line, {"During handling of the above exception", "The above exception was the direct cause"});
}

bool is_script_place(std::string_view line) {
  if (!begins_with_any(line, {"/", "file:", "node:", "[eval]:"})) return false;
  return line.find(' ') == line.npos && is_digit(line.back()) &&
         all_digits(line.substr(line.rfind(':') + 1));
}

bool is_jul_header(std::string_view line) {
  constexpr std::size_t day_size_max = 10;
  const std::size_t comma = line.substr(0, day_size_max + 1).find(',');
  if (comma == line.npos || !is_letter(line[0]) || line.size() < comma + 8) return false;
  return digits_in(line.substr(comma + 2)) == 4 && begins_with_clock(line.substr(comma + 7));
}

bool is_jul_message(std::string_view line) {
  const std::size_t colon = line.find(": ");
  if (colon == line.npos || colon < 3) return false;
  return std::ranges::none_of(line.substr(0, colon),
                              [](char c) { return is_digit(c) || (c >= 'a' && c <= 'z'); });
}

}  // namespace oklog::input::line_signs
