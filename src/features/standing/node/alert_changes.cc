#include "features/standing/node/alert_changes.h"

#include <algorithm>
#include <array>

#include "features/changes/parameters.h"
#include "features/changes/wording/finding_text.h"
#include "oklog/api/call.h"
#include "oklog/api/saved_question.h"
#include "oklog/env/task_group.h"
#include "oklog/http/url.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/pattern_list.h"

namespace oklog::node {
namespace {

constexpr std::size_t findings_in_alert = 3;
constexpr std::size_t services_of_alert_max = 20;
constexpr duration changes_range_max = std::chrono::hours(6);
constexpr duration changes_unused_max = std::chrono::minutes(10);

using url_parameters = std::vector<http::parameter>;

// Returns true if the condition selects a service or environment rather than a kind of line.
bool chooses_surroundings(const std::string& condition) {
  constexpr auto names = std::to_array<std::string_view>(
      {"topic", "service_name", "service", "app", "env", "environment", "namespace", "cluster",
       "k8s.namespace.name", "k8s_namespace_name", "k8s.cluster.name", "k8s_cluster_name"});
  const std::string name = split_condition(condition).name;
  return name.starts_with("label.") || std::ranges::find(names, name) != names.end();
}

std::string time_of_day_in_utc(wall_time time) {
  return format_rfc3339(time).substr(11, 5) + " UTC";
}

std::vector<std::string> top_findings_in(const json& answer) {
  std::vector<std::string> texts;
  for (const json& finding : list_in(answer, "findings")) {
    if (texts.size() == findings_in_alert) break;
    std::string& text = texts.emplace_back(changes::finding_headline(finding, time_of_day_in_utc));
    for (const auto& row : changes::finding_details(finding, time_of_day_in_utc)) {
      text.append("\n  ").append(row.label).append(": ").append(row.text);
    }
  }
  for (const json& error : list_in(answer, "new_errors")) {
    if (texts.size() == findings_in_alert) break;
    texts.push_back("A new error in " + changes::new_error_text(error, time_of_day_in_utc));
  }
  if (texts.empty()) return {changes::without_findings(answer) + "."};
  if (text_in(answer, "coverage") == "partial") texts.emplace_back("Some lines could not be read.");
  return texts;
}

// Makes the HTTP requests that find the changes for one alert.
struct change_lookup {
  http::client client;
  std::string own_api;
  const standing::alert_rule& rule;
  const output::notice& alert;
  wall_time now;

  std::vector<std::string> own_conditions() const {
    if (alert.field.empty()) return {};
    return standing::value_conditions(alert.field, alert.value);
  }

  env::awaitable<result<std::string>> get(std::string route, url_parameters asked) const {
    const duration back =
        std::clamp(2 * (rule.over + rule.lasting), changes::range_usually, changes_range_max);
    const wall_time to = std::min(now, alert.since + back);
    url_parameters all{{"from", format_rfc3339(alert.since - back)},
                       {"to", format_rfc3339(to)},
                       {"audit", "no"},
                       {"bucket", "no"}};
    all.insert(all.end(), asked.begin(), asked.end());
    const api::call_terms terms{.bytes_max = changes::report_bytes_max};
    auto request = api::get_request(own_api + route + "?" + http::format_query(all));
    co_return co_await api::call(client, std::move(request), terms);
  }

  // Returns the values of `field` in the alert's matching lines.
  env::awaitable<result<std::vector<std::string>>> values_of(std::string field) const {
    url_parameters asked{{"name", std::move(field)}, {"limit", "200"}};
    // The search for changes names services under the current label rules.
    CO_TRY_LET(const query q, api::parse_saved_query(rule.question));
    const auto rules =
        should_save_label_rules(q, rule.by) ? first_label_rules : current_label_rules;
    CO_TRY_LET(const parameters question,
               api::read_question(api::with_label_rules(rule.question, rules)));
    for (const auto& [name, value] : question) asked.push_back({name, value});
    for (const std::string& one : own_conditions()) asked.push_back({"where", one});
    if (!rule.list.empty()) asked.push_back({"list", rule.list});
    CO_TRY_LET(const std::string body, co_await get("/store/fields", std::move(asked)));
    const json answer = parse_json(body);
    std::vector<std::string> values;
    for (const json& row : list_in(answer, "values")) values.push_back(text_in(row, "value"));
    co_return values;
  }

