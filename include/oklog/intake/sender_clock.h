// Infers the time zone of a sender whose timestamps do not include one.
//
// If a message arrives without delay, its timestamp differs from the arrival time by the zone's
// offset and the error of the sender's clock. The zone is remembered because delayed messages do
// not reveal it. If timestamps would be in the future, as when daylight saving time begins, the
// zone changes immediately. Timestamps in the past may just be delayed, so they change the zone
// only after a few minutes.
#pragma once

#include <cstdint>
#include <optional>

namespace oklog::intake {

// Returns the time zone, in seconds east of UTC, of a fresh timestamp that is `ahead` seconds ahead
// of now. Returns nullopt if no real time zone matches to within a minute.
std::optional<std::int64_t> zone_shown(std::int64_t ahead);

class sender_clock {
 public:
  struct reading {
    std::optional<std::int64_t> utc;  // Unset if the time would be in the future.
    bool doubtful = false;            // True if no time zone explains the timestamp.
  };

  // Converts a local time, given in Unix seconds as if it were UTC, that arrived at `now`. While
  // the sender's zone is unknown, it is taken to be UTC or `node_zone`, whichever fits better.
  reading to_utc(std::int64_t written, std::int64_t now, std::int64_t node_zone = 0);

 private:
  // A different zone that recent timestamps suggest.
  struct candidate {
    std::int64_t ahead = 0;  // How far the first of these timestamps was ahead of its arrival.
    std::int64_t since = 0;
  };

  void learn(std::int64_t ahead, std::int64_t now);

  std::optional<std::int64_t> zone_;  // In seconds east of UTC.
  bool exact_ = false;                // True if a timestamp has matched `zone_` to within a minute.
  std::optional<candidate> candidate_;
};

}  // namespace oklog::intake
