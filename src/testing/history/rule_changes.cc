#include "testing/history/rule_changes.h"

#include <algorithm>
#include <set>

namespace oklog::history {
namespace {

// A node uses this name when it rewrites a rule for an upgrade, or recreates it from `keep.json`.
constexpr std::string_view node_as_author = "oklog";

std::string describe_edition(const document::edition& e) {
  return "version " + format(e.at) + (e.deleted ? ", a removal" : ", " + e.text);
}

}  // namespace

std::string describe(const saved_change& change) {
  const std::string action =
      change.serial == removed_rule ? "the removal" : "change " + std::to_string(change.serial);
  std::string text = action + " of the " + change.title.kind + " rule";
  if (!change.version) return text;
  return text + " (version " + format(*change.version) + ", acknowledged at " +
         format_duration(change.acknowledged_at) + ")";
}

// Returns a change that can have produced the edition, or null if there is none.
const saved_change* rule_changes::origin_of(const document::title& title,
                                            const document::edition& e) const {
  const auto found = std::ranges::find_if(all_, [&](const saved_change& change) {
    if (change.title != title || change.was_rejected) return false;
    if (change.version && *change.version != e.at && e.author != node_as_author) return false;
    if (e.deleted && change.replaced != e.before) return false;
    return is_rule(title, e, change.serial);
  });
  return found == all_.end() ? nullptr : &*found;
}

std::string rule_changes::check_change(const document::document_set& documents,
                                       const saved_change& change) const {
  const std::vector<document::edition> history = documents.history(change.title);
  if (history.empty()) return describe(change) + " is lost, and so is the whole rule";
  // A rewritten rule is only as new as the version from which it was made.
  const auto is_by_admin = [](const document::edition& e) { return e.author != node_as_author; };
  document::version current = history.front().at;
  for (const document::edition& e : history) {
    if (e.at == current && !is_by_admin(e) && e.before.number > 0) current = e.before;
  }
  if (current < *change.version) {
    return describe(change) + " is undone, because the rule is " + describe_edition(history[0]);
  }
  // A change that lost to a concurrent one must at least be listed as overruled.
  const bool is_listed = std::ranges::count(history, *change.version, &document::edition::at) > 0;
  if (is_listed || history.size() >= document::versions_kept) return "";
  return describe(change) + " is missing from the rule's history";
}

std::string rule_changes::check(const document::document_set& documents,
                                const selector& is_required) const {
  std::set<document::title> titles;
  for (const saved_change& change : all_) {
    titles.insert(change.title);
    if (!change.version || !is_required(change)) continue;
    std::string violation = check_change(documents, change);
    if (!violation.empty()) return violation;
  }
  for (const document::title& title : titles) {
    for (const document::edition& e : documents.history(title)) {
      // Another admin removes all drop rules when the faults have ended (dropping_admin.h).
      if (is_drop_rule(title) && is_rule(title, e, removed_rule)) continue;
      if (origin_of(title, e) != nullptr) continue;
      return "nobody saved the " + title.kind + " rule's " + describe_edition(e);
    }
  }
  return "";
}

}  // namespace oklog::history
