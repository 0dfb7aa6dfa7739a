// Tracks up to when an alert rule has read all lines. After an interruption, such as a restart or
// an unreachable node, it reports the period in which the rule may have missed an incident (rule
// A1). Use it only on the event loop thread.
//
// Lines are stored by timestamp and not by arrival time, so a query cannot show which of them the
// rule has seen. The saved progress therefore lists the newest matches. For a rule with few matches
// this makes the check exact, and a busy rule has missed some lines in any long interruption.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "features/standing/alert_state.h"
#include "features/standing/standing_api.h"
#include "features/standing/working_hours.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct feed_setup;

class rule_progress {
 public:
  // `rule` must outlive this object.
  rule_progress(env::environment env, std::string name, const standing::alert_rule& rule);

  // Merges state that this or another node saved.
  void load(const standing::alert_state& saved);
  // Call this once the saved state is loaded. Nothing is reported from before `restored_ms`, when a
  // restored cluster was resumed, nor for a pause or for the time that the clock skipped in a step.
  void start(std::int64_t restored_ms, standing::time_range_ms last_pause, duration clock_step);

  // Notes a match that the rule has evaluated, or has reported as late.
  void note_match(const ulid& id);
  // Notes a stored match that is too old to evaluate. The rule may have seen it earlier.
  void note_old_match(const ulid& id);
  // Notes that matches up to this timestamp were reported as late without their IDs.
  void note_tally(std::uint64_t newest_ms);
  // Notes that the matches so far have been evaluated, and the periods that were over by then.
  void note_evaluated(const standing::time_range_set& unfired);
  // Notes that the rule has read all lines so far. The next call is due within `interval`.
  void note_complete(duration interval);
  void note_interrupted() { is_interrupted_ = true; }

  // Checks what the rule has missed in each interruption, until the task is cancelled.
  // `learns_to` returns the time before which the rule only learns from stored lines, or 0.
  env::awaitable<void> run(const feed_setup& with, const standing::working_hours& hours,
                           std::function<std::int64_t()> learns_to);

  // Adds the progress to `changes` if it is due to be saved, or if `changes` is being saved anyway.
  void add_changes(standing::alert_state& changes, bool is_last);
  void add_everything(standing::alert_state& state) const;
  void describe(api::standing_status& status) const;

 private:
  using range = standing::time_range_ms;
  struct unseen_count {
    std::uint64_t lines = 0;
    bool is_partial = false;
    std::int64_t expired_before_ms = 0;  // Earlier lines could not be counted.
  };

  std::int64_t now() const { return unix_ms(env_.clock.now()); }
  std::int64_t listed_after() const;
  env::awaitable<result<unseen_count>> count_unseen(const feed_setup& with, range lines);
  env::awaitable<result<>> check(const feed_setup& with, range interruption,
                                 std::int64_t learns_to);
  void report(range period, std::uint64_t lines);

  env::environment env_;
  const std::string name_;
  const standing::alert_rule& rule_;
  const bool lists_matches_;
  const standing::working_hours* hours_ = nullptr;
  standing::saved_progress progress_;
  // A match may be saved as seen only together with the alert that it fires.
  standing::saved_progress evaluated_progress_;
  standing::missed_period missed_;
  std::int64_t resumed_ms_ = 0;
  bool is_started_ = false;
  bool is_interrupted_ = true;
  boot_time next_note_due_{};
  std::optional<range> unchecked_;     // The interruptions that have ended but are not checked yet.
  std::optional<range> interruption_;  // The last interruption, for the rule's status.
  std::optional<range> missed_before_pause_;
  standing::time_range_set unfired_;
  std::int64_t unfired_reported_to_ms_ = 0;
  bool has_new_matches_ = false;
  bool has_new_report_ = false;
  std::optional<boot_time> saved_at_;
};

}  // namespace oklog::node
