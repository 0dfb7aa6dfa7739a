// Chooses the alert rules of a history, the change that an admin makes to each, and the lines that
// each rule gets. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "testing/history/alert_oracle.h"

namespace oklog::history {

enum class rule_change { none, mute, pause, replace, remove, remove_receiver };

inline constexpr std::string_view alert_list_text = "oklog list 1 words\napple\npear\n";

struct simulated_rule {
  rule_history history;
  json document;
  std::string status;  // The last status that a node reported for the rule.
  rule_change change = rule_change::none;
  std::int64_t ended_ms = 0;  // When the rule was removed or replaced or lost a receiver, or 0.
  bool may_leave_alerts_open = false;

  struct line_content {
    std::string text;  // This follows the line's number.
    std::string group;
    std::int64_t value = 0;
  };
  // Returns the lines of the next half second. Busy and quiet phases alternate at random.
  std::vector<line_content> next_lines(prng& random);
  // Returns lines that make the rule's condition false.
  std::vector<line_content> healthy_lines() const;

 private:
  line_content line_of(const std::string& group, std::int64_t value) const;

  bool is_incident_ = false;
  std::uint64_t steps_left_ = 0;
  std::size_t new_patterns_ = 0;
};

// `list_name` is the hash of `alert_list_text`. The rules' hours begin or end soon after `now`.
std::vector<simulated_rule> draw_rules(prng& random, const std::string& list_name, wall_time now);

}  // namespace oklog::history
