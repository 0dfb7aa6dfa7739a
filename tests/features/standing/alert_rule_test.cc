#include "features/standing/alert_rule.h"

#include <catch2/catch.hpp>

#include "oklog/api/saved_question.h"

using namespace oklog;
using namespace oklog::standing;

namespace {

std::string why_refused(std::string_view json) {
  const auto rule = parse_alert(json);
  return rule ? "" : rule.error().what;
}

// Returns a rule with the usual query and receiver, plus the JSON members in `part`.
std::string with_part(const std::string& part) {
  return R"({"question":"q=x","notify":["http://h/"],)" + part + "}";
}

bool says(const std::string& sentence, std::string_view word) {
  return sentence.find(word) != std::string::npos;
}

}  // namespace

TEST_CASE("alert rule: a typical rule is parsed, and omitted settings get their defaults",
          "[standing]") {
  const auto rule =
      parse_alert(R"({"question":"q=OutOfMemory&where=env%3Dprod","over":"5m","more_than":3,)"
                  R"("notify":["https://hook/x"]})");
  REQUIRE(rule);
  CHECK(rule->over == std::chrono::minutes(5));
  CHECK(rule->decisive() == 4);
  CHECK(rule->delay == std::chrono::seconds(15));
  CHECK(rule->lasting == duration());
  CHECK_FALSE(rule->paused);
  CHECK(rule->condition() == "more than 3 in 5m");
  const auto again = parse_alert(to_json(*rule));
  REQUIRE(again);
  CHECK(to_json(*again) == to_json(*rule));
}

TEST_CASE("alert rule: an absence rule can group by a field and list expected values",
          "[standing]") {
  const auto rule = parse_alert(with_part(
      R"("fewer_than":1,"over":"1h30m","by":"host","expect":["web1"],"for":"1m","delay":"0s")"));
  REQUIRE(rule);
  CHECK(rule->of_silence());
  CHECK(rule->condition() == "none in 1h30m");
  CHECK(rule->expect == std::vector<std::string>{"web1"});
  CHECK(rule->delay == duration());
}

TEST_CASE("alert rule: each invalid setting causes a descriptive error", "[standing]") {
  CHECK(says(why_refused("[]"), "JSON object"));
  CHECK(why_refused(R"({"question":"q=x","more_than":1})").empty());
  CHECK(says(why_refused(with_part(R"("over":"5m")")), "a threshold is required"));
  CHECK(says(why_refused(with_part(R"("more_than":1,"fewer_than":1)")), "cannot have both"));
  CHECK(says(why_refused(with_part(R"("more_than":-1)")), "whole number from 0"));
  CHECK(says(why_refused(with_part(R"("fewer_than":0)")), "whole number from 1"));
  CHECK(says(why_refused(with_part(R"("more_than":1,"over":"soon")")), "such as 5m"));
  CHECK(says(why_refused(with_part(R"("more_than":1,"over":5)")), "expected a string"));
  CHECK(says(why_refused(with_part(R"("more_than":1,"expect":["a"])")), "requires by"));
  CHECK(says(why_refused(with_part(R"("more_than":1,"paused":1)")), "true or false"));
  CHECK(says(why_refused(with_part(R"("more_than":90000,"over":"1s","delay":"1h")")),
             "such a long delay"));
  CHECK(
      says(why_refused(R"({"question":"q=(&regex=1","more_than":1,"notify":["x"]})"), "question"));
}

TEST_CASE(
    "question: the query parameters of an alert rule are decoded, and a time range is rejected",
    "[standing]") {
  const auto read = api::read_question("q=a+b&&where=env%3Dprod&regex");
  REQUIRE(read);
  CHECK(*read == parameters{{"q", "a b"}, {"where", "env=prod"}, {"regex", ""}});
  CHECK(api::parse_saved_query("q=a+b&where=env%3Dprod"));
  CHECK(api::parse_saved_query(""));
  CHECK_FALSE(api::parse_saved_query("q=%zz"));
  const auto timed = api::parse_saved_query("q=x&from=5m");
  REQUIRE_FALSE(timed);
  CHECK(says(timed.error().what, "'from' is not allowed"));
  const auto whole = api::parse_saved_query("where=env%3Dprod&q=a%20b&q=c&not=d&regex=1&topic=web");
  REQUIRE(whole);
  CHECK(api::format_saved_query(*whole) == "topic=web&where=env%3Dprod&q=a%20b&q=c&not=d&regex=1");
}

TEST_CASE("alert link: the link opens the web UI with the rule's query", "[standing]") {
  alert_rule rule;
  rule.by = "app";
  const auto link = [&rule](const std::string& question, const std::string& value) {
    rule.question = question;
    return page_link("http://h:1", rule, value, 0, 60'000);
  };
  const std::string range = "&from=1970-01-01T00:00:00Z&to=1970-01-01T00:01:00Z";
  CHECK(link("audit=no&q=a%20b&where=env%3Dprod", "x&y") ==
        "http://h:1/ui/?q=a%20b&where=env%3Dprod&where=app%3Dx%26y" + range);
  CHECK(link("q=a.b&q=c&not=d%2B", "") ==
        "http://h:1/ui/?q=a%5C.b%7Cc&regex=true&not=d%5C%2B" + range);
  CHECK(link("topic=web", "") == "http://h:1/ui/?q=&topic=web" + range);
  rule.calc.function = "percent(status<500)";
  rule.calc.below = "99%";
  CHECK(link("q=a", "") == "http://h:1/ui/?q=a&where=status%3E%3D500" + range);
}

TEST_CASE("alert rule: the document is byte for byte the same as in released versions",
          "[standing]") {
  const std::string bytes =
      R"({"question":"q=x","over":"5m","more_than":3,"fewer_than":null,"by":"host","for":"0s",)"
      R"("delay":"15s","expect":[],"notify":["http://h/"],"settings":{},"template":"",)"
      R"("paused":false})";
  CHECK(to_json(parse_alert(bytes).value()) == bytes);
}

TEST_CASE(
    "alert rule: a rule that detects new patterns rejects settings that apply only to counting "
    "rules",
    "[standing]") {
  const auto rule = parse_alert(with_part(R"("new":"168h")"));
  REQUIRE(rule);
  CHECK(rule->condition() == "patterns not seen in 7d");
  CHECK(parse_alert(to_json(*rule)).value().new_within == rule->new_within);
  for (const std::string part : {R"("over":"5m")", R"("more_than":1)", R"("fewer_than":1)",
                                 R"("by":"host")", R"("for":"1m")", R"("delay":"1s")"}) {
    CHECK(says(why_refused(with_part(R"("new":"7d",)" + part)), "has no effect"));
  }
  for (const char* part : {R"("new":"59m")", R"("new":"31d")", R"("new":7)", R"("new":"soon")"}) {
    CHECK(why_refused(with_part(part)).starts_with("new: "));
  }
}
