// A place's offset from UTC, over the years. Pure: env/time_zones.h loads the data.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog {

class time_zone {
 public:
  time_zone() = default;  // UTC
  explicit time_zone(int minutes_east) : first_(std::int64_t{60} * minutes_east) {}

  // A file of /usr/share/zoneinfo (RFC 9636). Error: corruption.
  static result<time_zone> of_file(std::string_view bytes);
  // A rule as in TZ: "CET-1CEST,M3.5.0,M10.5.0/3", "<+03>-3". Error: invalid.
  static result<time_zone> of_rule(std::string_view text);
  // An offset in seconds, and what changes_within() has written. Error: invalid.
  static result<time_zone> of_changes(std::int64_t offset, std::string_view changes);

  // For a machine that may not know the zone: UNIX_TIME:OFFSET, with commas between them, for the
  // first 400 changes after `from`, up to `to`.
  std::string changes_within(std::int64_t from, std::int64_t to) const;
  bool is_fixed() const { return changes_.empty() && !after_.has_summer; }

  // Seconds east of UTC at that unix time.
  std::int64_t offset_at(std::int64_t utc) const;
  // Converts local time, given in seconds as if it were UTC, to unix time. When summer time ends an
  // hour occurs twice: `second` picks which. A skipped time means the next one that exists.
  std::int64_t to_utc(std::int64_t shown, bool second = false) const;

  friend bool operator==(const time_zone&, const time_zone&) = default;

 private:
  struct change {
    std::int64_t at = 0;      // unix time
    std::int64_t offset = 0;  // from then on
    friend bool operator==(const change&, const change&) = default;
  };
  // A day in each year, and a second of that day in local time.
  struct yearly {
    enum class kind : std::uint8_t { weekday, julian, day } is = kind::weekday;
    int month = 0;
    int week = 0;
    int day = 0;
    std::int64_t second = 7200;
    friend bool operator==(const yearly&, const yearly&) = default;
  };
  // The offsets after the last listed change.
  struct rule {
    std::int64_t winter = 0;
    std::int64_t summer = 0;
    bool has_summer = false;
    yearly begin;
    yearly end;
    friend bool operator==(const rule&, const rule&) = default;
  };

  static result<rule> read_rule(std::string_view text);
  static bool take_yearly(std::string_view& text, yearly& out);
  static std::int64_t find(const yearly& when, int year);
  static std::int64_t offset_by(const rule& r, std::int64_t utc);

  std::int64_t first_ = 0;  // before all changes
  std::vector<change> changes_;
  bool goes_on_ = false;  // after_ applies after the last change
  rule after_;
};

}  // namespace oklog
