// Derives the retention rules in effect on one store from the saved rules. A longer period applies
// immediately. A replaced or removed rule continues to protect its lines during a delay, so that a
// typo can be corrected (rule B10). This code does no I/O.
//
// The delay is measured in the store's uptime since it learned of the change. It does not depend on
// the wall clock, and losing the ledger only restarts the delay.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/keep/keep_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

class rule_ledger {
 public:
  // `others` applies to topics without a rule. `delay` has separate delays for disk and bucket.
  rule_ledger(keep_time others, keep_time delay) : others_(others), delay_(delay) {}

  // Reads new versions of the rules, and returns true if there were any. A topic keeps its rule if
  // its document is unreadable or has disappeared.
  bool learn(const document::document_set& all);
  // Advances all delays by the given amount of uptime.
  void advance(duration by);
  // Advances the delays to match another store that has known the same rule versions for longer.
  void catch_up(const std::vector<api::rule_state>& theirs);

  keep_rules in_force() const;
  // Returns the rules that will be in effect once all delays have ended.
  keep_rules coming() const;
  // Returns all rules sorted by document name, including those that were removed.
  std::vector<api::rule_state> states() const;
  // Returns the names of the documents that the last call to learn() could not parse.
  const std::vector<std::string>& unreadable() const { return unreadable_; }
  bool empty() const { return entries_.empty(); }
  // Returns true if advance() would still have any effect.
  bool counting() const;
  bool has_pending() const;

  std::string to_json() const;
  // Fails with errc::corruption, in which case the ledger is unchanged.
  result<> load(std::string_view text);

 private:
  struct former_rule {
    std::optional<keep_time> rule;  // Unset means the default retention.
    duration replaced_for{};
  };
  struct entry {
    std::string topic;
    document::version at;
    std::optional<keep_time> rule;
    duration known_for{};
    std::vector<former_rule> former;  // Oldest first.
  };

  bool learn_one(const document::document_set& all, const document::title& of);
  void add_former(entry& e, const std::optional<keep_time>& rule) const;
  void forget_expired(entry& e) const;
  keep_time time_of(const entry& e, duration from_now = {}) const;
  std::vector<api::pending_time> pending_of(const entry& e) const;

  keep_time others_;
  keep_time delay_;
  std::map<std::string, entry> entries_;  // Keyed by document name.
  std::vector<std::string> unreadable_;
};

}  // namespace oklog::node
