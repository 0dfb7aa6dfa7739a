#include "oklog/intake/event_time.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <functional>

#include "intake/date_fields.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/intake/time_of_day.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/formats/log_format.h"

namespace oklog::intake {
namespace {

constexpr std::uint64_t ms_a_second = 1'000;
constexpr std::int64_t minute = 60'000;
constexpr std::int64_t day = std::int64_t{24} * 60 * minute;

// A timestamp in an unknown time zone may appear to be this far in the future.
constexpr std::int64_t ahead_max = day;
// Timestamps may exceed a file's modification time by this much, because its clock is coarser.
constexpr std::int64_t coarse = 1'000;

// These limit how far into a line its timestamp may start, in bytes and in words.
constexpr std::size_t words_bytes_max = 80;
constexpr int words_max = 6;
constexpr std::size_t bracket_bytes_max = 512;
// The cached timestamp format is discarded after this many lines that do not match it.
constexpr unsigned undated_max = 200;

// Returns true if a word starts at `at`. No word starts inside "10.1.2.3" or "2026-02-30".
bool begins_word(std::string_view line, std::size_t at) {
  constexpr std::string_view between = " \t[(\"'=|<]*";
  return between.find(line[at]) == std::string_view::npos &&
         (at == 0 || between.find(line[at - 1]) != std::string_view::npos);
}

// Returns the length of the padded process id in Zabbix's "   812:20261221:064507.123", or 0.
std::size_t zabbix_pid_size(std::string_view line) {
  constexpr std::size_t day_digits = 8;
  std::string_view rest = trim_left(line, " ");
  const bool fits = take_number<unsigned>(rest) && rest.size() > day_digits + 1 && rest[0] == ':' &&
                    rest[day_digits + 1] == ':' && all_digits(rest.substr(1, day_digits));
  return fits ? line.size() - rest.size() + 1 : 0;
}

// Some loggers left-pad a process ID or level. Such lines are not continuation lines.
bool is_padded(std::string_view line) {
  return line.starts_with(" INFO ") || line.starts_with(" WARN ") || zabbix_pid_size(line) > 0;
}

// Skips Zabbix's process id, a level that is joined to the date ("INFO:"), a syslog priority with
// version ("<34>1 "), an opening bracket or quote, and a dash that stands for an empty field.
std::size_t behind_marks(std::string_view line) {
  std::size_t at = zabbix_pid_size(line);
  for (const std::string_view level : {"DEBUG:", "INFO:", "WARNING:", "ERROR:", "CRITICAL:"}) {
    if (line.starts_with(level)) return level.size();
  }
  if (line.substr(at).starts_with('<')) {
    const std::size_t end = line.find('>', at);
    if (end != std::string_view::npos && end - at <= 4) at = end + 1;
    if (line.substr(at).starts_with("1 ")) at += 2;
  }
  if (line.substr(at).starts_with("- ")) return at + 2;
  if (at < line.size() && std::string_view("[(\"'").find(line[at]) != std::string_view::npos) ++at;
  return at;
}

// Returns true if the line has a time such as "6:45", or as many consecutive digits as a compact
// date. This is much faster than parsing each of its words.
bool may_have_timestamp(std::string_view line) {
  constexpr std::size_t digits_min = 6;
  constexpr std::size_t date_bytes_max = 32;
  line = line.substr(0, bracket_bytes_max + date_bytes_max);
  for (std::size_t at = line.find(':', 1); at < line.size() - 1; at = line.find(':', at + 1)) {
    if (is_digit(line[at - 1]) && is_digit(line[at + 1])) return true;
  }
  std::size_t digits = 0;
  for (const char c : line.substr(0, words_bytes_max + digits_min)) {
    digits = is_digit(c) ? digits + 1 : 0;
    if (digits == digits_min) return true;
  }
  return false;
}

}  // namespace

// Resolves a date such as 03/04/2026 by using the order of day and month from earlier lines.
bool event_time::put_in_order(date_text& date) {
  using order = date_text::order;
  if (date.slashes == order::unsaid) return true;
  if (date.slashes != order::unclear) {
    slashes_ = date.slashes;
    return true;
  }
  if (slashes_ == order::unsaid) {
    unclear_ = true;
    return false;
  }
  if (slashes_ == order::month_first) std::swap(date.day, date.month);
  return true;
}

std::int64_t event_time::utc_of(const date_text& date, std::int64_t shown) const {
  if (date.zone) return shown - *date.zone * minute;
  if (!zone_) return shown;
  const std::int64_t second =
      std::chrono::floor<std::chrono::seconds>(std::chrono::milliseconds(shown)).count();
  const std::int64_t first = zone_->to_utc(second) * 1000 + (shown - second * 1000);
  // In the hour that repeats when clocks go back, choose the time that follows the previous line.
  if (last_ <= static_cast<std::uint64_t>(std::max<std::int64_t>(first, 0) + minute)) return first;
  return zone_->to_utc(second, true) * 1000 + (shown - second * 1000);
}

bool event_time::take(date_text date) {
  if (!put_in_order(date)) return false;
  const auto written = static_cast<std::int64_t>(written_);
  std::optional<std::int64_t> shown;
  if (date.year != 0) {
    shown = local_ms(date, date.year);
    if (!shown) return false;
    if (const std::int64_t stated = utc_of(date, *shown); stated > written + ahead_max) {
      future_ = static_cast<std::uint64_t>(stated);
      return false;
    }
  } else {
    int year = year_at(written + ahead_max);
    // Search back eight years, because that is the longest gap between two leap days.
    const int oldest = year - 8;
    while (!(shown = local_ms(date, year)) || utc_of(date, *shown) > written + ahead_max) {
      if (--year < oldest) return false;
    }
  }
  std::int64_t ms = utc_of(date, *shown);
  future_ = ms > written + coarse ? static_cast<std::uint64_t>(std::exchange(ms, written)) : 0;
  last_ = static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 1));
  shown_ = date.zone ? std::nullopt : shown;
  return true;
}