  // Returns the topics of the alert's lines, or an empty list for all topics. The node searches
  // them with its own permissions, so they must never be taken from a line's text (rule K40).
  env::awaitable<result<std::vector<std::string>>> topics_to_read(const query& q) const {
    if (q.extracted.find("topic")) co_return q.topics;  // The extracted field hides the real topic.
    CO_TRY_LET(std::vector<std::string> topics, co_await values_of("topic"));
    std::erase_if(topics, [&q](const std::string& topic) { return !q.wants_topic(topic); });
    if (topics.empty()) co_return fail(errc::not_found, "the alert matches no recent lines");
    co_return topics;
  }

  // Returns query parameters that select all lines from these services within these topics.
  url_parameters scope(const query& q, const std::vector<std::string>& topics,
                       const std::vector<std::string>& services) const {
    url_parameters asked;
    for (const std::string& topic : topics) asked.push_back({"topic", topic});
    if (q.ignore_case) asked.push_back({"i", "1"});
    for (const auto& conditions : {q.where.texts(), own_conditions()}) {
      for (const std::string& one : conditions) {
        const bool extracted = q.extracted.find(split_condition(one).name) != nullptr;
        if (chooses_surroundings(one) && !extracted) asked.push_back({"where", one});
      }
    }
    if (q.extracted.find("service_name")) return asked;
    if (services.empty() || services.size() > services_of_alert_max) return asked;
    std::string any;
    for (const std::string& one : services) any.append("|").append(escape_regex(one));
    asked.push_back({"where", services.size() == 1 ? "service_name=" + services.front()
                                                   : "service_name~^(" + any.substr(1) + ")$"});
    return asked;
  }

  env::awaitable<result<std::vector<std::string>>> run() const {
    CO_TRY_LET(const query q, api::parse_saved_query(rule.question));
    CO_TRY_LET(const auto topics, co_await topics_to_read(q));
    CO_TRY_LET(const auto services, co_await values_of("service_name"));
    url_parameters asked = scope(q, topics, services);
    CO_TRY_LET(const std::string body, co_await get("/store/changes", std::move(asked)));
    co_return top_findings_in(parse_json(body));
  }
};

std::string why_no_changes(const error& e) {
  const bool late = e.code == errc::timeout;
  return "Changes could not be determined: " + (late ? "the search took too long" : e.what) +
         ". Try oklog changes.";
}

}  // namespace

alert_changes::alert_changes(env::environment env, http::client client, std::string own_api,
                             const erasure_source* erasures)
    : env_(env), client_(std::move(client)), own_api_(std::move(own_api)), erasures_(erasures) {}

env::awaitable<void> alert_changes::look_up(const standing::alert_rule& rule,
                                            std::vector<output::notice> all) {
  forget_if_erased();
  const boot_time begun = env_.clock.boot();
  std::erase_if(by_notice_,
                [begun](const auto& one) { return begun - one.second.used > changes_unused_max; });
  if (begun >= minute_ends_) {
    minute_ends_ = begun + std::chrono::minutes(1);
    patience_left_ = changes_patience;
  }
  for (const output::notice& n : all) {
    if (!n.fires || !n.problem.empty() || by_notice_.contains(n.id)) continue;
    const change_lookup lookup{client_, own_api_, rule, n, env_.clock.now()};
    const duration left = patience_left_ - (env_.clock.boot() - begun);
    result<std::vector<std::string>> found = fail(errc::timeout, "the time limit was reached");
    if (left > duration::zero()) {
      found = co_await env::with_timeout(env_.loop, left, "changes", lookup.run());
    }
    if (!found) found = std::vector<std::string>(1, why_no_changes(found.error()));
    by_notice_[n.id] = {begun, std::move(*found)};
  }
  patience_left_ -= env_.clock.boot() - begun;
}

void alert_changes::add_to(output::notice& n) {
  forget_if_erased();
  const auto found = by_notice_.find(n.id);
  if (found == by_notice_.end() || !n.fires) return;
  found->second.used = env_.clock.boot();
  n.changes = found->second.texts;
}

// Discards all findings after any erasure, because they may quote an erased line (rule E10).
void alert_changes::forget_if_erased() {
  if (erasures_ == nullptr || erasures_->in_force() == obeyed_) return;
  obeyed_ = erasures_->in_force();
  by_notice_.clear();
}

}  // namespace oklog::node
