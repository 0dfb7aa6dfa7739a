#include "cmd/oklog/typed_time.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <optional>
#include <string_view>

#include "oklog/base/ascii.h"
#include "oklog/base/date_text.h"
#include "oklog/base/text.h"

namespace oklog::cmd {
namespace {

// What a text says about a moment. Which moment that is depends on the clock and the zone.
struct time_words {
  std::optional<int> year;
  std::optional<int> month;     // from 1; never without a day
  std::optional<int> day;       // of the month
  std::optional<int> days_ago;  // today: 0, yesterday: 1
  std::optional<int> weekday;   // Sunday is 0; means the most recent one
  std::optional<int> hour;
  std::optional<int> minute;
  std::optional<int> second;
  std::optional<int> ms;      // a fraction of a second was given
  std::optional<int> zone_s;  // east of UTC
  std::string zone_name;      // ambiguous, such as IST: must be the local zone

  bool has_day() const { return day || days_ago || weekday; }
};

constexpr std::int64_t ns_a_ms = 1'000'000;
constexpr std::int64_t ms_in_second = 1000;

// Copies the time of day and the zone.
void add_clock(const date_text& clock, time_words& to) {
  using part = date_text::part;
  if (clock.finest == part::day) return;
  const std::int64_t ms = clock.ns / ns_a_ms;
  const auto second = static_cast<int>(ms / ms_in_second);
  to.hour = second / 3600;
  if (clock.finest >= part::minute) to.minute = second / 60 % 60;
  if (clock.finest >= part::second) to.second = second % 60;
  if (clock.finest == part::fraction) to.ms = static_cast<int>(ms % ms_in_second);
  if (clock.zone) {
    to.zone_s = *clock.zone * 60;
  } else {
    to.zone_name = fold_ascii(clock.zone_name);
  }
}

std::optional<time_words> read_date_words(std::string_view text) {
  const auto date = read_whole_date(text);
  if (!date || date->slashes == date_text::order::unclear) return std::nullopt;
  time_words out;
  if (date->year != 0) out.year = date->year;
  out.month = date->month;
  out.day = date->day;
  add_clock(*date, out);
  return out;
}

// "today", "monday", "2026-12-19".
std::optional<time_words> read_day_words(std::string_view text) {
  constexpr std::array<std::string_view, 7> weekdays{"sunday",   "monday", "tuesday", "wednesday",
                                                     "thursday", "friday", "saturday"};
  time_words out;
  const std::string word = fold_ascii(text);
  if (word == "today") out.days_ago = 0;
  if (word == "yesterday") out.days_ago = 1;
  for (std::size_t i = 0; word.size() >= 3 && i < weekdays.size(); ++i) {
    if (weekdays[i].starts_with(word)) out.weekday = static_cast<int>(i);
  }
  if (out.has_day()) return out;
  auto date = read_date_words(text);
  return date && !date->hour ? date : std::nullopt;
}

std::optional<time_words> add_clock_words(std::optional<time_words> day, std::string_view text) {
  if (text.starts_with("at ")) text.remove_prefix(3);
  const auto clock = day ? read_whole_clock(text) : std::nullopt;
  if (!clock) return std::nullopt;
  add_clock(*clock, *day);
  return day;
}

// A date in any notation (oklog/base/date_text.h), a time of day ("14:03", "9am"), or "today",
// "yesterday" or a weekday, with such a time or without. Nothing for anything else, and for dates
// that can be read in two ways (01/02/2026).
std::optional<time_words> read_time_words(std::string_view text) {
  if (auto date = read_date_words(text)) return date;
  if (auto day = read_day_words(text)) return day;
  if (auto clock = add_clock_words(time_words(), text)) return clock;
  // "today 9:30", "9:30 today".
  for (std::size_t space = text.find(' '); space != text.npos; space = text.find(' ', space + 1)) {
    const std::string_view first = text.substr(0, space);
    const std::string_view second = text.substr(space + 1);
    if (auto found = add_clock_words(read_day_words(first), second)) return found;
    if (auto found = add_clock_words(read_day_words(second), first)) return found;
  }
  return std::nullopt;
}

// Turns "5 minutes ago", "2 hours" or "1w" into a duration that a node accepts, such as "5m".
std::optional<std::string> read_time_ago(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 10> units{{{"second", "s"},
                                                                                 {"sec", "s"},
                                                                                 {"minute", "m"},
                                                                                 {"min", "m"},
                                                                                 {"hour", "h"},
                                                                                 {"hr", "h"},
                                                                                 {"day", "d"},
                                                                                 {"s", "s"},
                                                                                 {"m", "m"},
                                                                                 {"h", "h"}}};
  constexpr std::size_t digits_max = 6;
  const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  if (digits == 0 || digits > digits_max) return std::nullopt;
  const int count = take_number<int>(text).value_or(0);
  if (text.starts_with(' ')) text.remove_prefix(1);
  std::string unit = fold_ascii(text);
  if (unit.ends_with(" ago")) unit.resize(unit.size() - 4);
  if (unit.size() > 2 && unit.ends_with('s')) unit.pop_back();
  if (unit == "w" || unit == "week") return std::to_string(count * 7) + "d";
  if (unit == "y" || unit == "year") return std::to_string(std::int64_t{count} * 365) + "d";
  if (unit == "d") return std::to_string(count) + "d";
  for (const auto& [name, letter] : units) {
    if (unit == name) return std::to_string(count) + std::string(letter);
  }
  return std::nullopt;
}

// When summer time ends an hour occurs twice: `later` picks which. A time that is skipped when it
// begins means the next one that exists. Nothing if there is no such day.
std::optional<std::time_t> local_moment(const std::tm& typed, bool later) {
  const auto same = [&typed](const std::tm& t) {
    return t.tm_mon == typed.tm_mon && t.tm_mday == typed.tm_mday;
  };
  std::optional<std::time_t> found;
  for (const int summer : {0, 1}) {
    std::tm t = typed;
    t.tm_isdst = summer;
    const std::time_t at = std::mktime(&t);
    const bool failed = at == -1;  // some zones know no summer time
    if (failed || !same(t) || t.tm_hour != typed.tm_hour || t.tm_min != typed.tm_min) continue;
    if (!found || (later ? at > *found : at < *found)) found = at;
  }
  if (found) return found;
  std::tm t = typed;
  t.tm_isdst = -1;
  const std::time_t at = std::mktime(&t);
  return same(t) ? std::optional(at) : std::nullopt;
}

// The calendar of the local zone, or of a fixed offset from UTC.
class calendar {
 public:
  explicit calendar(std::optional<int> zone_s) : zone_s_(zone_s) {}

