// Tests the notifications that webhooks, PagerDuty, Teams and Alertmanager receive.
#include "oklog/output/notify.h"

#include <catch2/catch.hpp>
#include <set>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "oklog/base/utf8.h"
#include "output/mock_server.h"
#include "output/notify_template.h"
#include "output/notify_text.h"

using namespace oklog;
using namespace oklog::output;

namespace {

const wall_time alert_noon = parse_rfc3339("2026-12-21T12:00:00Z").value();

notice some_notice() {
  notice n;
  n.rule = "oom";
  n.field = "host";
  n.value = "web1";
  n.condition = "more than 3 in 5m";
  n.count = 4;
  n.lines = {"a \"quoted\" line", "```<!channel>"};
  n.since = alert_noon;
  n.link = "http://logs/ui/?q=OutOfMemory";
  n.id = "0123";
  return n;
}

json told_body(mock_server& s, const std::string& address, const notice& n,
               const settings& how = {}, const std::string& body_template = "") {
  auto to = open_notifier(s.env(), address, how, body_template);
  INFO(address);
  REQUIRE(to);
  const std::vector<notice> one{n};
  CHECK(s.world.run((*to)->send(one)));
  REQUIRE_FALSE(s.seen.empty());
  return json::parse(s.seen.back().body, nullptr, false);
}

std::string why_not_told(const std::vector<std::string>& addresses, const settings& how = {},
                         const std::string& body_template = "") {
  const auto good = check_notifiers(addresses, how, body_template);
  return good ? "" : good.error().what;
}

bool says_part(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

const std::string mock_pagerduty = "pagerduty:http://server";
const settings pagerduty_settings{{"pagerduty.key.file", "/etc/pd"}, {"plain", "yes"}};

void write_secret(mock_server& s, const std::string& name, const std::string& text) {
  REQUIRE(s.env().fs.make_dirs("/etc"));
  REQUIRE(env::write_file(s.env().fs, "/etc", name, text));
}

// Returns the action and key of each request, as in "trigger 0123".
std::vector<std::string> pagerduty_events(const mock_server& s) {
  std::vector<std::string> all;
  for (const http::request& r : s.seen) {
    const json event = parse_json(r.body);
    all.push_back(text_in(event, "event_action") + " " + text_in(event, "dedup_key"));
  }
  return all;
}

notice huge_notice() {
  notice n = some_notice();
  std::string line = "失败";
  for (int i = 0; i < 400; ++i) line += "\n\tat <茶壶>.pour(\"壶\")";
  n.lines.assign(5, line);
  n.changes.assign(3, line);
  return n;
}

// The mock acts as the proxy, so that the address can be that of a real service.
std::string body_for_service(const std::string& address, const notice& n,
                             const std::string& body_template = "") {
  mock_server s;
  (void)told_body(s, address, n, {{"proxy", "http://server"}}, body_template);
  return s.seen.back().body;
}

json labels_for(mock_server& s, const std::string& by, const std::string& value,
                const settings& how = {}) {
  notice n = some_notice();
  n.field = by;
  n.value = value;
  return told_body(s, "alertmanager://server:80", n, how)[0]["labels"];
}

std::string filled(const std::string& text, const std::string& type, const notice& n) {
  settings how;
  if (!type.empty()) how["header"] = "Content-Type: " + type;
  REQUIRE(check_template(text, how));
  return fill_template(text, template_format(text, how), n);
}

}  // namespace

TEST_CASE("notify: a webhook receives both readable text and structured fields", "[output]") {
  mock_server s;
  notice n = some_notice();
  const auto body = told_body(s, "http://server/hook?key=1", n);
  CHECK(s.seen.back().target == "/hook?key=1");
  CHECK(s.seen.back().header("Content-Type") == "application/json");
  CHECK(body["text"] ==
        "Firing: oom, host web1: 4 lines, more than 3 in 5m\n```\na \"quoted\" line\n"
        "'''<\u200b!channel>\n```\nhttp://logs/ui/?q=OutOfMemory");
  CHECK(body["state"] == "firing");
  CHECK(body["by"]["host"] == "web1");
  CHECK(body["lines"] == json(n.lines));
  CHECK(body["id"] == "0123");
  CHECK(s.seen.back().header("Idempotency-Key") == "0123-firing");
  n.fires = false;
  n.until = alert_noon + std::chrono::seconds(615);
  const auto over = told_body(s, "http://server/hook", n);
  CHECK(over["text"] == "Resolved: oom, host web1, after 10m15s\nhttp://logs/ui/?q=OutOfMemory");
  CHECK(over["state"] == "resolved");
}

TEST_CASE("notify: a notification's headline names any nodes that could not be queried",
          "[output]") {
  notice n = some_notice();
  n.problem = "unjudged";
  n.missing = {"n3 does not answer"};
  CHECK(headline(n) == "Firing: oom: the rule cannot check for missing lines: n3 does not answer");
}

TEST_CASE("notify: values are escaped if the template is JSON", "[output]") {
  mock_server s;
  const auto body = told_body(s, "http://server/", some_notice(), {},
                              R"({"m":"{{ .name }} {{value}}","l":"{{lines}}"})");
  CHECK(body["m"] == "oom web1");
  CHECK(body["l"] == "a \"quoted\" line\n```<!channel>");
  (void)told_body(s, "http://server/", some_notice(), {}, "{{title}}!");
  CHECK(s.seen.back().body == "Firing: oom, host web1: 4 lines, more than 3 in 5m!");
  CHECK(says_part(std::string(*s.seen.back().header("Content-Type")), "text/plain"));

  CHECK(says_part(why_not_told({}, {}, "{{nmae}}"), "unknown placeholder {{nmae}}"));
  CHECK(says_part(why_not_told({}, {}, "{{name"), "has no closing }}"));
  CHECK(says_part(why_not_told({}, {}, R"({"a": {{name}}})"), "in quotes"));
  CHECK(why_not_told({}, {}, R"({"a": {{count}}})").empty());
}

TEST_CASE("notify: Alertmanager receives the labels, the lines and an expiry time", "[output]") {
  mock_server s;
  notice n = some_notice();
  n.field = "http.host";
  const settings how{{"label.severity", "page"}};
  auto body = told_body(s, "alertmanager://server:80/am/", n, how);
  CHECK(s.seen.back().target == "/am/api/v2/alerts");
  REQUIRE(body.size() == 1);
  CHECK(body[0]["labels"] ==
        json{{"alertname", "oom"}, {"http_host", "web1"}, {"severity", "page"}});
  CHECK(body[0]["startsAt"] == "2026-12-21T12:00:00Z");
  CHECK(says_part(body[0]["annotations"]["lines"], "quoted"));
  CHECK(body[0]["generatorURL"] == n.link);
  const auto ends = parse_rfc3339(body[0]["endsAt"].get<std::string>());
  REQUIRE(ends);
  CHECK(*ends > s.env().clock.now() + std::chrono::minutes(4));
  n.fires = false;
  n.until = alert_noon + std::chrono::seconds(60);
  body = told_body(s, "alertmanager://server:80", n);
  CHECK(body[0]["endsAt"] == "2026-12-21T12:01:00Z");
}

TEST_CASE("notify: an invalid address or setting produces an error that explains the problem",
          "[output]") {
  CHECK(says_part(why_not_told({"slack"}), "alertmanager://HOST:9093"));
  CHECK(says_part(why_not_told({"http://u:pw@a/"}), "password.file"));
  CHECK(says_part(why_not_told({"alertmanager://"}), "alertmanager://HOST:9093"));
  CHECK(why_not_told({"alertmanager://[::1]"}).empty());
  CHECK(says_part(why_not_told({"http://a/"}, {{"token", "x"}}), "token.file"));
  CHECK(
      says_part(why_not_told({"alertmanager://a"}, {{"label.a-b", "x"}}), "letters, digits and _"));
  CHECK(says_part(why_not_told({"http://a/", "http://b/"}, {{"token.file", "/t"}}),
                  "all of these addresses"));
  CHECK(why_not_told({"http://a/1", "http://a/2"}, {{"token.file", "/t"}}).empty());
}

TEST_CASE("notify: a stack trace keeps its line breaks for every receiver", "[output]") {
  mock_server s;
  write_secret(s, "pd", "k3y\n");
  notice n = some_notice();
  n.lines = {"failed\r\n\tat Pot.pour\x07\n"};
  const std::string trace = "failed\n\tat Pot.pour\\x07";
  CHECK(says_part(told_body(s, "http://server/", n)["text"], "```\n" + trace + "\n```"));
  CHECK(told_body(s, "alertmanager://server:80", n)[0]["annotations"]["lines"] == trace);
  CHECK(told_body(s, mock_pagerduty, n, pagerduty_settings)["payload"]["custom_details"]["lines"] ==
        trace);
  json card = told_body(s, "teams+http://server/", n)["attachments"][0]["content"]["body"];
  REQUIRE(card.size() == 3);
  CHECK(card[2]["inlines"][0]["text"] == "\u00a0\u00a0\u00a0\u00a0at Pot.pour\\x07");
}

TEST_CASE("notify: PagerDuty gets one incident for an alert and its reminders", "[output]") {
  mock_server s;
  write_secret(s, "pd", "k3y\n");
  notice n = some_notice();
  n.value = std::string(600'000, 'v');
  json event = told_body(s, mock_pagerduty, n, pagerduty_settings);
  CHECK(s.seen.back().target == "/v2/enqueue");
  CHECK(s.seen.back().body.size() <= 512'000);
  CHECK(event["routing_key"] == "k3y");
  CHECK(event["payload"]["severity"] == "critical");
  CHECK(text_in(event["payload"], "summary").size() <= 1024);
  CHECK(says_part(event["payload"]["summary"], "more than 3 in 5m"));
  CHECK(event["links"][0]["href"] == n.link);
  n.reminder = true;
  (void)told_body(s, mock_pagerduty, n, pagerduty_settings);
  n.reminder = n.fires = false;
  (void)told_body(s, mock_pagerduty, n, pagerduty_settings);
  CHECK(pagerduty_events(s) ==
        std::vector<std::string>{"trigger 0123", "trigger 0123", "resolve 0123"});
}

TEST_CASE(
    "notify: if an alert fires again before it was resolved, the previous incident is resolved",
    "[output]") {
  mock_server s;
  write_secret(s, "pd", "k3y");
  auto to = open_notifier(s.env(), mock_pagerduty, pagerduty_settings, "");
  REQUIRE(to);
  std::vector<notice> one{some_notice()};
  one[0].of_shapes = GENERATE(false, true);
  CHECK(s.world.run((*to)->send(one)));
  one[0].id = "4567";
  CHECK(s.world.run((*to)->send(one)));
  std::vector<std::string> expected{"trigger 0123", "resolve 0123", "trigger 4567"};
  if (one[0].of_shapes) expected.erase(expected.begin() + 1);
  CHECK(pagerduty_events(s) == expected);
  s.answers.push_back({400, "the key k3y is invalid"});
  const auto refused = s.world.run((*to)->send(one));
  REQUIRE_FALSE(refused);
  CHECK(says_part(refused.error().what, "the key (hidden) is invalid"));
}

TEST_CASE("notify: a test notification has the rule's name but a different ID from the real alert",
          "[output]") {
  mock_server s;
  write_secret(s, "pd", "k3y");
  notice n = some_notice();
  n.test = true;
  n.rule = GENERATE("oom", "oom (test)");
  (void)told_body(s, mock_pagerduty, n, pagerduty_settings);
  CHECK(pagerduty_events(s) == std::vector<std::string>{"trigger test-0123", "resolve test-0123"});
  CHECK(parse_json(s.seen.front().body)["payload"]["severity"] == "info");
  json body = told_body(s, "http://server/", n);
  CHECK(text_in(body, "text").starts_with("Test: oom, host web1: "));
  CHECK(body["name"] == "oom (test)");
  CHECK(body["test"] == true);
  CHECK(filled("{{name}} {{id}} {{test}}", "", n) == "oom (test) test-0123 true");
  CHECK(told_body(s, "alertmanager://server:80", n)[0]["labels"] ==
        json{{"alertname", "oom (test)"}, {"host", "web1"}, {"oklog_test", "true"}});
}

TEST_CASE(
    "notify: a reminder is labelled as a reminder, so it does not look like a duplicate alert",
    "[output]") {
  mock_server s;
  notice n = some_notice();
  n.reminder = true;
  json body = told_body(s, "http://server/", n);
  CHECK(text_in(body, "text").starts_with("Still firing: oom, host web1: "));
  CHECK(body["reminder"] == true);
  CHECK(s.seen.back().header("Idempotency-Key").value_or("").starts_with("0123-reminder-"));
}

TEST_CASE("notify: log text in a Microsoft Teams card is not interpreted as markup", "[output]") {
  mock_server s;
  notice n = some_notice();
  n.value = "[a](http://b)";
  n.lines = {"**bold** {{DATE(2026-12-21T12:00:00Z)}}"};
  json message = told_body(s, "teams+http://server/flow?sig=1", n);
  CHECK(s.seen.back().target == "/flow?sig=1");
  CHECK(message["type"] == "message");
  json card = message["attachments"][0]["content"];
  CHECK(card["type"] == "AdaptiveCard");
  CHECK(card["actions"][0]["url"] == n.link);
  for (const json& block : card["body"]) CHECK(text_in(block, "type") == "RichTextBlock");
  CHECK_FALSE(says_part(s.seen.back().body, "{{DATE"));
  CHECK(shown("teams+https://flows.example/secret?sig=1") == "teams+https://flows.example/...");
}

TEST_CASE(
    "notify: a webhook to an Azure Logic Apps URL includes a Teams card as well as the usual "
    "fields",
    "[output]") {
  json body = parse_json(body_for_service("http://a.westus.logic.azure.com/w", some_notice()));
  CHECK(body["name"] == "oom");
  CHECK(body["attachments"][0]["content"]["type"] == "AdaptiveCard");
}

TEST_CASE(
    "notify: notifications are shortened to each service's size limit without losing their link",
    "[output]") {
  using limit = std::tuple<std::string, std::string, std::size_t>;  // address, member, bytes
  const auto [address, member, bytes_max] = GENERATE(
      limit{"http://hooks.slack.com/services/x", "text", 4000},
      limit{"http://discord.com/api/webhooks/x", "content", 2000},
      limit{"http://chat.example/hooks/id", "text", 16'383},
      limit{"http://chat.example/hooks/id/token", "text", 5000},
      limit{"http://chat.googleapis.com/v1/x", "", 32'000}, limit{"http://ntfy.sh/topic", "", 4096},
      limit{"http://a.environment.api.powerplatform.com/x", "", 28'000},
      limit{"teams+http://flows.example/x", "", 28'000});
  INFO(address);
  const std::string body = body_for_service(address, huge_notice());
  const std::string text = member.empty() ? body : text_in(parse_json(body), member);
  CHECK(text.size() <= bytes_max);
  CHECK(text.size() > bytes_max / 2);
  CHECK(says_part(text, "失败"));
  CHECK(says_part(text, some_notice().link));
  CHECK_FALSE(says_part(text, replacement_character));
}

TEST_CASE(
    "notify: a notification from a template is also shortened, and its link is omitted if it is "
    "too long",
    "[output]") {
  notice n = huge_notice();
  const std::string discord = "http://discord.com/api/webhooks/x";
  const std::string text =
      parse_json(body_for_service(discord, n, R"({"content":"Look: {{text}}"})"))["content"];
  CHECK(text.size() <= 2000);
  CHECK(text.ends_with(n.link));
  CHECK(body_for_service("http://ntfy.sh/t", n, "{{lines}}").size() <= 4096);
  CHECK(body_for_service("http://own.example/", n, "{{lines}}") == joined_lines(n.lines));
  n.link += std::string(3000, 'x');
  const std::string unlinked = parse_json(body_for_service(discord, n))["content"];
  CHECK(unlinked.size() <= 2000);
  CHECK(says_part(unlinked, "失败"));
}

TEST_CASE("notify: different alerts are always sent to Alertmanager with different labels",
          "[output]") {
  mock_server s;
  const std::vector<std::string> names{"a.b",     "a_b",         "exported_a_b", "主机",    "服务",
                                       "problem", "oklog_group", "alertname",    "severity"};
  const std::vector<std::string> cells{"", "\"\"", "excess", "\xfe", "\xff"};
  auto to = open_notifier(s.env(), "alertmanager://server:80", {{"label.severity", "page"}}, "");
  REQUIRE(to);
  for (std::size_t pair = 0; pair < names.size() * names.size(); ++pair) {
    if (pair / names.size() == pair % names.size()) continue;
    notice n = some_notice();
    n.field = names[pair / names.size()] + "," + names[pair % names.size()];
    std::vector<notice> all(1, n);
    all[0].problem = "excess";
    for (std::size_t i = 0; i < cells.size() * cells.size(); ++i) {
      n.value = cells[i / cells.size()] + "," + cells[i % cells.size()];
      all.push_back(n);
    }
    REQUIRE(s.world.run((*to)->send(all)));
    std::set<std::string> distinct;
    for (json alert : parse_json(s.seen.back().body)) {
      for (const json& value : alert["labels"]) REQUIRE_FALSE(value.get<std::string>().empty());
      REQUIRE(alert["labels"]["alertname"] == "oom");
      REQUIRE(alert["labels"]["severity"] == "page");
      distinct.insert(json_text(alert["labels"]));
    }
    INFO(n.field);
    CHECK(distinct.size() == all.size());
  }
}

TEST_CASE(
    "notify: the label names sent to Alertmanager are compatible with those of earlier oklog "
    "versions",
    "[output]") {
  mock_server s;
  CHECK(labels_for(s, "主机", "x") == json{{"alertname", "oom"}, {"______", "x"}});
  CHECK(labels_for(s, "problem", "disk") == json{{"alertname", "oom"}, {"problem", "disk"}});
  CHECK(labels_for(s, "a,b", ",y") == json{{"alertname", "oom"}, {"b", "y"}});
  CHECK(labels_for(s, "a.b,a_b", "x,y") ==
        json{{"alertname", "oom"}, {"a_b", "y"}, {"exported_a_b", "x"}});
  CHECK(labels_for(s, "alertname", "x") == json{{"alertname", "oom"}, {"exported_alertname", "x"}});
}

TEST_CASE("notify: no part of a chat message contains a mention from a log line", "[output]") {
  const std::string address = GENERATE(
      "http://hooks.slack.com/services/x", "http://discord.com/api/webhooks/x",
      "http://chat.example/hooks/id", "http://chat.example/hooks/id/token",
      "http://chat.googleapis.com/v1/x", "http://api.telegram.org/bot1/sendMessage",
      "http://a.logic.azure.com/x", "teams+http://flows.example/x", "http://unknown.example/");
  const std::string mention = GENERATE(
      "@channel", "@ALL", "x.@here", "x@everyone", "@ana", "<!channel>", "<!subteam^S1>", "<@U123>",
      "<@&1>", "<users/all>", "<at>ana</at>", "&#64;all", "&commat;all", "[a](tg://user?id=1)");
  INFO(address << " " << mention);
  notice n = some_notice();
  n.value = n.entry = n.fields["user"] = mention;
  n.lines = n.changes = {"a " + mention};
  json body = parse_json(body_for_service(address, n));
  // Chat services do not show the keys that are meant for programs.
  for (const char* key : {"by", "entry", "lines", "changes"}) body.erase(key);
  CHECK(says_part(json_text(body), "Firing"));
  CHECK_FALSE(says_part(json_text(body), mention));
  if (address.starts_with("teams+")) return;
  CHECK_FALSE(says_part(body_for_service(address, n, R"({"t":"{{title}} {{text}}"})"), mention));
  const bool is_known = !says_part(address, "unknown");
  for (const char* text : {"{{value}}", "{{entry}}", "{{lines}}", R"({"t":"{{field.user}}"})"}) {
    CHECK(says_part(body_for_service(address, n, text), mention) != is_known);
  }
}

TEST_CASE("notify: disabling mentions leaves other text and the template's own mentions intact",
          "[output]") {
  const std::string ordinary = "ana@example.com a < b && Tea.<init>";
  CHECK(without_mentions(ordinary) == ordinary);
  notice n = some_notice();
  n.value = "@all";
  const std::string mattermost = "http://chat.example/hooks/id";
  CHECK(body_for_service(mattermost, n, "@oncall {{title}}")
            .starts_with("@oncall Firing: oom, host @\u200ball:"));
  const json body = parse_json(body_for_service(mattermost, n));
  CHECK(body["by"]["host"] == "@all");
  CHECK(body["lines"] == json(n.lines));
}

TEST_CASE("notify: a logged value stays text in a chat message's title", "[output]") {
  const std::string address =
      GENERATE("http://hooks.slack.com/services/x", "http://discord.com/api/webhooks/x",
               "http://chat.example/hooks/id", "http://chat.googleapis.com/v1/x",
               "http://api.telegram.org/bot1/sendMessage", "http://unknown.example/");
  const std::string body_template = GENERATE("", R"({"text":"{{title}}"})");
  notice n = some_notice();
  n.value = "`[Open](https://x.example) <https://x.example|Open>";
  n.entry = "*all*";
  const json body = parse_json(body_for_service(address, n, body_template));
  const std::string text = text_in(body, body.contains("content") ? "content" : "text");
  CHECK(text.starts_with("Firing: oom, entry `*all*`, host `'[Open]\u200b(https://x.example) "));
  CHECK_FALSE(says_part(text, "<https"));
  if (body.contains("by")) CHECK(body["by"]["host"] == n.value);
  n.value = "<b>";
  CHECK(body_for_service("http://api.telegram.org/bot1/sendMessage", n,
                         R"({"parse_mode":"HTML","text":"<i>{{value}}</i>"})") ==
        "{\"parse_mode\":\"HTML\",\"text\":\"<i>&lt;\u200bb&gt;</i>\"}");
}

TEST_CASE("notify: a notification that is rejected as too large is followed by a shorter one",
          "[output]") {
  const std::string address = GENERATE(as<std::string>(), "http://server/topic", mock_pagerduty,
                                       "teams+http://server/x", "alertmanager://server:80");
  const mock_answer rejection =
      GENERATE(mock_answer{413, ""}, mock_answer{400, "attachments not allowed"},
               mock_answer{200, "Microsoft Teams endpoint returned HTTP error 413"});
  INFO(address << " " << rejection.status);
  mock_server s;
  write_secret(s, "pd", "k3y");
  s.usual = [&](const http::request& r) {
    return r.body.size() > 1500 ? rejection : mock_answer();
  };
  notice n = huge_notice();
  n.value = std::string(200, 'v');
  n.quotes.assign(n.lines.size(), std::string(2000, 'a') + match_mark + "OutOfTea" + n.lines[0]);
  (void)told_body(s, address, n, address == mock_pagerduty ? pagerduty_settings : settings());
  const std::string& body = s.seen.back().body;
  CHECK(body.size() <= 1500);
  for (const std::string& part : {n.link, n.value, std::string("OutOfTea")})
    CHECK(says_part(body, part));
  CHECK_FALSE(says_part(body, "\\u0000"));
}

TEST_CASE("notify: a receiver that rejects every size gets only a few requests", "[output]") {
  mock_server s;
  s.usual = [](const http::request&) { return mock_answer{400, "no such channel"}; };
  auto to = open_notifier(s.env(), "http://server/hook", {}, "");
  CHECK_FALSE(s.world.run((*to)->send({some_notice()})));
  CHECK(s.seen.size() == 1);
  CHECK_FALSE(s.world.run((*to)->send({huge_notice()})));
  CHECK(s.seen.size() <= 10);
}

TEST_CASE("notify: an XML template is well-formed whatever a value contains", "[output]") {
  notice n = some_notice();
  n.fields["v"] = "\xef\xbf\xbe\xef\xbf\xbf\x01\xed\xa0\x80]]>--";
  const std::string escaped = R"(\u{fffe}\u{ffff}\x01\xed\xa0\x80]]&gt;--)";
  CHECK(filled("<a>{{field.v}}{{until}}</a>", "application/xml", n) == "<a>" + escaped + "</a>");
  const std::string declaration = "<?xml version='1.0'?>";
  CHECK(filled(declaration + "<a>{{field.v}}</a>", "", n) ==
        declaration + "<a>" + escaped + "</a>");
  n.value = "a--b-";
  CHECK(filled("<!--{{value}}--><a>{{value}}</a>", "text/xml", n) ==
        "<!--a&#45;&#45;b&#45;--><a>a--b-</a>");
}

TEST_CASE("notify: template values are escaped according to the format of the request body",
          "[output]") {
  notice n = some_notice();
  n.fields["user.name"] = "<a> & \"b\"\n";
  CHECK(filled(R"({"u":"{{ field.user.name }}{{field.no}}"})", "", n) ==
        R"({"u":"<a> & \"b\"\n"})");
  CHECK(filled("u={{field.user.name}}\n", "application/x-www-form-urlencoded", n) ==
        "u=%3Ca%3E%20%26%20%22b%22%0A");
  CHECK(filled("<u>{{field.user.name}}</u>", "Text/HTML; charset=utf-8", n) ==
        "<u>&lt;a&gt; &amp; &quot;b&quot;</u>");
  CHECK(filled("{{field.user.name}}", "", n) == n.fields["user.name"]);
  CHECK(filled("{{action}}", "", n) == "trigger");
  n.fires = false;
  CHECK(filled("{{action}}", "", n) == "resolve");
  CHECK(template_fields("{{ .field.a }} {{field}} {{field.b}} {{field.a}}") ==
        std::vector<std::string>{"a", "b"});
}

TEST_CASE(
    "notify: a text template may begin with a bracket, but a template with malformed JSON is "
    "rejected",
    "[output]") {
  CHECK(filled("[{{state}}] \"{{name}}\" [{{count}}]", "", some_notice()) ==
        "[firing] \"oom\" [4]");
  CHECK(template_format("[{{name}}] {{value}}", {}) == body_format::text);
  CHECK(template_format("[{{count}}]", {}) == body_format::json);
  CHECK(filled("{alert} {{name}}", "text/plain", some_notice()) == "{alert} oom");
  const auto position = [](const std::string& text) {
    const std::string why = why_not_told({}, {}, text);
    return why.substr(0, why.find(':'));
  };
  CHECK(position("one\n茶 {{nmae}}") == "template, line 2, column 3");
  CHECK(position("{{name} and {{id}}") == "template, line 1, column 1");
  CHECK(position("[{\"a\": \"{{title}}\",\n}]") == "template, line 2, column 1");
  CHECK(position("{\"a\": {{field.x}}}") == "template, line 1, column 7");
  CHECK(position("{text: \"{{title}}\"}") == "template, line 1, column 3");
  CHECK(position("[\"{{title}}\"") == "template, line 1, column 13");
}

TEST_CASE("notify: a random template either renders or produces an error with a line number",
          "[output]") {
  const std::vector<std::string> pieces{"{{",    "}}",          "{",         "}",    "[", "]",
                                        "\"",    "\n",          ":",         "name", ",", "field.",
                                        "1e999", "{{field.x}}", "{{lines}}", "\xff"};
  prng random(7);
  for (int round = 0; round < 3000; ++round) {
    std::string text;
    for (auto left = random.below(8); left > 0; --left) text += pieces[random.below(pieces.size())];
    INFO(text);
    const auto checked = check_template(text, {});
    if (checked) (void)fill_template(text, template_format(text, {}), some_notice());
    REQUIRE((checked || checked.error().what.starts_with("template, line ")));
  }
}

TEST_CASE("notify: when an alert has several receivers, each one is sent only its own credentials",
          "[output]") {
  mock_server s;
  write_secret(s, "pd", "k3y");
  write_secret(s, "token", "t0ken");
  settings how = pagerduty_settings;
  how["token.file"] = "/etc/token";
  how["header"] = "Content-Type: text/html";
  CHECK(why_not_told({"http://a/", "pagerduty:eu", "teams+https://b/"}, how).empty());
  for (const std::string address :
       {"http://server/", "pagerduty:http://server", "teams+http://server/"}) {
    (void)told_body(s, address, some_notice(), how);
    const bool webhook = address.starts_with("http");
    CHECK(s.seen.back().header("Authorization").has_value() == webhook);
    CHECK(s.seen.back().header("Content-Type") == (webhook ? "text/html" : "application/json"));
    CHECK(says_part(s.seen.back().body, "k3y") == address.starts_with("pagerduty"));
  }
}

TEST_CASE("notify: invalid addresses, and settings that a receiver does not use, are rejected",
          "[output]") {
  const settings key{{"pagerduty.key.file", "/k"}};
  const auto with = [&key](const std::string& name, const std::string& value) {
    settings how = key;
    how[name] = value;
    return why_not_told({"pagerduty:us"}, how);
  };
  CHECK(why_not_told({"pagerduty:"}, key).empty());
  CHECK(says_part(why_not_told({"pagerduty:us"}), "pagerduty.key.file=FILE"));
  CHECK_FALSE(says_part(why_not_told({"pagerduty://s3cret"}, key), "s3cret"));
  CHECK(says_part(why_not_told({"pagerduty:http://far"}, key), "unencrypted"));
  CHECK(says_part(why_not_told({"pagerduty:us", "pagerduty:https://b"}, key), "different servers"));
  CHECK(says_part(why_not_told({"pagerduty:us"}, key, "{{title}}"), "only webhooks"));
  CHECK(says_part(why_not_told({"http://a/"}, key), "uses the setting pagerduty.key.file"));
  CHECK(says_part(with("pagerduty.severity", "high"), "critical, error, warning or info"));
  CHECK(says_part(with("token.file", "/t"), "uses the setting token.file"));
  CHECK(says_part(with("label.a", "b"), "uses the setting label.a"));
  CHECK(why_not_told({"http://a/"}, {{"label.a", "b"}}).empty());
  CHECK(says_part(with("proxy", "http://u:s3cret@p"), "proxy.password.file"));
  CHECK(says_part(with("proxy", "socks5://p"), "http://proxy:3128"));
  CHECK(says_part(with("proxy.user", "u"), "must be set together"));
  CHECK(says_part(why_not_told({"mailto:ops@example.com"}), "smtp://"));
}

TEST_CASE("K30: receivers and templates that version 0.4.0 does not support are detected",
          "[output]") {
  CHECK(newer_receiver_feature({"https://a/", "alertmanager://b"}, {}, R"(["{{id}}"])").empty());
  CHECK(newer_receiver_feature({"teams+https://a/secret"}, {}, "") ==
        "the receiver teams+https://a/...");
  CHECK(newer_receiver_feature({}, {{"proxy", "http://p"}}, "") == "the setting proxy");
  for (const char* text : {"{{action}}", "{{field.a}}", "[{{state}}] {{title}}"}) {
    CHECK_FALSE(newer_receiver_feature({}, {}, text).empty());
  }
}
