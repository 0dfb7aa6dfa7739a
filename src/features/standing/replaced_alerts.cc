#include "features/standing/replaced_alerts.h"

#include <algorithm>
#include <utility>

#include "oklog/api/saved_question.h"
#include "oklog/record/topic.h"

namespace oklog::standing {
namespace {

// Returns the same set for all ways of writing one query.
result<std::set<parameters::value_type>> normalized_question(std::string_view question) {
  TRY_LET(query q, api::parse_question(question));
  // A team's rule always has audit=no, which makes no difference if it names other topics.
  if (!q.topics.empty() && std::ranges::count(q.topics, audit_topic) == 0) q.without_audit = false;
  const parameters all = to_parameters(q);
  return std::set<parameters::value_type>(all.begin(), all.end());
}

}  // namespace

bool watches_the_same(std::string_view before, std::string_view after) {
  const result<alert_rule> a = parse_alert(before);
  const result<alert_rule> b = parse_alert(after);
  if (!a || !b) return false;
  // Each entry of a list has its own state, which stays valid when other entries change.
  const bool same_grouping = a->by == b->by && a->list.empty() == b->list.empty();
  const bool same_measure =
      a->of_shapes() == b->of_shapes() && a->calc.function == b->calc.function;
  if (!same_grouping || !same_measure) return false;
  const auto first = normalized_question(a->question);
  const auto second = normalized_question(b->question);
  return first && second && *first == *second;
}

std::vector<replaced_rule> replaced_rules_in(const std::vector<document::edition>& history,
                                             std::int64_t since_ms) {
  std::vector<replaced_rule> all;
  std::set<ulid> seen;
  for (std::size_t i = 0; i < history.size() && !history[i].deleted; ++i) {
    if (!seen.insert(history[i].born).second || i == 0) continue;
    const auto replaced_ms = static_cast<std::int64_t>(history[i - 1].written_ms);
    result<alert_rule> rule = parse_alert(history[i].text);
    if (rule && replaced_ms >= since_ms) {
      all.push_back({std::move(*rule), history[i].born, replaced_ms});
    }
  }
  return all;
}

replaced_alerts::replaced_alerts(replaced_rule old) : old_(std::move(old)) {
  targets_.reserve(old_.rule.notify.size());
  for (const std::string& address : old_.rule.notify) targets_.push_back(target_key(address));
}

void replaced_alerts::load_state(const alert_state& before) {
  for (const auto& [about, saved] : before.alerts) {
    alert_record resolved = saved;
    if (resolved.fires()) {
      ++resolved.turn;
      resolved.resolved = std::max(resolved.since, old_.replaced_ms);
    }
    resolved.lines.clear();
    resolved.line_ids.clear();
    state_.alerts[about].merge(resolved);
  }
}

alert_state replaced_alerts::take_changes() {
  alert_state changes;
  for (const alert_key& about : std::exchange(changed_, {})) {
    changes.alerts.emplace(about, record(about));
  }
  return changes;
}

std::vector<pending_notice> replaced_alerts::pending_notices() const {
  std::vector<pending_notice> all;
  for (const auto& [about, r] : state_.alerts) {
    for (std::size_t i = 0; i < targets_.size(); ++i) {
      const auto told = r.told.find(targets_[i]);
      if (told != r.told.end() && told->second < r.turn) all.push_back({about, i, r.turn, false});
    }
  }
  return all;
}

void replaced_alerts::mark_notified(const pending_notice& news) {
  state_.alerts.at(news.about).told[targets_.at(news.target)] = news.turn;
  changed_.insert(news.about);
}

}  // namespace oklog::standing
