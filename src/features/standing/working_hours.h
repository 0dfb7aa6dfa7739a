// Defines the weekly periods in which an alert rule may fire, such as "Mon-Fri 08:00-20:00". An
// instant is within these hours if the time zone's clocks then show a time in one of the periods.
// This code does no I/O and is not thread-safe.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/base/time_zone.h"

namespace oklog::standing {

inline constexpr std::size_t weekly_periods_max = 32;

struct weekly_period {
  std::bitset<7> days;  // The days on which the period begins. Bit 0 is Monday.
  int begin_minute = 0;
  int end_minute = 0;  // If this is before `begin_minute`, the period ends on the next day.
  friend bool operator==(const weekly_period&, const weekly_period&) = default;
};

// Parses days, a range of times, or both, as in "Sat,Sun" or "mon-fri 9am-5pm". Fails with
// `invalid` if the text is malformed or has two plausible readings, as "2pm-6" does.
result<weekly_period> parse_weekly_period(std::string_view text);
// Like parse_weekly_period(), but reads every time without "am" or "pm" on the 24-hour clock.
result<weekly_period> parse_saved_period(std::string_view text);
// Rejects an ambiguous period in a rule's JSON, unless the saved rule already has the same hours.
result<> check_new_periods(std::string_view rule, std::string_view saved_rule);
// Returns the canonical form, which omits the days if the period applies to every day.
std::string format_weekly_period(const weekly_period& period);

// An uninterrupted time range that lies either within or outside the hours, in Unix milliseconds.
struct hours_stretch {
  bool open = true;
  std::int64_t begin = INT64_MIN;
  std::int64_t end = INT64_MAX;
};

class working_hours {
 public:
  // Without any periods, the hours never end.
  working_hours() = default;
  explicit working_hours(const std::vector<weekly_period>& periods, time_zone zone = {});

  // Returns the stretch that contains `at`. Periods that touch or overlap form one stretch.
  hours_stretch stretch_at(std::int64_t at) const;
  // These two lengths apply to a week without a change of summer time.
  duration longest_opening() const;
  duration longest_break() const { return longest_run(false); }

 private:
  bool is_open(std::int64_t at) const;
  duration longest_run(bool open) const;

  std::vector<bool> minutes_;  // One entry per minute of the week. Empty if the hours never end.
  time_zone zone_;
  mutable hours_stretch cached_{true, 0, 0};
};

}  // namespace oklog::standing