bool event_time::read_at(std::string_view line, std::size_t at, bool weak, bool bracketed) {
  date_text date;
  const auto format = read_any_date(line.substr(at), date);
  if (!format) return false;
  const auto number = static_cast<std::uint8_t>(*format);
  // A long number in a message is rarely a timestamp, unless this file already uses that format or
  // the number is bracketed, as in "audit(1797835507.123:42)".
  const bool in_words = weak && *format == date_format::unix_time;
  const bool usual = known_ && known_->format == number;
  const bool ros = at > 0 && line[at - 1] == '[' && line.substr(at + 10).starts_with('.');
  const bool in_brackets = ros || (at > 0 && line[at - 1] == '(');
  if (in_words && !in_brackets && !usual) return false;
  weak = weak || *format == date_format::six_digits || *format == date_format::unix_time;
  if (weak && known_ && !(known_->weak && usual)) return false;
  if (!take(date)) {
    if (weak) future_ = 0;  // The number is probably not a timestamp.
    return false;
  }
  known_ = place{number, weak, bracketed, at};
  return true;
}

// Handles "WARNING 2026-12-21 ...", "123:M 21 Dec ..." and "... msg=audit(1797835507.123:42)".
bool event_time::read_behind_words(std::string_view line, std::size_t from) {
  const std::size_t end = std::min(line.size(), words_bytes_max);
  int words = 0;
  for (std::size_t at = from; at < end && words < words_max; ++at) {
    if (!begins_word(line, at)) continue;
    ++words;
    if (read_at(line, at, true)) return true;
  }
  return false;
}

// Handles "::1 - - [21/Dec/2026:06:45:07 +0000] GET /" and "... [Mon Dec 21 06:45:07 2026] GET /".
bool event_time::read_bracketed(std::string_view line) {
  const std::string_view front = line.substr(0, bracket_bytes_max);
  for (std::size_t at = front.find('['); at != std::string_view::npos;
       at = front.find('[', at + 1)) {
    const std::size_t from = at + 1 + weekday_size(line.substr(at + 1));
    date_text date;
    const bool dated =
        read_date(date_format::day_first, line.substr(from), date) ||
        (read_date(date_format::month_first, line.substr(from), date) && date.year != 0);
    if (dated && read_at(line, from, true, true)) return true;
  }
  return false;
}

bool event_time::read_fields(std::string_view line) {
  const auto look = [&](auto fields) {
    stated_date stated;
    while (fields.next()) {
      if (names_a_date(fields.name()) && stated.add(fields.value()) && take(stated.date())) {
        return true;
      }
    }
    if (stated.has_ambiguous_day() && slashes_ == date_text::order::unsaid) unclear_ = true;
    return false;
  };
  if (line.front() != '{') return look(logfmt_field_scanner(line));
  if (look(json_field_scanner(line))) return true;
  const std::string_view nested = nested_date_in(line);
  stated_date stated;
  return !nested.empty() && stated.add(nested) && take(stated.date());
}

bool event_time::read_time_of_day(std::string_view line) {
  // Among lines that start with a full date, a time of day is probably part of a message.
  if (!previous_time_of_day_ && known_ && !known_->weak) return false;
  auto time = leading_time_of_day(line);
  if (!time) return false;
  if (previous_time_of_day_) previous_time_of_day_ = next_occurrence(*time, *previous_time_of_day_);
  const auto local =
      previous_time_of_day_ ? previous_time_of_day_ : last_occurrence(*time, written_, zone_.get());
  if (!local) return false;
  time->year = 1970;
  time->ns = *local * static_cast<std::int64_t>(ns_per_ms);
  return take(*time);
}

bool event_time::is_of_same_second(std::string_view date) {
  if (!second_ || date.size() <= second_->text.size()) return false;
  if (std::memcmp(date.data(), second_->text.data(), second_->text.size()) != 0) return false;
  const auto rest = read_second_rest(date.substr(second_->text.size()));
  if (!rest || rest->utc != second_->utc) return false;
  last_ = second_->ms + rest->ms;
  return true;
}

