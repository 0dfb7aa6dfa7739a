// How one file's lines are dated: the zone of dates that have none, and what keeps lines in order.
// Part of the file's saved state.
#pragma once

#include <cstdint>

#include "oklog/base/date_text.h"
#include "oklog/env/time_zones.h"

namespace oklog::input {

struct file_dates {
  enum class zone_kind : std::uint8_t { unknown, local, utc, fixed };
  // What gave the last line its date.
  enum class source : std::uint8_t {
    none,
    clock,   // it was read as it was written
    itself,  // its own text, or that of the line that it continues
    file,    // the file's time of last change
  };

  std::uint64_t last = 0;   // unix ms, of the last line that was read
  std::uint64_t floor = 0;  // not saved: the earliest date for following lines
  source by = source::none;

  zone_kind zone = zone_kind::unknown;
  int minutes = 0;  // east of UTC, of a fixed zone
  date_text::order slashes = date_text::order::unsaid;

  // Learns the zone from a fresh line. `shown`: its date in seconds, read as UTC. True if the zone
  // changed.
  bool learn(std::int64_t shown, std::int64_t now, const time_zone& here);
  // The zone for dates that have none. `here`: this machine's.
  env::zone_ptr zone_of(const env::zone_ptr& here) const;

  // The date for the next line, whose source says `ms`. A date slightly before the previous line's
  // is raised to it: loggers round to seconds, and have several threads.
  std::uint64_t next(std::uint64_t ms, source from, std::uint64_t now);
  // Lines of another stream would mix with those of the last millisecond.
  void begin_stream() {
    if (last != 0) ++last;
  }

  // For the saved position. Earlier versions read any nonzero code as "the zone is known".
  unsigned code() const;
  void set_code(unsigned code, int minutes);

  // Not saved: the zone that the last line suggested, if it differs from ours.
  int doubt = 0;
  bool doubted = false;

  friend bool operator==(const file_dates&, const file_dates&) = default;
};

}  // namespace oklog::input
