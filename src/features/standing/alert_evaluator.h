// Decides when an alert fires and when it resolves. The caller supplies the current time and the
// matching lines, in any order. The evaluator keeps a bounded number of matches and does no I/O.
//
// The condition holds at time T if more than N (or fewer than N) matches have timestamps in (T -
// over, T]. A "more than" rule fires on the line that makes its condition true. A "fewer than"
// (silence) rule fires once `delay` has passed since T and the cluster has confirmed that no lines
// were missed. Lines that arrive more than `delay` after their window are ignored. An alert
// resolves once its condition has been false for a whole window.
//
// Outside a rule's working hours, matches are still counted, but no alert fires.
//
// Erasing a line must not make a silence rule fire (rule E16). Because an erased line cannot be
// read again after a restart, the saved state includes the IDs of recent matches.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "features/standing/alert_source.h"
#include "features/standing/alert_window.h"
#include "features/standing/sample_text.h"

namespace oklog::standing {

inline constexpr std::size_t alerts_firing_max = 1000;  // Per rule. See `key_excess`.
inline constexpr std::size_t alert_values_max = 100'000;
inline constexpr std::size_t alert_lines_max = 3;  // Sample lines kept for each value.
inline constexpr duration unjudged_after = std::chrono::minutes(2);
inline constexpr duration values_last = std::chrono::hours(24);

struct alert_match {
  ulid id;
  std::string_view value;  // The value of the "by" field, or empty if the rule has no "by".
  std::string_view text;
  bool stored = false;  // True if the match was read from storage, not from the live stream.
  const sample_fields* fields = nullptr;  // The fields that the template uses, if any.
};

class alert_evaluator final : public alert_source {
 public:
  alert_evaluator(alert_rule rule, std::int64_t now);

  // A rule with working hours needs this call before it is evaluated.
  void set_hours(working_hours hours);
  const working_hours& hours() const { return hours_; }
  void load_state(const alert_state& before) override;
  // Adapts the loaded state after the system clock has jumped by `step`. Firing alerts continue for
  // at least one window, and the time that the clock skipped does not count as silence.
  void follow_clock_step(duration step);
  // Ensures that new alerts get different start times from the alerts of the replaced rule.
  // Notification IDs depend on the start time, so receivers would otherwise see duplicates.
  void avoid_ids_of(const alert_state& replaced);
  // Skips the lines from before a restored cluster was resumed at the time `end`. Silence rules and
  // "calc" rules wait for the first window that lies entirely after `end`.
  void skip_gap(std::int64_t end);
  // Returns the time from which to read stored matches to catch up after a restart or failover.
  std::int64_t wants_from(std::int64_t now) const;
  // Records that a value was seen during `when`. Only silence rules with "by" use this.
  void note_value(std::string_view value, time_range_ms when);

  // If the match is too late to count, returns the timestamp that was too old. This is an earlier
  // match's timestamp if the two would have fired the alert together.
  std::optional<std::int64_t> add(const alert_match& m, std::int64_t now);
  // Advances the clock. All matches up to `complete_to` must have been added. If that time is more
  // than `delay` ago, `missing` names the nodes that lag. REQUIRES: the stored matches were added.
  void pass_time(std::int64_t now, std::int64_t complete_to,
                 const std::vector<std::string>& missing);

  // Records the result for the window ending at `at`. Replaces add() and pass_time() for "calc".
  void take_verdict(const calc_verdict& verdict, std::int64_t at, std::int64_t now);

  // Expires mutes and schedules reminders. pass_time() calls this, so it first runs only after the
  // evaluator has caught up. An alert that resolves while it is muted is never sent.
  // Outside the working hours, this also resolves all firing alerts.
  void review_notices(std::int64_t now);

  // Returns the "by" values with too few matches at silent_at(). They fire only after confirm().
  const std::set<std::string>& suspected_silent() const { return suspected_silent_; }
  std::int64_t silent_at() const { return evaluated_to_; }
  // Checks the suspected values against `counts`, the cluster's counts for the window that ends at
  // silent_at(). Returns false if a value is not silent, which means that the stream lost matches.
  // `unreachable` describes the ingesters that may be receiving lines which the counts lack.
  bool confirm(const std::map<std::string, std::uint64_t>& counts, std::int64_t now,
               const std::vector<std::string>& unreachable = {});

  // Returns the periods in which an alert should have fired, but which were over when the evaluator
  // learned of them.
  time_range_set take_unfired() { return std::exchange(unfired_, {}); }

  void hide(const erased_ptr& list) override;

