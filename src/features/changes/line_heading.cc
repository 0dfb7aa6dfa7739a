#include "features/changes/line_heading.h"

#include <algorithm>
#include <array>
#include <string>

#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/shape.h"
#include "query/patterns/stack_trace.h"

namespace oklog::changes {
namespace {

bool is_small_letter(char c) {
  return c >= 'a' && c <= 'z';
}

bool contains_id(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (leading_id_size(text.substr(at)) > 0) return true;
  }
  return text.contains(variable_mark);
}

// Returns the length of a leading group such as "[main]" or "[request 7f3a… - admin]", or 0.
std::size_t leading_tag_size(std::string_view text) {
  const std::size_t end = text.find(']');
  if (!text.starts_with('[') || end == text.npos) return 0;
  if (end + 1 < text.size() && text[end + 1] != ' ' && text[end + 1] != ':') return 0;
  const std::string_view inner = text.substr(1, end - 1);
  const bool has_few_words = std::ranges::count(inner, ' ') <= 1;
  const bool is_tag = !inner.contains(' ') ||
                      contains_id(inner.substr(0, inner.find(' '))) ||
                      (has_few_words && contains_id(inner)) || inner.starts_with("- ");
  return is_tag ? end + 1 : 0;
}

// Host names and file names also contain dots, so a word is kept if it may be the message's
// subject.
bool is_logger_name(std::string_view word, std::string_view after) {
  if (after.starts_with('\t') && word.contains(".go:")) return true;
  if (!is_letter(word[0]) || word.find_first_of("(/='\"") != word.npos) return false;
  const std::string_view name = trim_right(word, ":");
  if (is_exception_name(name) || name.ends_with('.')) return false;
  const std::size_t dot = name.rfind('.');
  const bool is_separated = after.starts_with(" - ") || after.starts_with(" : ") ||
                            after.starts_with(" | ") || after.starts_with("  ");
  if (dot == name.npos)
    return word == "root" || (is_small_letter(word[0]) && after.starts_with(" - "));
  if (is_separated || !is_small_letter(name[dot + 1])) return true;
  return name == word && (after.size() < 2 || !is_small_letter(after[1]));
}

class heading_reader {
 public:
  std::string_view skip(std::string_view line) {
    for (std::string_view next = trim_left(line); !next.empty(); next = trim_left(line)) {
      const std::size_t size = part_size(next);
      if (size == 0) break;
      line = next.substr(std::min(size + 1, next.size()));
    }
    return line;
  }
  bool is_complete() const { return has_time_ && has_level_; }

 private:
  // Returns the length of the part of a heading that the text begins with, or 0.
  std::size_t part_size(std::string_view text) {
    const std::string_view word = text.substr(0, text.find_first_of(space_or_tab));
    const std::string_view after = text.substr(word.size());
    if (is_time_or_number(word, after) || is_level(word, after)) return word.size();
    if (!has_time_ && !has_level_) return 0;
    if (word == "UTC" || word.find_first_not_of("-|:") == word.npos) return word.size();
    if (const std::size_t tag = leading_tag_size(text)) return tag;
    const std::size_t sign = word.find_first_of(":=");
    if (sign != word.npos && is_bookkeeping(word.substr(0, sign))) {
      if (word[sign] == '=' && !word.contains('"')) return word.size();
      const std::size_t value_end = std::min(text.find(' ', word.size() + 1), text.size());
      if (contains_id(text.substr(0, value_end)))
        return contains_id(word) ? word.size() : value_end;
    }
    if (has_logger_ || !is_logger_name(word, after)) return 0;
    has_logger_ = true;
    return word.size();
  }

  bool is_time_or_number(std::string_view word, std::string_view after) {
    const bool is_uptime = word.starts_with('[') && word.ends_with(']');  // From the kernel.
    word = trim(word, "[]");
    if (word.find_first_not_of("0123456789-+:.,/TZ#<*>") != word.npos) return false;
    if (word.find_first_of("0123456789*") == word.npos) return false;
    // A number after the level usually belongs to the message, as in "3 pots are empty".
    if (has_level_)
      return word.contains('#') || (word.starts_with('*') && all_digits(word.substr(1))) ||
             after.starts_with(" ---");
    has_time_ =
        has_time_ || is_uptime || word == variable_mark || word.find_first_of("-:/") != word.npos;
    return has_time_;
  }

  // The first word of "Error connecting to the database" is not part of the heading.
  bool is_level(std::string_view word, std::string_view after) {
    // Celery appends the name of the process, as in "ERROR/MainProcess]".
    const std::string_view bare =
        trim(word.substr(0, word.ends_with(']') ? word.find('/') : word.npos), "[]:");
    if (has_level_ || level_of_usual_word(bare) == line_level::none) return false;
    has_level_ = std::ranges::none_of(bare, is_small_letter) || word.starts_with('[') ||
                 (has_time_ && (bare != word || after.starts_with('\t')));
    return has_level_;
  }

  bool has_time_ = false;
  bool has_level_ = false;
  bool has_logger_ = false;
};

}  // namespace

std::string_view without_heading(std::string_view line) {
  const std::size_t spring = line.find(" : ", line.find(" --- ["));
  if (spring != line.npos) return line.substr(spring + 3);
  const std::size_t klog = line.find("] ", line.find(".go:"));
  if (klog != line.npos && all_digits(line.substr(1, 4)) && is_letter(line[0])) {
    return line.substr(klog + 2);
  }
  const std::size_t ruby = line.find(": ", line.find(" -- ", line.find("] ")));
  if (ruby != line.npos && line.substr(1, 3) == ", [") return line.substr(ruby + 2);
  if (const auto syslog = syslog_head_of(line)) line = syslog->rest;
  line = heading_reader().skip(line);
  // A line that was captured from another logger has a second heading.
  heading_reader inner;
  const std::string_view message = inner.skip(line);
  return inner.is_complete() ? message : line;
}

bool is_bookkeeping(std::string_view field) {
  constexpr auto names = std::to_array<std::string_view>({"time",
                                                          "ts",
                                                          "timestamp",
                                                          "t",
                                                          "level",
                                                          "lvl",
                                                          "loglevel",
                                                          "severity",
                                                          "levelvalue",
                                                          "l",
                                                          "i",
                                                          "pid",
                                                          "tid",
                                                          "caller",
                                                          "thread",
                                                          "threadname",
                                                          "threadid",
                                                          "logger",
                                                          "loggername",
                                                          "loglogger",
                                                          "traceid",
                                                          "spanid",
                                                          "requestid",
                                                          "reqid",
                                                          "traceflags",
                                                          "correlationid",
                                                          "processthreadname"});
  std::string letters;  // "trace_id", "trace.id" and "TraceID" are the same name.
  for (const char c : field) {
    if (is_alphanumeric(c)) letters += static_cast<char>(c | ' ');
  }
  return (letters.size() > 1 || field.starts_with('@')) && std::ranges::count(names, letters) > 0;
}

std::size_t leading_id_size(std::string_view text) {
  constexpr std::size_t hex_digits_min = 16;
  constexpr std::size_t uuid_size = 36;
  const std::string_view run = text.substr(0, text.find_first_not_of("0123456789abcdefABCDEF-"));
  const std::size_t dash = run.find('-');
  if (dash == 8 && run.size() >= uuid_size && run[13] == '-' && run[23] == '-') return uuid_size;
  const std::size_t digits = std::min(dash, run.size());
  return digits >= hex_digits_min ? digits : 0;
}

}  // namespace oklog::changes
