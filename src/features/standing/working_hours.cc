#include "features/standing/working_hours.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::standing {
namespace {

constexpr int minutes_per_day = 24 * 60;
constexpr int minutes_per_week = 7 * minutes_per_day;
constexpr std::int64_t ms_per_minute = 60'000;
// Summer time can skip a weekly period, so a stretch may last for two weeks.
constexpr std::int64_t stretch_ms_max = ms_per_minute * 3 * minutes_per_week;
constexpr auto weekday_names = std::to_array<std::string_view>(
    {"Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"});

// Each method consumes one part of a period from lower-case text, including any spaces before it.
struct period_reader {
  std::string_view rest;

  bool skip(std::initializer_list<std::string_view> spellings) {
    rest = trim_left(rest);
    const auto* const found =
        std::ranges::find_if(spellings, [this](auto word) { return rest.starts_with(word); });
    if (found == spellings.end()) return false;
    rest.remove_prefix(found->size());
    return true;
  }
  bool skip_dash() { return skip({"-", "–", "—", "..", "to"}); }

  std::string_view word(bool (*accepts)(char)) {
    rest = trim_left(rest);
    const std::string_view text(rest.begin(), std::ranges::find_if_not(rest, accepts));
    rest.remove_prefix(text.size());
    return text;
  }

  std::optional<std::size_t> day() {
    const std::string_view name = word(is_letter);
    for (std::size_t i = 0; i < weekday_names.size() && name.size() >= 2; ++i) {
      if (fold_ascii(weekday_names[i]).append("s").starts_with(name)) return i;
    }
    return std::nullopt;
  }

  // Returns an empty set if the text is invalid.
  std::bitset<7> day_range() {
    if (skip({"weekdays", "weekday"})) return 0b0011111;
    if (skip({"weekends", "weekend"})) return 0b1100000;
    if (skip({"daily", "every day"})) return 0b1111111;
    const std::optional<std::size_t> first = day();
    const std::optional<std::size_t> last = skip_dash() ? day() : first;
    std::bitset<7> days;
    if (!first || !last) return days;
    for (std::size_t i = *first; !days[*last]; i = (i + 1) % 7) days.set(i);
    return days;
  }

  struct clock_time {
    int minute = -1;         // Negative if the text is invalid.
    bool may_be_pm = false;  // True for a time such as "5" or "10:30", but not for "05" or "5am".
    bool has_suffix = false;
    bool is_canonical = false;  // True if the time has the form HH:MM.
  };
  clock_time time() {
    const std::string_view hours = word(is_digit);
    const bool has_minutes = skip({":"});
    const std::string_view minutes = has_minutes ? word(is_digit) : "00";
    if (hours.empty() || hours.size() > 2 || minutes.size() != 2) return {};
    int hour = parse_number<int>(hours).value_or(0);
    const int minute = parse_number<int>(minutes).value_or(0);
    const bool afternoon = skip({"pm"});
    const bool has_suffix = afternoon || skip({"am"});
    if (has_suffix && (hour < 1 || hour > 12)) return {};
    if (has_suffix) hour = hour % 12 + (afternoon ? 12 : 0);
    if (minute > 59 || hour * 60 + minute > minutes_per_day) return {};
    return {hour * 60 + minute, !has_suffix && hours[0] != '0' && hour <= 12, has_suffix,
            has_minutes && hours.size() == 2};
  }
};

std::string minute_of_day_text(int minute) {
  const auto two_digits = [](int n) { return std::to_string(100 + n).substr(1); };
  return two_digits(minute / 60) + ":" + two_digits(minute % 60);
}

// Returns the range that a user of the 12-hour clock may have meant, such as 14:00-18:00 for
// "2pm-6". Returns "" if the 24-hour reading is the only plausible one, as it is for "9-5pm".
std::string twelve_hour_reading(period_reader::clock_time begin, period_reader::clock_time end) {
  constexpr int half_day = 12 * 60;
  const auto range = [](int from, int to) {
    return minute_of_day_text(from % minutes_per_day) + "-" +
           minute_of_day_text((to - 1) % minutes_per_day + 1);
  };
  const bool has_suffix = begin.has_suffix || end.has_suffix;
  const bool end_is_open =
      end.may_be_pm && (has_suffix || (!end.is_canonical && begin.minute < 13 * 60));
  if ((end.minute - begin.minute + minutes_per_day) % minutes_per_day > half_day) {
    if (end_is_open) return range(begin.minute, end.minute + half_day);
    if (begin.may_be_pm && end.has_suffix)
      return range(begin.minute + half_day, end.minute + minutes_per_day);
  }
  // A range such as "1-5" means the afternoon at least as often as the night.
  const bool is_early = begin.may_be_pm && begin.minute < 6 * 60 && end.minute < half_day;
  return is_early && end_is_open ? range(begin.minute + half_day, end.minute + half_day) : "";
}

result<weekly_period> read_weekly_period(std::string_view text, bool allows_ambiguity) {
  const auto refuse = [text](const std::string& reason) {
    return fail(errc::invalid, "\"" + excerpt(text) + "\" " + reason);
  };
  const std::string example = ". Write a period such as 'Mon-Fri 08:00-20:00'";
  const std::string folded = fold_ascii(trim(text));
  period_reader reader{folded};
  weekly_period period{{}, 0, minutes_per_day};
  while (!reader.rest.empty() && is_letter(reader.rest.front())) {
    const std::bitset<7> days = reader.day_range();
    if (days.none()) return refuse("has an unknown day of the week" + example);
    period.days |= days;
    reader.rest = trim_left(reader.rest, " \t,");
  }
  if (reader.rest.empty() && period.days.any()) return period;
  if (period.days.none()) period.days.set();
  const auto begin = reader.time();
  const bool has_dash = reader.skip_dash();
  const auto end = reader.time();
  if (begin.minute < 0 || begin.minute == minutes_per_day || !has_dash || end.minute < 0)
    return refuse("has no valid range of times" + example);
  if (!reader.rest.empty()) {
    return refuse("continues after the end time. Give each period and the time zone separately");
  }
  period.begin_minute = begin.minute;
  period.end_minute = end.minute == 0 ? minutes_per_day : end.minute;
  if (period.begin_minute == period.end_minute)
    return refuse("begins and ends at the same time. For a whole day, write 00:00-24:00");
  const std::string other = allows_ambiguity ? "" : twelve_hour_reading(begin, end);
  if (other.empty()) return period;
  return refuse("is ambiguous. Write the times as either " + other + " or " +
                minute_of_day_text(period.begin_minute) + "-" +
                minute_of_day_text(period.end_minute));
}

}  // namespace