  std::vector<pending_notice> pending_notices() const override;
  void mark_notified(const pending_notice& news) override;
  // Updates the count and the sample lines of a firing "more than" alert, before it is sent.
  void count_again(const alert_key& about, std::int64_t now) override;
  const alert_record* find_record(const alert_key& about) const override;
  std::vector<alert_key> firing() const override;
  // Returns the alerts that are firing or were resolved in the last few minutes.
  std::vector<alert_key> lately() const;
  // Returns true if the alert keeps firing because its last window had fewer than "min_lines".
  bool has_too_few_lines(const alert_key& key) const { return alerts_.at(key).too_few_lines; }

  alert_state take_changes() override;
  alert_state everything() const override;

  const alert_rule& rule() const override { return rule_; }
  std::uint64_t count(std::string_view value, std::int64_t now) const;

 private:
  struct watched {
    alert_window window;
    std::int64_t evaluated_to = 0;  // Silence has been evaluated up to this time.
    alert_samples samples;
  };
  struct live_alert {
    alert_record is;
    std::int64_t noted_end = 0;  // When the condition last held, as of the last save.
    bool too_few_lines = false;
    // An earlier job may have sent a resolution at this time, which this job does not know about.
    std::int64_t covered_to = INT64_MAX;
  };
  // The times against which an alert is evaluated.
  struct measure {
    std::int64_t at = 0;    // The time that is being evaluated.
    std::int64_t upto = 0;  // The condition's value is known up to this time.
    std::int64_t lasting = 0;
    std::int64_t quiet = 0;  // How long the condition must be false to resolve the alert.
  };

  std::int64_t latest_time(std::int64_t now) const;
  void forget_future();
  watched* find_value(std::string_view value);
  void note_seen(const std::string& value, time_range_ms when);
  bool waits_for(const std::string& value) const;
  void keep_line(watched& w, const alert_match& m);
  bool is_erased(const ulid& id) const { return erased_ && erased_->meets(id, id); }
  void note_recent(const std::string& value, const ulid& id);
  void note_hourly(const std::string& value, const ulid& id);
  void keep_counting_erased();
  std::uint64_t count_erased(const std::string& value) const;
  void make_room();
  void forget_old(std::int64_t now);
  void find_silence(std::int64_t now);
  void review(const alert_key& about, live_alert& a, const measure& by, std::int64_t now);
  bool has_line_from(const std::string& value, std::int64_t time) const;
  void note_unfired(const live_alert& a, const measure& by, const hours_stretch& period);
  void review_all(std::int64_t now);
  void resume_unjudged();
  void review_unjudged(std::int64_t now, const std::vector<std::string>& missing);
  void review_excess(std::int64_t now);
  void fire(const alert_key& about, live_alert& a, std::int64_t now);
  void resolve(const alert_key& about, live_alert& a, std::int64_t now, std::string_view reason);
  void review_group_sizes(const calc_verdict& verdict, std::int64_t now);
  void note_pending(const alert_key& about, live_alert& a);
  bool is_muted(const alert_key& about, const alert_record& r) const;
  bool is_reminder_due(const alert_record& r, const std::string& target) const;
  bool is_over(const live_alert& a, std::int64_t now) const;
  measure usual(std::int64_t now) const;

  alert_rule rule_;
  working_hours hours_;
  duration value_lifetime_ = values_last;  // How long a silent "by" value is still expected.
  window_options terms_;
  std::int64_t delay_;
  std::vector<std::string> targets_;  // The receivers' keys in alert_record::told.
  std::int64_t begun_;                // Silence before this time is ignored.
  std::int64_t evaluated_to_;         // Silence has been evaluated up to this time.
  std::int64_t complete_to_;          // After this time, some node could not be queried.
  std::int64_t last_pass_;
  std::int64_t notices_at_ = 0;  // The time of the last call to review_notices().
  std::int64_t sent_at_ = 0;     // When the latest notification was prepared for sending.
  std::int64_t next_sweep_ = 0;
  std::int64_t gap_end_ = INT64_MIN;
  std::int64_t set_back_from_ = 0;  // The time that the clock showed before it was set back.
  std::unordered_map<std::string, watched> values_;
  std::map<alert_key, live_alert, std::less<>> alerts_;
  std::map<std::string, time_range_ms, std::less<>> seen_;
  line_quoter quoter_;
  erased_ptr erased_;  // May be null.
  std::map<std::string, std::vector<ulid>, std::less<>> recent_;
  std::set<std::string> changed_recent_;
  std::set<std::string> suspected_silent_;
  time_range_set unfired_;
  bool has_passed_time_ = false;
  bool has_clock_stepped_ = false;
  std::set<alert_key> changed_;
  std::set<std::pair<alert_key, std::int64_t>> used_starts_;
  std::set<std::string> newly_seen_;
  std::size_t ids_ = 0;
  std::size_t line_bytes_ = 0;
  std::size_t values_firing_ = 0;
  bool excess_ = false;  // True if a limit on alerts or values was hit since the last pass.
};

}  // namespace oklog::standing
