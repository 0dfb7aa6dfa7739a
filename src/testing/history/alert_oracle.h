// Computes from the lines that were sent when an alert rule must and may fire, and compares that
// with the notifications that its receivers got (rules A1 to A4). This code does no I/O.
//
// A line that was not acknowledged may or may not have been stored, and a late line may or may not
// have been counted. Each check therefore uses the assumption that favours the cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/alert_window.h"
#include "oklog/base/time.h"

namespace oklog::history {

using standing::time_range_ms;

enum class rule_kind { more_than, fewer_than, average_above, sum_below, new_patterns };

inline constexpr std::chrono::days pattern_look_back{7};

// All times in milliseconds are timestamps, and all durations count from the history's start.
struct alert_line {
  std::int64_t ms = 0;
  std::string group;  // The value of "by", the list's entry, or the text of a new pattern.
  std::int64_t value = 0;
  bool is_stored = false;   // True if it was acknowledged and has not been lost with a disk.
  bool is_on_time = false;  // True if it was also acknowledged within the rule's delay.
};

struct notification {
  std::string receiver;
  std::string id;
  std::string group;
  std::string problem;  // Not empty if it is about the rule itself.
  std::string quoted;   // All lines or patterns that it quotes.
  bool fires = false;
  bool is_reminder = false;
  bool is_partial = false;  // True if it names nodes whose lines may be missing.
  std::int64_t count = 0;   // The number of lines in the window.
  std::int64_t since_ms = 0;
  std::int64_t until_ms = 0;
  std::int64_t received_ms = 0;  // This is the time on the sender's clock.
  duration received{};
  bool was_answered = false;  // False if the sender may not know that it was delivered.
  bool is_unsaved = false;    // True if the sender warned that its disk failed to save it.
  std::size_t sender = 0;
  std::string sender_id;
};

struct rule_history {
  std::string name;
  rule_kind kind = rule_kind::more_than;
  std::int64_t limit = 0;  // A share is an average of the values 0 and 100.
  std::int64_t over_ms = 0;
  std::int64_t delay_ms = 0;
  std::int64_t for_ms = 0;
  duration repeat{};
  std::vector<std::string> groups = {""};
  std::optional<time_range_ms> hours = {};

  std::vector<alert_line> lines = {};
  std::vector<notification> notifications = {};
  standing::time_range_set reported = {};  // The cluster reported late or missed lines here.
  // The rule did not exist, or may have been muted, paused, replaced or outside its hours.
  standing::time_range_set excused = {};
  std::optional<std::pair<duration, duration>> muted = {};  // It was certainly muted then.
};

class alert_oracle {
 public:
  // No two clocks differ by more than `skew_ms`. `rule` must outlive this object.
  alert_oracle(const rule_history& rule, std::int64_t skew_ms) : rule_(rule), skew_ms_(skew_ms) {}

  // Each function describes the first violation, or returns an empty string.
  std::string missed_incident() const;
  std::string false_alert() const;
  // Notifications may be repeated until `faults_end`. From `clocks_set` on, the clocks are set
  // forward, so reminders may come early.
  std::string repeated_notification(duration faults_end, duration clocks_set) const;
  // Returns the firing notifications for which the receiver has had no resolution since.
  std::vector<notification> open_alerts() const;

 private:
  enum class certainty { possible, certain };
  bool holds(const std::string& group, std::int64_t at, certainty wanted) const;
  // Returns the periods within `range` in which the condition holds.
  std::vector<time_range_ms> periods(const std::string& group, time_range_ms range,
                                     certainty wanted) const;
  bool is_accounted_for(const std::string& group, time_range_ms period) const;
  std::string missed_count(const alert_line& line) const;
  std::string missed_pattern(const alert_line& line) const;
  bool lacks_lines(const notification& sent) const;
  bool may_be_new_again(const notification& sent) const;
  bool is_justified(const notification& sent) const;

  const rule_history& rule_;
  std::int64_t skew_ms_;
};

std::string describe(const notification& sent);

}  // namespace oklog::history
