// Tracks whether an alert rule is receiving new lines. After a minute without a working stream, the
// rule is reported as "unjudged", because it may miss alerts. Use it only on the event loop thread.
#pragma once

#include <optional>
#include <string>

#include "features/standing/standing_api.h"
#include "node/rule_source.h"
#include "oklog/env/clock.h"

namespace oklog::node {

// A stream is considered broken after this much silence, because it sends a heartbeat every 5 s.
inline constexpr duration stream_silence_max = std::chrono::seconds(12);
inline constexpr duration blind_max = std::chrono::minutes(1);

class rule_sight {
 public:
  // `clock` must outlive this object.
  explicit rule_sight(const env::clock& clock) : clock_(clock), seen_at_(clock.boot()) {}

  void note(const rule_chunk& piece) {
    if (!piece.past_given) return;
    if (piece.unfollowed.empty()) return note_nothing_missed();
    note_failure("cannot follow new lines from ingester " + piece.unfollowed);
  }
  void note_nothing_missed() {
    seen_at_ = clock_.boot();
    why_.clear();
  }
  void note_failure(std::string why) { why_ = std::move(why); }
  // A rule is not expected to fire while it is learning from stored lines.
  void set_learning(bool yes) {
    learning_ = yes;
    if (yes) why_.clear();
  }

  std::optional<api::alert_status> unjudged() const {
    const duration blind = clock_.boot() - seen_at_;
    if (learning_ || blind < blind_max) return std::nullopt;
    api::alert_status s;
    s.state = "unjudged";
    s.since = clock_.now() - blind;
    s.error = why_.empty() ? "the rule has not caught up with the stored lines yet" : why_;
    return s;
  }

 private:
  const env::clock& clock_;
  boot_time seen_at_;
  std::string why_;
  bool learning_ = false;
};

}  // namespace oklog::node
