#include "features/standing/team_alerts.h"

#include <algorithm>

#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/base/percent.h"
#include "oklog/document/refusals.h"
#include "oklog/record/topic.h"

namespace oklog::standing {
namespace {

using access::topic_limit;
using topic_names = std::vector<std::string>;

// Stands for all topics in a query that names none. Only clients with access to all may use it.
constexpr const char* any_topic = "*";

topic_names topics_of_question(std::string_view question) {
  topic_names named;
  if (const auto asked = api::read_question(question)) {
    for (const auto& [name, value] : *asked) {
      if (name == "topic") named.push_back(value);
    }
  }
  if (named.empty()) named.emplace_back(any_topic);
  return named;
}

topic_names topics_of_alert(std::string_view text) {
  return topics_of_question(text_in(parse_json(text), "question"));
}

bool has_topics(const topic_limit& limit, const topic_names& topics) {
  return std::ranges::all_of(
      topics, [&](const std::string& one) { return one != audit_topic && limit.allows(one); });
}

receivers receivers_for(const alert_rule& rule, receivers listed) {
  const topic_names topics = topics_of_question(rule.question);
  std::erase_if(listed, [&](const auto& one) { return !has_topics(one.second.topics, topics); });
  return listed;
}

// Returns the topics that the query names or, by default, the team's topics that it can match.
result<topic_names> topics_meant(const topic_limit& team, std::string_view question) {
  TRY_LET(query q, api::parse_saved_query(question));
  q.without_audit = true;
  topic_names meant = q.topics;
  if (meant.empty()) {
    meant = team.names();
    std::erase_if(meant, [&q](const std::string& topic) { return !q.wants_topic(topic); });
  }
  if (has_topics(team, meant) && (!meant.empty() || team.every())) return meant;
  return document::alert_of_other_topics.with({});
}

// Restricts the query to the team's topics. Nodes insert the query into URLs verbatim, so each
// parameter is re-encoded to keep a character such as '#' from cutting off the topic parameters.
result<std::string> question_within(const topic_limit& team, std::string_view question) {
  TRY_LET(const topic_names topics, topics_meant(team, question));
  TRY_LET(const parameters asked, api::read_question(question));
  std::string text;
  for (const std::string& topic : topics) text.append("topic=").append(topic).append("&");
  text += "audit=no";
  for (const auto& [name, value] : asked) {
    if (name == "topic" || name == "audit") continue;
    text.append("&").append(percent_encode(name)).append("=").append(percent_encode(value));
  }
  if (api::is_marked(question)) text.append("&").append(api::upgraded_only);
  return text;
}

// Checks the limits on rules. An existing rule may keep its topics even if they are over the limit.
result<> check_team_room(const document::document_set& all, const document::title& of,
                         std::string_view text, std::size_t rules_max) {
  const auto rules = all.all(of.kind);
  const bool too_many = !rules.contains(of.name) && rules.size() >= rules_max - rules_max / 10;
  const bool too_many_names =
      all.newest(of) == nullptr && all.all_newest(of.kind).size() >= team_alert_names_max;
  if (too_many || too_many_names) return document::team_alerts_full.with({});
  std::map<std::string, std::size_t> counts;
  for (const auto& [name, is] : rules) {
    for (const std::string& topic : topics_of_alert(is->text)) ++counts[topic];
  }
  if (const document::edition* const now = all.find(of)) {
    for (const std::string& topic : topics_of_alert(now->text)) counts.erase(topic);
  }
  for (const std::string& topic : topics_of_alert(text)) {
    if (counts[topic] < team_alerts_max) continue;
    return document::topic_alerts_full.with(
        {{"topic", topic}, {"max", std::to_string(team_alerts_max)}});
  }
  return {};
}

}  // namespace

topic_limit topics_of_visible_alerts(const access::principal& who) {
  if (who.topics.every()) return who.topics;
  access::principal with_token = who;  // Ignore the read-only limit of a web UI cookie.
  with_token.read_only = false;
  return with_token.topics_for(access::scope::alert);
}

std::optional<std::string> alert_shown_to(const topic_limit& team, const receivers& listed,
                                          std::string_view text) {
  if (!has_topics(team, topics_of_alert(text))) return std::nullopt;
  auto rule = parse_alert(text);
  if (!rule) return std::nullopt;
  if (check_listed(*rule, receivers_for(*rule, listed))) return std::string(text);
  std::ranges::fill(rule->notify, "(hidden)");
  rule->settings.clear();
  rule->body_template.clear();
  return to_json(*rule);
}

std::optional<std::string> receiver_shown_to(const topic_limit& team, std::string_view text) {
  auto r = parse_receiver(text);
  if (!r) return std::nullopt;
  if (r->topics.every()) return std::string(text);
  topic_names own = r->topics.names();
  std::erase_if(own, [&team](const std::string& topic) { return !team.allows(topic); });
  if (own.empty()) return std::nullopt;
  r->topics = topic_limit(std::move(own));
  return to_json(*r);
}

// Also drops a status that describes an earlier version, if another team owned that version.
void keep_alerts_of(const topic_limit& team, const document::document_set& all,
                    api::standing_report& report) {
  std::erase_if(report.standing, [&](const api::standing_status& s) {
    const document::title of{s.kind, s.name};
    const document::edition* const now = all.find(of);
    if (s.kind != "alert" || now == nullptr) return true;
    const auto is_own = [&](const document::edition& e) {
      return has_topics(team, topics_of_alert(e.text));
    };
    return !is_own(*now) || std::ranges::none_of(all.history(of), [&](const document::edition& e) {
      return format(e.at) == s.version && is_own(e);
    });
  });
}

result<std::string> complete_alert(const access::principal& who, const document::document_set& all,
                                   std::string_view text) {
  TRY(document::check_object(text));
  TRY_LET(alert_rule rule, parse_alert(text));
  if (who.may(access::scope::admin)) {
    TRY_LET(const bool named, resolve_receivers(rule, receivers_in(all)));
    return named ? to_json(rule) : normalized_alert(text, rule);
  }
  TRY_LET(rule.question, question_within(who.topics_for(access::scope::alert), rule.question));
  if (!rule.list.empty()) return document::alert_needs_admin.with({{"what", "list"}});
  const receivers listed = receivers_for(rule, receivers_in(all));
  TRY(resolve_receivers(rule, listed));
  TRY(check_listed(rule, listed));
  std::string whole = to_json(rule);
  if (whole.size() <= team_alert_bytes_max) return whole;
  return document::team_alert_too_long.with({{"max", std::to_string(team_alert_bytes_max)}});
}

result<> check_team_change(const topic_limit& team, const document::document_set& all,
                           const document::title& of, const document::edition& next,
                           std::size_t rules_max) {
  const document::edition* const now = all.find(of);
  const bool replaces = next.before.number > 0;
  if (now != nullptr && !has_topics(team, topics_of_alert(now->text))) {
    return (replaces ? document::alert_of_other_topics : document::name_taken).with({});
  }
  // Only the version that was checked here may be replaced, not one that arrives in the meantime.
  if (replaces && (now == nullptr || now->at != next.before)) {
    return fail(errc::conflict, "that version is not the one currently in effect");
  }
  return next.deleted ? result<>() : check_team_room(all, of, next.text, rules_max);
}

}  // namespace oklog::standing
