#include "features/standing/team_alerts.h"

#include <catch2/catch.hpp>

#include "oklog/document/refusals.h"

namespace oklog::standing {
namespace {

access::topic_limit team_with(const std::string& topic) {
  return access::topic_limit(std::vector<std::string>(1, topic));
}

struct team_shelf {
  document::edition rule(const std::string& name, const std::string& topic) const {
    document::edition next;
    if (const document::edition* const now = all.find({"alert", name})) next.before = now->at;
    next.text = R"({"more_than":0,"question":"topic=)" + topic + "\"}";
    return next;
  }
  std::string put(const std::string& name, const std::string& topic) {
    return format(all.write({"alert", name}, rule(name, topic), ulid{1, ++writes}).value().at);
  }
  // Returns the error code, or an empty string if the change is allowed.
  std::string refusal(const std::string& name, const std::string& topic, std::size_t most) const {
    const result<> may = check_team_change(access::topic_limit::all(), all, {"alert", name},
                                           rule(name, topic), most);
    return may ? "" : std::string(document::identify_refusal(may.error()).value().code);
  }

  document::document_set all;
  std::uint64_t writes = 0;
};

}  // namespace

TEST_CASE("K40: one team cannot use up the alert capacity that other teams and admins need",
          "[standing]") {
  team_shelf s;
  for (std::size_t i = 1; i < team_alerts_max; ++i) s.put(std::to_string(i), "shop");
  CHECK(s.refusal("last", "shop", 2000).empty());
  s.put("last", "shop");
  s.put("other", "bank");
  CHECK(s.refusal("new", "shop", 2000) == "topic_alerts_full");
  CHECK(s.refusal("other", "shop", 2000) == "topic_alerts_full");
  CHECK(s.refusal("new", "bank", 2000).empty());
  CHECK(s.refusal("new", "bank", 110) == "team_alerts_full");
  CHECK(s.refusal("last", "shop", 110).empty());
}

TEST_CASE(
    "K40: an alert may use several approved receivers unless one receiver's settings would also "
    "apply to another",
    "[standing]") {
  receivers listed;
  listed["chat"] = {{"https://chat/hook"}, {{"token.file", "/token"}}};
  listed["open"] = {{"https://chat/other"}, {}};
  listed["pager"] = {{"pagerduty:us"}, {{"pagerduty.key.file", "/key"}}};
  listed["night"] = {{"pagerduty:us"}, {{"pagerduty.key.file", "/night"}}};
  using names = std::vector<std::string>;
  const auto allowed = [&listed](names notify, const char* name = nullptr, const char* value = "") {
    alert_rule rule;
    rule.notify = std::move(notify);
    if (name != nullptr) rule.settings[name] = value;
    return resolve_receivers(rule, listed) && check_listed(rule, listed);
  };
  CHECK(allowed(names{"chat", "pager"}));
  CHECK_FALSE(allowed(names{"chat", "open"}));
  CHECK_FALSE(allowed(names{"pager", "night"}));
  CHECK_FALSE(allowed(names{"chat", "https://chat/other"}));
  CHECK_FALSE(allowed(names{"pager", "pagerduty:eu"}));
  CHECK_FALSE(allowed(names{"teams+https://chat/other"}));
  CHECK_FALSE(allowed(names{"pagerduty:us"}, "pagerduty.key.file", "/another"));
  CHECK_FALSE(allowed(names{"chat", "pager"}, "proxy", "http://mine"));
  CHECK_FALSE(allowed(names{"chat", "pager"}, "pagerduty.severity", "info"));
  CHECK_FALSE(allowed(names{"open"}, "pagerduty.key.file", "/key"));
}

TEST_CASE(
    "K40: a team cannot overwrite an alert rule if the node has not yet received the rule's latest "
    "version",
    "[standing]") {
  team_shelf ahead;
  ahead.put("a", "bank");
  CHECK_FALSE(
      check_team_change(team_with("shop"), {}, {"alert", "a"}, ahead.rule("a", "shop"), 10));
}

TEST_CASE("K40: a team cannot see the status of an earlier rule with the same name", "[standing]") {
  team_shelf s;
  api::standing_report report;
  for (const char* topic : {"bank", "shop"}) {
    api::standing_status& one = report.standing.emplace_back();
    one.kind = "alert";
    one.name = "a";
    one.version = s.put("a", topic);
    one.error = topic;
  }
  keep_alerts_of(team_with("shop"), s.all, report);
  REQUIRE(report.standing.size() == 1);
  CHECK(report.standing.front().error == "shop");
}

TEST_CASE(
    "K40: a user in two groups cannot manage alerts on topics for which they have only read "
    "permission",
    "[standing]") {
  access::principal person;
  person.role = access::role::alert;
  person.topics = {};
  for (const access::role may : {access::role::read, access::role::alert}) {
    access::principal line;
    line.role = may;
    line.topics = team_with(may == access::role::read ? "bank" : "shop");
    person.topics.add(line.topics);
    person.grants.push_back(std::make_shared<const access::principal>(line));
  }
  CHECK(topics_of_visible_alerts(person) == team_with("shop"));
  const std::string text = complete_alert(person, {}, R"({"more_than":0})").value();
  CHECK(parse_alert(text).value().question == "topic=shop&audit=no");
}

}  // namespace oklog::standing