// REQUIRES: `date` has just been parsed as `date_format::year_first`.
void event_time::note_second(std::string_view date) {
  second_.reset();
  named_second s;
  const bool whole = date.size() > s.text.size() && date[13] == ':' && date[16] == ':';
  if (!whole) return;
  const auto rest = read_second_rest(date.substr(s.text.size()));
  // Do not cache a second close to the file's modification time, because take() may have to lower
  // the timestamps in that second to the modification time.
  if (!rest || last_ <= ms_a_second || last_ - rest->ms + ms_a_second >= written_) return;
  std::memcpy(s.text.data(), date.data(), s.text.size());
  s.utc = rest->utc;
  s.ms = last_ - rest->ms;
  second_ = s;
}

// Tries the format and position of the previous timestamp.
bool event_time::read_again(std::string_view line) {
  if (!known_) return false;
  if (known_->bracketed) return read_bracketed(line);
  const std::size_t at = known_->at;
  if (at >= line.size() || (known_->weak && !begins_word(line, at))) return false;
  const std::string_view from = line.substr(at);
  if (is_of_same_second(from)) return true;
  date_text date;
  const date_format format{known_->format};
  if (!read_date(format, from, date) || !take(date)) return false;
  if (format == date_format::year_first) note_second(from);
  return true;
}

// Tries these steps in order, and uses the first timestamp that it finds:
//   1. An empty or indented line continues the previous record, and has no timestamp.
//   2. A line that starts with "{" is JSON, so only its timestamp fields are checked. Other lines
//      may start with a time of day, if accept_times_of_day() was called.
//   3. Try the previous format and position, which are discarded after `undated_max` misses.
//   4. Try any format at the start, after colour codes, a syslog priority, a bracket or a weekday.
//   5. Try the timestamp fields of logfmt.
//   6. Try any format at each of the first few words, and then a date in square brackets.
// Step 6 is slow and may find a date inside the message. It therefore never replaces a format from
// step 4. After `undated_max` lines without a timestamp, it runs only on likely lines and on every
// 64th line.
bool event_time::read_any(std::string_view line) {
  if (line.starts_with(byte_order_mark)) line.remove_prefix(byte_order_mark.size());
  if (line.empty() || line.front() == '\t') return false;
  if (line.front() == ' ' && !is_padded(line)) return false;
  if (line.front() == '{') return read_fields(line);
  if (accepts_times_of_day_ && read_time_of_day(line)) return true;
  if (line.substr(0, words_bytes_max).find('\x1b') != line.npos) {
    thread_local field_texts texts;
    texts.clear();
    line = texts.uncoloured(line.substr(0, bracket_bytes_max));
    if (line.empty()) return false;
  }
  if (read_again(line)) {
    undated_ = 0;
    return true;
  }
  if (++undated_ > undated_max) known_.reset();
  std::size_t at = behind_marks(line);
  at += weekday_size(line.substr(at));
  bool dated = read_at(line, at, false) || read_fields(line);
  const bool search = !dated && (undated_ < undated_max || undated_ % 64 == 0 ||
                                 (!limits_search_ && may_have_timestamp(line)));
  if (search) dated = read_behind_words(line, at) || read_bracketed(line);
  if (dated) undated_ = 0;
  return dated;
}

bool event_time::read_by_format(std::string_view line) {
  std::string_view time = format_->fit(line).time;
  if (time.empty()) return false;
  // The text is a copy if the line has colours. Otherwise, include the rest of the line, because
  // the cache of the last second needs to see what follows the timestamp.
  const std::less_equal<const char*> not_after;
  if (not_after(line.data(), time.data()) && not_after(time.data(), &line.back())) {
    const auto offset = static_cast<std::size_t>(time.data() - line.data());
    time = line.substr(offset);
    format_time_leads_ = offset == 0 || (offset == 1 && line[0] == '[');
  }
  std::swap(known_, known_in_format_);
  bool dated = read_any(time);
  if (!dated && known_) {  // A format may have several kinds of timestamp.
    known_.reset();
    dated = read_any(time);
  }
  std::swap(known_, known_in_format_);
  return dated;
}

bool event_time::read(std::string_view entry) {
  if (format_ == nullptr) return read_any(entry);
  // A timestamp at the start of a line is found faster without the format.
  const bool tries_first = format_time_leads_;
  if (tries_first && read_any(entry)) return true;
  return read_by_format(entry.substr(0, entry.find('\n'))) || (!tries_first && read_any(entry));
}

std::optional<std::uint64_t> event_time::own_date(std::string_view line) {
  future_ = 0;
  if (!read(line)) return std::nullopt;
  return last_;
}

std::uint64_t event_time::date(std::string_view line) {
  read(line);
  if (last_ != 0) return last_;
  return first_ahead_ != 0 ? first_ahead_ : written_;
}

void event_time::look_ahead(std::string_view lines) {
  if (last_ != 0) return;
  while (!lines.empty() && last_ == 0) {
    read(take_until(lines, '\n'));
  }
  first_ahead_ = std::exchange(last_, 0);
  second_.reset();
}

}  // namespace oklog::intake
