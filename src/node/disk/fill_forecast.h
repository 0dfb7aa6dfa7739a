// When a disk will be full if this node goes on filling it as it did in the last minutes. Pure.
//
// Only what the node itself keeps is counted: what other programs write may end any moment. The
// rate is that of the straight line through what was kept at the moments that were noted: a flush,
// a compaction or a purge in between bends it little.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "oklog/base/time.h"

namespace oklog::node {

inline constexpr duration forecast_sample_every = std::chrono::seconds(10);
inline constexpr duration forecast_span = std::chrono::minutes(10);     // what the rate is taken of
inline constexpr duration forecast_span_min = std::chrono::minutes(1);  // before it says anything
inline constexpr duration forecast_max = std::chrono::hours(24 * 365);  // beyond: not filling
// A disk that will be full within this time gets a warning.
inline constexpr duration full_soon = std::chrono::hours(24);

class fill_forecast {
 public:
  // Any number of times; the least of ten seconds is kept.
  void note(boot_time now, std::uint64_t kept_bytes);

  // Bytes a second by which it grows; 0 or less where it does not, nothing where too little is
  // known.
  std::optional<double> rate() const;

 private:
  struct sample {
    boot_time when;
    std::uint64_t kept_bytes;
  };
  std::optional<sample> open_;  // of the present ten seconds
  std::deque<sample> samples_;  // oldest first; at most forecast_span / forecast_sample_every + 1
};

// How long `room` bytes last at `rate` bytes a second; nothing where they last for ever.
std::optional<duration> lasts_for(std::uint64_t room, double rate);

}  // namespace oklog::node
