#include "oklog/intake/sender_clock.h"

#include <algorithm>
#include <array>
#include <cstdlib>

namespace oklog::intake {
namespace {

// Allowance for clock error and transit time, in seconds.
constexpr std::int64_t apart_max = 60;
// The largest error of a sender's clock that still lets its zone be inferred.
constexpr std::int64_t clock_error_max = 600;
constexpr std::int64_t believed_after = 300;

// The offsets, in minutes, of real time zones that are not a whole number of hours from UTC.
constexpr std::array<int, 13> odd_zones{-570, -210, -150, 210, 270, 330, 345,
                                        390,  525,  570,  630, 765, 825};
constexpr std::int64_t westernmost = std::int64_t{-12} * 60;
constexpr std::int64_t easternmost = std::int64_t{14} * 60;

bool in_use(std::int64_t minutes) {
  if (minutes < westernmost || minutes > easternmost) return false;
  return minutes % 60 == 0 ||
         std::find(odd_zones.begin(), odd_zones.end(), minutes) != odd_zones.end();
}

// Returns the real time zone that is closest to `ahead`, if it is within `tolerance`.
std::optional<std::int64_t> closest_zone(std::int64_t ahead, std::int64_t tolerance) {
  constexpr std::int64_t quarter = std::int64_t{15} * 60;
  const std::int64_t nearest = (ahead + (ahead < 0 ? -quarter : quarter) / 2) / quarter * quarter;
  for (const std::int64_t zone : {nearest, nearest + (ahead < nearest ? -quarter : quarter)}) {
    if (std::abs(ahead - zone) <= tolerance && in_use(zone / 60)) return zone;
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::int64_t> zone_shown(std::int64_t ahead) {
  return closest_zone(ahead, apart_max);
}

void sender_clock::learn(std::int64_t ahead, std::int64_t now) {
  const auto zone = closest_zone(ahead, clock_error_max);
  if (!zone) return;
  const bool exact = zone_shown(ahead).has_value();
  const bool is_immediate = !zone_ || *zone == *zone_ || (*zone > *zone_ && (exact || !exact_));
  if (!is_immediate) {
    // A wrong clock stays the same distance from the arrival time, but a backlog does not.
    if (!candidate_ || std::abs(ahead - candidate_->ahead) > 2 * apart_max) {
      candidate_ = candidate{ahead, now};
    }
    if (now - candidate_->since < believed_after) return;
  }
  exact_ = exact || (exact_ && zone == zone_);
  zone_ = zone;
  candidate_.reset();
}

sender_clock::reading sender_clock::to_utc(std::int64_t written, std::int64_t now,
                                           std::int64_t node_zone) {
  const std::int64_t ahead = written - now;
  learn(ahead, now);
  // An approximate match may have been a delayed message, which a more recent one disproves.
  if (zone_ && !exact_ && ahead - *zone_ > clock_error_max) zone_.reset();
  const std::int64_t guess = std::abs(ahead - node_zone) < std::abs(ahead) ? node_zone : 0;
  const std::int64_t utc = written - zone_.value_or(guess);
  const bool doubtful = !zone_ || utc > now + clock_error_max;
  if (utc > now + apart_max) return {std::nullopt, doubtful};
  return {utc, doubtful};
}

}  // namespace oklog::intake
