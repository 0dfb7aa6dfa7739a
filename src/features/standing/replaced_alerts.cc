#include "features/standing/replaced_alerts.h"

#include <algorithm>
#include <utility>

#include "oklog/api/saved_question.h"
#include "oklog/query/label_rules.h"
#include "oklog/record/topic.h"

namespace oklog::standing {
namespace {

// Returns the same set of parameters for all equivalent ways of writing a query.
result<std::set<parameters::value_type>> normalized_question(std::string_view question) {
  TRY_LET(query q, api::parse_saved_query(question));
  // A team's rule always has audit=no, which has no effect if the rule names only other topics.
  if (!q.topics.empty() && std::ranges::count(q.topics, audit_topic) == 0) q.without_audit = false;
  parameters all = to_parameters(q);
  std::erase_if(all, is_label_rules_mark);
  return std::set<parameters::value_type>(all.begin(), all.end());
}

}  // namespace

bool selects_the_same(std::string_view first_question, std::string_view second_question) {
  const auto first = normalized_question(first_question);
  const auto second = normalized_question(second_question);
  return first && second && *first == *second;
}

bool watches_the_same(std::string_view before, std::string_view after) {
  const result<alert_rule> a = parse_alert(before);
  const result<alert_rule> b = parse_alert(after);
  if (!a || !b) return false;
  // Each entry of a list has its own state, which stays valid when other entries change.
  const bool same_grouping = a->by == b->by && a->list.empty() == b->list.empty();
  const bool same_measure =
      a->of_shapes() == b->of_shapes() && a->calc.function == b->calc.function;
  return same_grouping && same_measure && selects_the_same(a->question, b->question);
}

bool keeps_incidents(const alert_rule& rule, std::string_view address) {
  if (!address.starts_with("http")) return address.starts_with("pagerduty:");
  std::string body = rule.body_template;
  std::erase_if(body, [](char c) { return c == ' ' || c == '\t' || c == '.'; });
  return body.contains("{{action}}");
}

std::vector<replaced_rule> replaced_rules_in(const std::vector<document::edition>& history,
                                             std::int64_t since_ms) {
  std::vector<replaced_rule> all;
  if (history.size() < 2) return all;
  std::set<ulid> seen;
  std::set<std::pair<ulid, std::string>> served;  // Receivers that a newer rule also uses.
  bool has_successor = !document::is_paused(history.front().text);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const document::edition& e = history[i];
    has_successor = has_successor && !e.deleted;
    const bool ends = seen.insert(e.born).second && has_successor;
    const auto replaced_ms =
        i == 0 ? since_ms : static_cast<std::int64_t>(history[i - 1].written_ms);
    if (e.deleted || replaced_ms < since_ms) continue;
    result<alert_rule> rule = parse_alert(e.text);
    if (!rule && i == 0) return all;
    if (!rule) continue;
    std::erase_if(rule->notify, [&](const std::string& address) {
      const bool is_lost = served.emplace(e.born, address).second;
      return !ends && !is_lost;
    });
    if (i > 0 && (ends || !rule->notify.empty())) {
      all.push_back({std::move(*rule), e.born, replaced_ms, !ends, history[i - 1].deleted});
    }
  }
  return all;
}

replaced_alerts::replaced_alerts(replaced_rule old) : old_(std::move(old)) {
  targets_.reserve(old_.rule.notify.size());
  for (const std::string& address : old_.rule.notify) targets_.push_back(target_key(address));
}

std::string replaced_alerts::end_reason() const {
  if (!old_.incidents_only) return "";
  return old_.is_removed ? "the rule was removed" : "the rule no longer notifies this receiver";
}

const alert_record* replaced_alerts::find_record(const alert_key& about) const {
  const auto found = state_.alerts.find(about);
  return found == state_.alerts.end() ? nullptr : &found->second;
}

void replaced_alerts::load_state(const alert_state& before) {
  for (const auto& [about, saved] : before.alerts) {
    alert_record resolved = saved;
    if (resolved.fires()) {
      ++resolved.turn;
      resolved.resolved = std::max(resolved.since, old_.replaced_ms);
    }
    static_cast<alert_samples&>(resolved) = {};
    state_.alerts[about].merge(resolved);
  }
}

alert_state replaced_alerts::take_changes() {
  alert_state changes;
  for (const alert_key& about : std::exchange(changed_, {})) {
    if (!old_.incidents_only) changes.alerts.emplace(about, record(about));
    changes.alerts[about].told = record(about).told;
  }
  return changes;
}

std::vector<pending_notice> replaced_alerts::pending_notices() const {
  std::vector<pending_notice> all;
  for (const auto& [about, r] : state_.alerts) {
    for (std::size_t i = 0; i < targets_.size(); ++i) {
      const auto told = r.told.find(targets_[i]);
      if (told == r.told.end()) continue;
      const bool missed = told->second < r.turn && !old_.incidents_only &&
                          !old_.rule.is_muted(about, old_.replaced_ms);
      if (missed || was_told_firing(told->second)) {
        all.push_back({about, i, std::max(r.turn, told->second + 1), false});
      }
    }
  }
  return all;
}

void replaced_alerts::mark_notified(const pending_notice& news) {
  state_.alerts.at(news.about).told[targets_.at(news.target)] = news.turn;
  changed_.insert(news.about);
}

}  // namespace oklog::standing
