#include "query/fields/field_time.h"

#include <algorithm>

#include "oklog/base/date_text.h"
#include "oklog/base/text.h"

namespace oklog {
namespace {

// In `form`, 0 matches a digit, # matches a digit or a space, and other characters are literal.
bool has_form(std::string_view text, std::string_view form) {
  if (text.size() < form.size()) return false;
  return std::equal(form.begin(), form.end(), text.begin(), [](char f, char c) {
    if (f == '0') return is_digit(c);
    return f == '#' ? is_digit(c) || c == ' ' : f == c;
  });
}

std::size_t fraction_end(std::string_view text, std::size_t at) {
  if (at + 1 >= text.size() || (text[at] != '.' && text[at] != ',') || !is_digit(text[at + 1])) {
    return at;
  }
  ++at;
  while (at < text.size() && is_digit(text[at])) ++at;
  return at;
}

}  // namespace

std::size_t iso_time_end(std::string_view text) {
  constexpr std::string_view form = "0000-00-00T00:00:00";
  if (!has_form(text, form)) return 0;
  const std::size_t at = fraction_end(text, form.size());
  const std::string_view zone = text.substr(at);
  if (zone.starts_with('Z')) return at + 1;
  if (has_form(zone, "+00:00") || has_form(zone, "-00:00")) return at + 6;
  return at;
}

std::size_t syslog_time_end(std::string_view text) {
  constexpr std::string_view form = " #0 00:00:00";
  if (text.size() < 3 + form.size() || !is_day_or_month(text.substr(0, 3))) return 0;
  if (!has_form(text.substr(3), form)) return 0;
  return fraction_end(text, 3 + form.size());
}

syslog_priority::syslog_priority(std::string_view text) {
  if (text.size() < 3 || text[0] != '<' || !is_digit(text[1])) return;
  unsigned value = 0;
  std::size_t at = 1;
  while (at < text.size() && at < 4 && is_digit(text[at])) {
    value = value * 10 + static_cast<unsigned>(text[at++] - '0');
  }
  if (at == text.size() || text[at] != '>' || value > 191) return;
  end = at + 1;
  severity = value % 8;
}

bool has_clock(std::string_view word) {
  const bool slashes = word.find('/') != word.npos;  // 20/Dec/2026:10:00:00
  for (std::size_t colon = word.find(':'); colon != word.npos; colon = word.find(':', colon + 1)) {
    if (colon == 0 || !is_digit(word[colon - 1])) return false;
    const std::string_view minute = word.substr(colon + 1);
    if (minute.size() < 2 || !is_digit(minute[0]) || minute[0] > '5' || !is_digit(minute[1]) ||
        (minute.size() > 2 && is_digit(minute[2]))) {
      return false;
    }
    const std::size_t hour = colon > 1 && is_digit(word[colon - 2]) ? colon - 2 : colon - 1;
    if (hour == 0 || word[hour - 1] == 'T' || word[hour - 1] == '-') return true;
    if (!slashes) return false;
    if (word[hour - 1] == ':') return true;
  }
  return false;
}

bool has_timestamp(std::string_view text) {
  while (!text.empty()) {
    if (has_clock(trim_left(take_until(text, ' '), "["))) return true;
  }
  return false;
}

bool is_day_or_month(std::string_view word) {
  if (word.size() != 3 || word[0] < 'A' || word[0] > 'Z') return false;
  return std::ranges::count(month_abbreviations, word) > 0 ||
         std::ranges::count(weekday_abbreviations, word) > 0;
}

}  // namespace oklog
