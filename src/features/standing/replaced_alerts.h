// Handles an alert rule that is replaced by a rule with a different meaning. The new rule starts
// without state, because the old state may contain lines and values from other topics (rule K40).
// The old rule's receivers are notified that its alerts are resolved, and so are the receivers of a
// removed rule and those that were removed from a rule (rule A2). This code does no I/O.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "features/standing/alert_source.h"
#include "oklog/document/document.h"

namespace oklog::standing {

// Returns true if two alert documents watch the same lines and group them in the same way. The
// order of flags, thresholds, windows, receivers and the entries of a list do not matter.
bool watches_the_same(std::string_view before, std::string_view after);
// Returns true if two stored queries are equivalent, apart from their version of the label rules.
bool selects_the_same(std::string_view first_question, std::string_view second_question);

// Returns true if the receiver keeps an incident open until it gets a "resolve" event. This applies
// to PagerDuty, and to a webhook whose template uses {{action}}.
bool keeps_incidents(const alert_rule& rule, std::string_view address);

struct replaced_rule {
  alert_rule rule;
  ulid born;  // Identifies the rule's saved state.
  std::int64_t replaced_ms = 0;
  // If true, `rule` lists only the receivers whose incidents must be resolved. The alerts
  // themselves are not marked as resolved, because the current rule may still use their state.
  bool incidents_only = false;
  bool is_removed = false;  // True if the whole rule was removed, and not only these receivers.
};

// Returns the rules in a document's history (newest first) that were replaced at or after
// `since_ms` and whose alerts or incidents the newest version will not resolve itself. If the
// newest version is paused or a deletion, all returned rules are `incidents_only`.
std::vector<replaced_rule> replaced_rules_in(const std::vector<document::edition>& history,
                                             std::int64_t since_ms);

// Produces the outstanding notifications of a replaced rule. All are "resolved" and quote no lines.
class replaced_alerts final : public alert_source {
 public:
  explicit replaced_alerts(replaced_rule old);

  const alert_rule& rule() const override { return old_.rule; }
  bool is_replaced() const override { return !old_.incidents_only; }
  std::string end_reason() const override;
  std::int64_t replaced_ms() const { return old_.replaced_ms; }
  void load_state(const alert_state& before) override;
  alert_state take_changes() override;
  alert_state everything() const override { return state_; }
  void hide(const erased_ptr& /*list*/) override {}
  std::vector<pending_notice> pending_notices() const override;
  void mark_notified(const pending_notice& news) override;
  void count_again(const alert_key& /*about*/, std::int64_t /*now*/) override {}
  const alert_record* find_record(const alert_key& about) const override;
  std::vector<alert_key> firing() const override { return {}; }

 private:
  replaced_rule old_;
  std::vector<std::string> targets_;  // The receivers' keys in alert_record::told.
  alert_state state_;
  std::set<alert_key> changed_;
};

}  // namespace oklog::standing
