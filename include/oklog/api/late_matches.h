// A live stream normally omits lines that arrive over ten minutes after their timestamps. These
// types let an alert rule's stream request such late lines (rule K48). This code does no I/O.
#pragma once

#include <algorithm>
#include <cstdint>

#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog::api {

struct late_request {
  // Late matches are delivered up to this age, and older ones are only counted. If this is zero,
  // the stream neither delivers nor counts late matches.
  duration age_max{};
  // If this is set, younger matches are omitted, and missed lines are not read again.
  duration age_min{};

  bool is_set() const { return age_max > duration::zero(); }
  bool omits_recent() const { return age_min > duration::zero(); }
};

// The highest `age_max`, which requests late matches of any age.
inline constexpr duration any_age = std::chrono::years(100);

// Counts the matches that were too old to be delivered. Times are in Unix milliseconds.
struct late_tally {
  std::uint64_t lines = 0;
  std::uint64_t oldest_ms = ulid::ms_max;
  std::uint64_t newest_ms = 0;
  // The newest timestamp of the late lines that were neither delivered nor counted, or 0 if there
  // are none.
  std::uint64_t unchecked_ms = 0;

  bool empty() const { return lines == 0 && unchecked_ms == 0; }
  void add_line(std::uint64_t ms) { merge({1, ms, ms, 0}); }
  void merge(const late_tally& other) {
    lines += other.lines;
    oldest_ms = std::min(oldest_ms, other.oldest_ms);
    newest_ms = std::max(newest_ms, other.newest_ms);
    unchecked_ms = std::max(unchecked_ms, other.unchecked_ms);
  }
};

}  // namespace oklog::api
