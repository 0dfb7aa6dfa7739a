// Defines the interface to an alert evaluator, for the job that saves its state and sends its
// notifications. Times are Unix milliseconds on the clock of the evaluating node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/alert_rule.h"
#include "features/standing/alert_state.h"

namespace oklog::standing {

// A notification that a receiver has not accepted yet. An alert's notifications are sent in order.
struct pending_notice {
  alert_key about;
  std::size_t target = 0;  // The receiver's index in alert_rule::notify.
  std::uint64_t turn = 0;
  bool fires = false;
  bool reminder = false;
  // This is set to resolve an alert that the current record of `about` does not describe.
  std::optional<std::int64_t> earlier_since = {};
};

class alert_source {
 public:
  virtual ~alert_source() = default;
  virtual const alert_rule& rule() const = 0;
  // Returns true if the alerts end only because their rule was replaced (replaced_alerts.h).
  virtual bool is_replaced() const { return false; }

  // Explains why the alerts end although their condition may still hold. This is usually empty.
  virtual std::string end_reason() const { return {}; }

  // Merges state that this or another node saved. Call it before anything else, and again whenever
  // state from another node arrives.
  virtual void load_state(const alert_state& before) = 0;
  // Returns the state that has changed since the last call and must be saved.
  virtual alert_state take_changes() = 0;
  virtual alert_state everything() const = 0;

  // Drops the sample lines and patterns that come from erased records, and excludes those records
  // from future samples (rule E10). Each `list` is a superset of the previous one.
  virtual void hide(const erased_ptr& list) = 0;

  virtual std::vector<pending_notice> pending_notices() const = 0;
  virtual void mark_notified(const pending_notice& news) = 0;
  // Updates the record of a firing alert just before its notification is sent.
  virtual void count_again(const alert_key& about, std::int64_t now) = 0;
  // REQUIRES: `about` comes from pending_notices() or firing().
  const alert_record& record(const alert_key& about) const { return *find_record(about); }
  // Returns null if the source has no record of the alert.
  virtual const alert_record* find_record(const alert_key& about) const = 0;
  virtual std::vector<alert_key> firing() const = 0;
};

}  // namespace oklog::standing