result<weekly_period> parse_weekly_period(std::string_view text) {
  return read_weekly_period(text, false);
}

result<weekly_period> parse_saved_period(std::string_view text) {
  return read_weekly_period(text, true);
}

result<> check_new_periods(std::string_view rule, std::string_view saved_rule) {
  const json given = parse_json(rule);
  const json saved = parse_json(saved_rule);
  const auto read = [](const json& text) {
    return parse_saved_period(text.is_string() ? text.get<std::string>() : "");
  };
  for (const json& text : list_in(given, "during")) {
    const auto period = read(text);
    const auto is_same = [&](const json& old) { return read(old) && *read(old) == *period; };
    if (!period || std::ranges::any_of(list_in(saved, "during"), is_same)) continue;
    const auto checked = parse_weekly_period(text.get<std::string>());
    if (!checked) return invalid_key("during", checked.error().what);
  }
  return {};
}

std::string format_weekly_period(const weekly_period& period) {
  std::string text;
  for (std::size_t day = 0; day < 7 && !period.days.all(); ++day) {
    if (!period.days[day]) continue;
    const std::size_t first = day;
    while (day < 6 && period.days[day + 1]) ++day;
    text.append(text.empty() ? "" : ",").append(weekday_names[first], 0, 3);
    if (day > first) text.append(day == first + 1 ? "," : "-").append(weekday_names[day], 0, 3);
  }
  if (!text.empty()) text += ' ';
  return text + minute_of_day_text(period.begin_minute) + "-" +
         minute_of_day_text(period.end_minute);
}

working_hours::working_hours(const std::vector<weekly_period>& periods, time_zone zone)
    : minutes_(periods.empty() ? 0 : minutes_per_week), zone_(std::move(zone)) {
  for (const weekly_period& period : periods) {
    const int end =
        period.end_minute + (period.end_minute < period.begin_minute ? minutes_per_day : 0);
    for (std::size_t day = 0; day < 7; ++day) {
      for (int minute = period.begin_minute; period.days[day] && minute < end; ++minute)
        minutes_[(day * minutes_per_day + static_cast<std::size_t>(minute)) % minutes_per_week] =
            true;
    }
  }
  if (std::find(minutes_.begin(), minutes_.end(), false) == minutes_.end()) minutes_.clear();
}

bool working_hours::is_open(std::int64_t at) const {
  constexpr int epoch_minute = 3 * minutes_per_day;  // 1 January 1970 was a Thursday.
  const std::int64_t local = (at / 1000 + zone_.offset_at(at / 1000)) / 60 + epoch_minute;
  return minutes_[static_cast<std::size_t>(local % minutes_per_week + minutes_per_week) %
                  minutes_per_week];
}

hours_stretch working_hours::stretch_at(std::int64_t at) const {
  if (minutes_.empty()) return {};
  if (cached_.begin <= at && at < cached_.end) return cached_;
  std::int64_t begin = at - at % ms_per_minute;
  std::int64_t end = begin + ms_per_minute;
  const bool open = is_open(begin);
  while (at - begin < stretch_ms_max && is_open(begin - ms_per_minute) == open)
    begin -= ms_per_minute;
  while (end - at < stretch_ms_max && is_open(end) == open) end += ms_per_minute;
  cached_ = {open, begin, end};
  return cached_;
}

duration working_hours::longest_opening() const {
  return minutes_.empty() ? duration::max() : longest_run(true);
}

// Scans two weeks, because a stretch may continue from Sunday into Monday.
duration working_hours::longest_run(bool open) const {
  int longest = 0;
  int length = 0;
  for (std::size_t i = 0; i < 2 * minutes_.size(); ++i) {
    length = minutes_[i % minutes_per_week] == open ? length + 1 : 0;
    longest = std::max(longest, length);
  }
  return std::chrono::minutes(longest);
}

}  // namespace oklog::standing
