// Applies a stream's request for late lines to the matches of one batch. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>

#include "oklog/api/late_matches.h"
#include "oklog/record/batch.h"

namespace oklog::node {

// Returns the timestamp of a line that has the given age, in Unix milliseconds.
inline std::uint64_t timestamp_at_age(wall_time now, duration age) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(now - age)));
}

class late_filter {
 public:
  // `is_late` is true if the batch holds late lines (see live_watcher::is_late()).
  late_filter(const api::late_request& request, bool is_late, wall_time now)
      : oldest_ms_(is_late ? timestamp_at_age(now, request.age_max) : 0),
        newest_ms_(request.omits_recent() ? timestamp_at_age(now, request.age_min) : ulid::ms_max) {
  }

  bool needs_search(const batch& records) const { return records.min().ms() <= newest_ms_; }
  // Returns true if the match must be delivered, and counts it if it is too old.
  bool admit(const ulid& id) {
    if (id.ms() >= oldest_ms_) return id.ms() <= newest_ms_;
    too_old_.add_line(id.ms());
    return false;
  }
  const api::late_tally& too_old() const { return too_old_; }

 private:
  std::uint64_t oldest_ms_;
  std::uint64_t newest_ms_;
  api::late_tally too_old_;
};

}  // namespace oklog::node
