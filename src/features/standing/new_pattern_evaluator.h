// Decides which line patterns (query/shape.h) are new, for a rule with "new". It does no I/O.
//
// A pattern is new if no matching line had it during the rule's look-back period, and it is not
// similar to a group of known patterns. Stored lines from before the rule first ran, and lines from
// the first day of data, are learned but never reported. New patterns are grouped into at most one
// message a minute. Each message is a separate alert that fires for an hour and ends without a
// notification.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "features/standing/alert_source.h"
#include "oklog/query/known_patterns.h"

namespace oklog::standing {

inline constexpr duration shapes_learning_time = std::chrono::hours(24);
inline constexpr duration shape_message_interval = std::chrono::minutes(1);
inline constexpr duration shape_message_fires_for = std::chrono::hours(1);
inline constexpr std::size_t shapes_in_message_max = 20;
// Above this limit, the oldest message is dropped even if it has not reached every receiver.
inline constexpr std::size_t shape_messages_max = 100;

class new_pattern_evaluator final : public alert_source {
 public:
  // REQUIRES: rule.of_shapes().
  new_pattern_evaluator(alert_rule rule, std::int64_t now);

  // Patterns that are found outside these hours are saved, and reported when the hours begin.
  void set_hours(working_hours hours) { hours_ = std::move(hours); }
  const working_hours& hours() const { return hours_; }
  // Patterns from before `end`, when a restored cluster was resumed, are learned but not reported.
  void skip_gap(std::int64_t end) { memory_.learns_to = gap_end_ = end; }
  // Records the timestamp of the oldest line in the rule's topics, whether or not it matches.
  void note_first_line(std::int64_t at);
  // Returns the time from which patterns can be reported, or nullopt if there are no lines yet.
  std::optional<std::int64_t> begins() const;
  // Returns the time before which the patterns of stored lines are learned but not reported.
  std::int64_t learns_to() const { return memory_.learns_to; }
  // Returns the time from which to read stored matches to catch up after a restart or failover.
  std::int64_t start_reading(std::int64_t now);
  // Adds a match with timestamp `at` and ID `line`. Matches arrive roughly in order and may repeat.
  // `may_be_old` means that similar lines may have existed without matching before an upgrade.
  // `is_live` means that the line has just arrived, so it may be reported even if it is late.
  void add(std::string_view shape, std::int64_t at, std::int64_t now, const ulid& line = {},
           std::string_view old_shape = {}, bool may_be_old = false, bool is_live = false);
  // Returns true if add() could report this pattern.
  bool may_report(std::string_view shape, std::int64_t at, bool is_live);
  // Call this before start_reading() if version 5 of `field_rules` changed the rule's matches.
  void note_corrected_fields(std::int64_t now);
  // Returns true if add() needs `may_be_old`, which lasts for one look-back period after that.
  bool is_learning_corrections(std::int64_t at) const { return at < corrections_known_at_; }
  // Returns true for one look-back period after an upgrade, when add() also needs `old_shape`.
  bool needs_old_shapes() const { return !inherited_.seen.empty(); }
  // Records that the matches before `at` have been added, apart from any gaps.
  void note_read(std::int64_t at);
  // Records that there are no gaps before `at`. start_reading() returns no later time (rule K45).
  void note_complete(std::int64_t at);
  std::int64_t read_to() const { return memory_.read_to; }
  // Sets the reasons why stored lines may be missing, in which case a known pattern can look new.
  void set_gaps(std::vector<std::string> gaps) { gaps_ = std::move(gaps); }
  // Creates a message if one is due.
  void pass_time(std::int64_t now);

  std::size_t known() const { return memory_.seen.size(); }
  // Return when patterns were last evicted, and when an undelivered message was last dropped, or 0.
  std::int64_t overflowed_at() const { return overflowed_at_; }
  std::int64_t message_lost_at() const { return message_lost_at_; }

  // --- alert_source
  const alert_rule& rule() const override { return rule_; }
  void load_state(const alert_state& before) override;
  alert_state take_changes() override;
  alert_state everything() const override;
  void hide(const erased_ptr& list) override;
  std::vector<pending_notice> pending_notices() const override;
  void mark_notified(const pending_notice& news) override;
  void count_again(const alert_key& /*about*/, std::int64_t /*now*/) override {}
  const alert_record* find_record(const alert_key& about) const override;
  std::vector<alert_key> firing() const override;  // Sorted from oldest to newest.

 private:
  bool refresh(const std::string& id, std::int64_t at);
  bool refresh_family(std::string_view shape, std::int64_t at);
  seen_pattern& remember(const std::string& id);
  std::int64_t rounded_up(std::int64_t at) const { return (at / step_ + 1) * step_; }
  void inherit(const seen_pattern_set& old);
  bool only_looks_new(std::string_view old_shape, std::int64_t at);
  void sweep();
  std::vector<const seen_pattern*> unreported() const;
  void requeue_omitted(std::int64_t now);
  void report(std::int64_t now);
  void forget_messages(std::int64_t now);
  bool is_due(const alert_record& message, std::size_t target) const;

  alert_rule rule_;
  working_hours hours_;
  std::int64_t window_;
  std::int64_t step_;                 // The granularity of saved times and of sweeps.
  std::string basis_;                 // The key of `memory_` in the saved state.
  std::vector<std::string> targets_;  // The receivers' keys in alert_record::told.
  erased_ptr erased_;                 // May be null.
  seen_pattern_set memory_;
  known_patterns families_;  // The families of the patterns in `memory_`.
  // The patterns that an older version learned with `old_shape_rules`, without their text. Here,
  // `found` is set once the pattern has been learned again from stored lines.
  seen_pattern_set inherited_;
  std::set<std::string> changed_inherited_;
  std::map<alert_key, alert_record, std::less<>> messages_;
  std::set<std::string> changed_shapes_;
  std::set<alert_key> changed_messages_;
  // These messages expired during a mute. They are saved as delivered, so that no node sends them.
  std::map<alert_key, alert_record, std::less<>> skipped_;
  std::vector<std::string> gaps_;
  bool times_changed_ = false;
  bool has_unreported_ = false;
  bool has_merged_ = false;
  bool needs_sweep_ = false;
  std::size_t added_since_sweep_ = 0;
  std::int64_t now_;
  std::int64_t gap_end_ = 0;
  std::int64_t complete_to_ = 0;
  std::int64_t corrections_known_at_ = 0;
  std::int64_t overflowed_at_ = 0;
  std::int64_t message_lost_at_ = 0;
};

}  // namespace oklog::standing
