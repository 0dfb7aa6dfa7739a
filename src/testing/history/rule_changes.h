// Records the admin's changes to the cluster's rules, and checks documents against them (K80).
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "testing/history/rule_kinds.h"

namespace oklog::history {

struct saved_change {
  document::title title;
  std::uint64_t serial = removed_rule;
  document::version replaced;  // This is zero for a new rule or a drop rule.
  bool was_rejected = false;   // A change that merely failed or timed out may still take effect.
  // The following members are set when a node acknowledges the change.
  std::optional<document::version> version = {};
  duration acknowledged_at = {};
  // The nodes that had the change on disk at that time, with the generations of their replicas.
  std::map<std::size_t, unsigned> holders = {};
};

std::string describe(const saved_change& change);

class rule_changes {
 public:
  using selector = std::function<bool(const saved_change&)>;

  // The returned reference stays valid.
  saved_change& add(saved_change change) { return all_.emplace_back(std::move(change)); }

  // Checks that somebody saved each of the admin's rules in `documents`, and that none of them is
  // older than an acknowledged change that `is_required` selects. Returns the first violation, or
  // an empty string.
  std::string check(const document::document_set& documents, const selector& is_required) const;

 private:
  const saved_change* origin_of(const document::title& title, const document::edition& e) const;
  std::string check_change(const document::document_set& documents,
                           const saved_change& change) const;

  std::deque<saved_change> all_;
};

}  // namespace oklog::history