  std::optional<std::time_t> moment(const std::tm& typed, bool later) const {
    if (!zone_s_) return local_moment(typed, later);
    std::tm t = typed;
    const std::time_t at = ::timegm(&t);
    const bool same = t.tm_mon == typed.tm_mon && t.tm_mday == typed.tm_mday;
    return same ? std::optional(at - *zone_s_) : std::nullopt;
  }
  // Returns noon, which exists on every day.
  std::tm day_before(std::time_t now, int days) const {
    std::tm parts{};
    if (zone_s_) {
      now += *zone_s_;
      ::gmtime_r(&now, &parts);
    } else {
      ::localtime_r(&now, &parts);
    }
    parts.tm_mday -= days;
    parts.tm_hour = 12;
    parts.tm_min = parts.tm_sec = 0;
    parts.tm_isdst = -1;
    if (zone_s_) {
      (void)::timegm(&parts);
    } else {
      (void)std::mktime(&parts);
    }
    return parts;
  }

 private:
  std::optional<int> zone_s_;
};

std::time_t seconds_of(wall_time at) {
  return static_cast<std::time_t>(unix_ms(at) / 1000);
}

constexpr int first_year = 1970;  // what a ULID and a wall_time can hold
constexpr int last_year = 2261;

struct named_second {
  std::time_t at;
  bool guessed = false;
};

// An ambiguous zone name is accepted only if it is the local one.
bool knows_zone(const time_words& w) {
  if (w.zone_name.empty()) return true;
  const auto is = [&w](const char* name) {
    return std::equal(
        w.zone_name.begin(), w.zone_name.end(), name, name + std::char_traits<char>::length(name),
        [](char a, char b) { return a == (b >= 'A' && b <= 'Z' ? b - 'A' + 'a' : b); });
  };
  ::tzset();
  return !w.zone_s && (is(::tzname[0]) || is(::tzname[1]));
}

// The first or the last second of what is meant.
class second_finder {
 public:
  second_finder(const time_words& words, bool end, wall_time now)
      : words_(words), end_(end), now_(seconds_of(now)), calendar_(words.zone_s) {}

  std::optional<named_second> find() const {
    if (words_.days_ago) return at(calendar_.day_before(now_, *words_.days_ago), false);
    if (words_.weekday) return latest_weekday();
    if (!words_.day) return latest_clock();
    std::tm day = calendar_.day_before(now_, 0);
    const int this_year = day.tm_year + 1900;
    if (words_.year && (*words_.year < first_year || *words_.year > last_year)) return std::nullopt;
    day.tm_mon = *words_.month - 1;
    day.tm_mday = *words_.day;
    day.tm_year = words_.year.value_or(this_year) - 1900;
    const auto found = at(day, false);
    constexpr std::time_t clocks_apart = 86400;
    if (words_.year || (found && found->at <= now_ + clocks_apart)) return found;
    --day.tm_year;  // a log's line of last December
    return at(day, true);
  }

