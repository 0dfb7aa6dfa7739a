// Tracks the stores' retention periods, and derives timestamps for lines that are too old.
// All times are Unix milliseconds on the ingesters' clock. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/forward/restamp.h"
#include "oklog/input/input.h"
#include "oklog/session/greeting.h"

namespace oklog::node {

class kept_dates {
 public:
  void learn(const session::welcome& said);
  // The oldest timestamp that ingesters accept in any topic, or 0 if no limit is known.
  void set_since(std::uint64_t ms) { since_ms_ = ms; }
  std::uint64_t since() const { return since_ms_; }
  bool known() const { return kept_ || since_ms_ != 0; }

  // Returns the limits for lines being read. An empty `topic` means the longest retention.
  input::date_limits for_reading(std::string_view topic, std::uint64_t now) const;
  // Returns the rule for changing the timestamps of spooled lines. If `again` is true, an ingester
  // may already have them, so only lines that have expired there change (rule K5).
  old_dating for_sending(std::string_view topic, std::uint64_t now, bool again) const;

 private:
  std::uint64_t time_of(std::string_view topic) const;
  std::uint64_t since_for(std::uint64_t time, std::uint64_t now) const;

  std::uint64_t since_ms_ = 0;
  std::uint64_t estimated_ms_ = 0;  // Retention estimated from `since`, if none is reported.
  std::optional<session::kept_times> kept_;
};

}  // namespace oklog::node
