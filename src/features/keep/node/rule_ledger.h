// Turns the rules that are written into the rules in force on one store. A longer time applies at
// once. A rule that was replaced or removed goes on protecting its lines for a delay, so that a
// typing error can be corrected (rule B10).
//
// The delay is counted in the time that the store has been running since it learned of the change.
// No wall clock is involved, and a lost ledger only makes the delay begin again. Pure.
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
  // `others`: for topics without a rule. `delay`: for each of the two times.
  rule_ledger(keep_time others, keep_time delay) : others_(others), delay_(delay) {}

  // Takes in the versions that are new. A topic whose document is unreadable or has vanished keeps
  // its rule. Returns whether anything was new.
  bool learn(const document::shelf& all);
  // The store has been running for this much longer.
  void advance(duration by);
  // Another store has known these versions for so long, so their delays are at least that old.
  void catch_up(const std::vector<api::rule_state>& theirs);

  keep_rules in_force() const;
  // What will be in force once every delay is over.
  keep_rules coming() const;
  // By document name, including topics whose rule was removed.
  std::vector<api::rule_state> states() const;
  // Names of documents that this version cannot read, as of the last learn().
  const std::vector<std::string>& unreadable() const { return unreadable_; }
  bool empty() const { return entries_.empty(); }
  // Whether advance() still changes anything.
  bool counting() const;
  bool has_pending() const;

  std::string to_json() const;
  // Error: corruption; nothing has changed then.
  result<> load(std::string_view text);

 private:
  struct former_rule {
    std::optional<keep_time> rule;  // none: the default
    duration replaced_for{};
  };
  struct entry {
    std::string topic;
    document::version at;
    std::optional<keep_time> rule;
    duration known_for{};
    std::vector<former_rule> former;  // the oldest first
  };

  bool learn_one(const document::shelf& all, const document::title& of);
  void add_former(entry& e, const std::optional<keep_time>& rule) const;
  void forget_expired(entry& e) const;
  keep_time time_of(const entry& e, duration from_now = {}) const;
  std::vector<api::pending_time> pending_of(const entry& e) const;

  keep_time others_;
  keep_time delay_;
  std::map<std::string, entry> entries_;  // by document name
  std::vector<std::string> unreadable_;
};

}  // namespace oklog::node