 private:
  // The most recent moment with that time of day.
  std::optional<named_second> latest_clock() const {
    std::tm first = calendar_.day_before(now_, 0);
    set_clock(first, false);
    const auto today = calendar_.moment(first, false);
    if (!today) return std::nullopt;
    const bool to_come = *today > now_;
    return at(calendar_.day_before(now_, to_come ? 1 : 0), to_come);
  }

  std::optional<named_second> latest_weekday() const {
    constexpr int week = 7;
    const int today = calendar_.day_before(now_, 0).tm_wday;
    const int ago = (today - *words_.weekday + week) % week;
    std::tm first = calendar_.day_before(now_, ago);
    set_clock(first, false);
    const auto begin = calendar_.moment(first, false);
    const bool to_come = begin && *begin > now_;
    return at(calendar_.day_before(now_, to_come ? ago + week : ago), false);
  }

  void set_clock(std::tm& day, bool last) const {
    day.tm_hour = words_.hour.value_or(last ? 23 : 0);
    day.tm_min = words_.minute.value_or(last ? 59 : 0);
    day.tm_sec = words_.second.value_or(last ? 59 : 0);
  }

  std::optional<named_second> at(std::tm day, bool guessed) const {
    set_clock(day, end_);
    const auto found = calendar_.moment(day, end_);
    if (!found) return std::nullopt;
    const bool twice = words_.hour && calendar_.moment(day, !end_) != found;
    return named_second{*found, guessed || twice};
  }

  const time_words& words_;
  bool end_;
  std::time_t now_;
  calendar calendar_;
};

std::string exactly(std::int64_t ms) {
  return format_rfc3339(from_unix_ms(ms));
}

// "now-15m", "now - 1 hour", "now+5m".
std::optional<std::string> read_from_now(std::string_view text, wall_time now) {
  if (!text.starts_with("now")) return std::nullopt;
  text = trim_left(text.substr(3), " ");
  const bool ahead = text.starts_with('+');
  if (!ahead && !text.starts_with('-')) return std::nullopt;
  text = trim_left(text.substr(1), " ");
  if (text.empty() || !is_digit(text[0])) return std::nullopt;
  const std::string away = read_time_ago(text).value_or(std::string(text));
  const auto span = parse_duration(away);
  if (!span) return std::nullopt;
  return ahead ? exactly(unix_ms(now + *span)) : away;
}

bool is_clock_alone(const std::string& text) {
  const auto words = read_time_words(text);
  return words && !words->has_day();
}

}  // namespace

read_time typed_time(const std::string& text, bool end, wall_time now) {
  if (parse_duration(text)) return {text};
  if (const auto ago = read_time_ago(text)) return {*ago};
  if (const auto away = read_from_now(text, now)) return {*away};
  const bool marked = text.starts_with('@');
  if (const auto unix = read_unix_time(std::string_view(text).substr(marked ? 1 : 0))) {
    const bool whole = end && unix->finest == date_text::part::second;
    return {exactly(unix->ns / ns_a_ms + (whole ? 999 : 0))};
  }
  const auto words = read_time_words(text);
  if (!words || !knows_zone(*words)) return {text};
  const auto second = second_finder(*words, end, now).find();
  if (!second) return {text};
  const int ms = words->ms.value_or(end ? 999 : 0);
  return {exactly(std::int64_t{second->at} * 1000 + ms), second->guessed};
}

std::string two_days(const std::string& text) {
  const auto date = read_whole_date(text);
  if (!date || date->slashes != date_text::order::unclear) return "";
  const auto two = [](int n) { return (n < 10 ? "-0" : "-") + std::to_string(n); };
  const std::string year = std::to_string(date->year);
  return year + two(date->month) + two(date->day) + " or " + year + two(date->day) +
         two(date->month);
}

read_time typed_end(const std::string& text, const std::string& from, wall_time now) {
  const auto begin = parse_rfc3339(from);  // nothing where it is a duration ago
  if (!begin || !is_clock_alone(text)) return typed_time(text, true, now);
  const read_time next =
      typed_time(text, true, *begin + std::chrono::hours(24) - std::chrono::seconds(1));
  const auto end = parse_rfc3339(next.text);
  if (!end) return next;
  // If both are today, an end before the start is a mistake: it does not mean tomorrow.
  const calendar here(std::nullopt);
  const auto day_of = [&here](wall_time at) {
    const std::tm day = here.day_before(seconds_of(at), 0);
    return day.tm_year * 1000 + day.tm_yday;
  };
  if (day_of(*end) > day_of(now)) {
    const read_time today = typed_time("today " + text, true, now);
    return {today.text, true};
  }
  return {next.text, day_of(*end) != day_of(now) || *end > now};
}

}  // namespace oklog::cmd
