// Parses dates in the formats that loggers, shippers, `date` and people use. It never guesses
// missing parts, because that requires a clock and a time zone, which only the caller has.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace oklog {

inline constexpr std::array<std::string_view, 12> month_abbreviations{
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
inline constexpr std::array<std::string_view, 7> weekday_abbreviations{"Sun", "Mon", "Tue", "Wed",
                                                                       "Thu", "Fri", "Sat"};

struct date_text {
  enum class part : std::uint8_t { day, hour, minute, second, fraction };
  // Describes whether the day or the month comes first in a date such as 21/12/2026. An `unclear`
  // date such as 03/04/2026 is parsed with the day first, but it could also mean March 4.
  enum class order : std::uint8_t { unsaid, day_first, month_first, unclear };

  int year = 0;  // 0 if the text has no year.
  int month = 1;
  int day = 1;
  std::int64_t ns = 0;      // Nanoseconds since midnight, or since 1970 for a Unix time.
  std::optional<int> zone;  // In minutes east of UTC.
  // The time zone's name as written, such as "CET". If the name is ambiguous (such as IST), `zone`
  // is not set and read_date() does not consume the name.
  std::string_view zone_name = {};
  part finest = part::second;
  order slashes = order::unsaid;
  // True if the date has a month's name or a form of AM or PM that oklog 0.7.0 did not know.
  bool is_localized = false;
  std::size_t size = 0;  // The length of the date in the text, in bytes.
};

enum class date_format : std::uint8_t {
  year_first,   // 2026-12-21T06:45:07.123+01:00, 2026-12-21 06:45:07,123, 2026/12/21 06:45:07
  dense,        // 20261221T064507Z, 20261221-06:45:07:123
  short_year,   // 26/12/21 06:45:07
  month_first,  // Dec 21 06:45:07, Dec 21 06:45:07 2026, Dec 21, 2026 6:45:07 AM
  day_first,    // 21/Dec/2026:06:45:07 +0000, 21-Dec-2026 06:45:07.123, 21. Dez 06:45:07
  numbers,      // 21.12.2026 06:45:07, 21/12/2026 06:45:07, 12/21/2026 6:45:07 AM
  glog,         // I1221 06:45:07.123456
  month_day,    // 12-21 06:45:07.123
  six_digits,   // 261221 064507, 261221  6:45:07
  unix_time,    // 1797835507 (or in ms, us or ns), with an optional fraction
  count
};

// Parses the date and time at the start of `text`. Returns false if there is no date or the date is
// impossible (such as Dec 32), in which case only `date.size` is valid.
bool read_date(date_format format, std::string_view text, date_text& date);
std::optional<date_format> read_any_date(std::string_view text, date_text& date);

// Parses a string that contains only a date or a Unix time. It accepts all but the shortest formats
// above, with an optional leading weekday and an optional time ("2026-12-21", "2026-12-21T14").
std::optional<date_text> read_whole_date(std::string_view text);
// Parses a string that contains only a time of day, such as "9am" or "09:30:05.250 +01:00".
std::optional<date_text> read_whole_clock(std::string_view text);
// Parses a Unix time such as "1797835507", "1797835507.25" or "1.797835507E9". The number of digits
// determines the unit (s, ms, us or ns). Times before 2001 have too few digits and are rejected.
std::optional<date_text> read_unix_time(std::string_view text);

// Returns the length of a leading weekday such as "Mon " or "Monday, ", or 0 if there is none.
std::size_t weekday_size(std::string_view text);
// Returns 1 to 12 for a month name in a European language, which may be cut to 3 or more letters.
std::optional<int> month_named(std::string_view word);

// Converts a date to Unix nanoseconds, using `zone` if the date has no time zone. Returns nullopt
// if the day does not exist, the year is missing, or the result does not fit in a `wall_time`.
std::optional<std::int64_t> unix_ns(const date_text& date, int zone = 0);

// Returns the date's local time in milliseconds since 1970, as if its time zone were UTC. `year`
// overrides the date's own year. Returns nullopt if that year has no such day.
std::optional<std::int64_t> local_ms(const date_text& date, int year);
// Returns the UTC year of a time in Unix milliseconds.
int year_at(std::int64_t ms);

// Describes the text after a timestamp's seconds, which is an optional fraction and then "Z" or a
// space. read_second_rest() returns nullopt for anything else, such as another time zone.
struct second_rest {
  std::uint64_t ms = 0;
  bool utc = false;
};
std::optional<second_rest> read_second_rest(std::string_view text);

}  // namespace oklog
