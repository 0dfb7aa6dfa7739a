// Holds the state for timestamping one file's lines: the time zone to assume, and the previous
// timestamp, which keeps the lines in order. This is part of the file's saved state.
#pragma once

#include <cstdint>
#include <optional>

#include "oklog/base/date_text.h"
#include "oklog/env/time_zones.h"

namespace oklog::input {

struct file_dates {
  enum class zone_kind : std::uint8_t { unknown, local, utc, fixed };
  // The origin of the last line's timestamp.
  enum class source : std::uint8_t {
    none,
    clock,   // The current time, because the line was read as it was written.
    itself,  // The text of the line, or of the line that it continues.
    file,    // The file's modification time.
  };

  std::uint64_t last = 0;   // The timestamp of the last line read, in Unix ms.
  std::uint64_t floor = 0;  // The minimum timestamp for the following lines. Not saved.
  source by = source::none;

  zone_kind zone = zone_kind::unknown;
  int minutes = 0;  // The offset of a fixed zone, in minutes east of UTC.
  date_text::order slashes = date_text::order::unsaid;
  std::uint64_t order_searched = 0;  // No date before this offset shows `slashes`. Not saved.

  // Infers the time zone from a line that was just written. `shown` is the line's timestamp in
  // seconds, interpreted as UTC. Returns true if the zone changed.
  bool learn(std::int64_t shown, std::int64_t now, const time_zone& here);
  // Returns the zone to assume for timestamps that have none. `here` is this machine's zone.
  env::zone_ptr zone_of(const env::zone_ptr& here) const;

  // Returns the timestamp to store for a line whose time is `ms`. A time slightly before the
  // previous line's is raised to match it, because loggers round to seconds and use many threads.
  std::uint64_t next(std::uint64_t ms, source from, std::uint64_t now);
  // Advances the timestamp by 1 ms, so that a new stream's lines sort after the previous lines.
  void begin_stream() {
    if (last != 0) ++last;
  }

  // Encodes the state for saving. Earlier versions treat any nonzero code as "the zone is known".
  unsigned code() const;
  void set_code(unsigned code, int minutes);

  // The zone that the last line suggested, if it differs from the current zone. Not saved.
  int doubt = 0;
  bool doubted = false;

  // Caches the result of find_first_day() for the following reads. Not saved.
  struct known_day {
    std::uint64_t offset = 0;              // The cache applies only to a read that starts here.
    std::uint64_t end = 0;                 // The end of the text that was searched.
    std::optional<std::int64_t> previous;  // The local time of the line before `offset`.
    friend bool operator==(const known_day&, const known_day&) = default;
  };
  known_day day;

  friend bool operator==(const file_dates&, const file_dates&) = default;
};

}  // namespace oklog::input
