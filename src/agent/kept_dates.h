// What an agent knows of how long the stores keep lines, and the dates that follow from it for the
// old lines of followed files. All times are unix ms by the ingesters' clock. Pure.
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
  // The oldest date that ingesters accept in any topic; 0: no limit is known.
  void set_since(std::uint64_t ms) { since_ms_ = ms; }
  std::uint64_t since() const { return since_ms_; }
  bool known() const { return kept_ || since_ms_ != 0; }

  // For lines that are being read. An empty `topic` stands for the one that is kept longest.
  input::date_limits for_reading(std::string_view topic, std::uint64_t now) const;
  // For lines that have waited in the spool. `again`: an ingester may have them already, so only
  // those of which no copy is left get another date (rule K5).
  old_dating for_sending(std::string_view topic, std::uint64_t now, bool again) const;

 private:
  std::uint64_t time_of(std::string_view topic) const;
  std::uint64_t since_for(std::uint64_t time, std::uint64_t now) const;

  std::uint64_t since_ms_ = 0;
  std::uint64_t estimated_ms_ = 0;  // the time that `since` suggests: older nodes report no other
  std::optional<session::kept_times> kept_;
};

}  // namespace oklog::node
