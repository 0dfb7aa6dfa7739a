#include "oklog/query/field_condition.h"

#include <catch2/catch.hpp>

using namespace oklog;

namespace {

const label_set web_labels(std::vector<label>{{"host", "web1"}, {"level", "WARNING"}});
const label_set no_labels;

truth truth_of(const char* condition, std::string_view text, const label_set* labels,
               bool ignore_case = false) {
  field_reader reader;
  const auto c = field_condition::make(condition, ignore_case);
  INFO(condition);
  REQUIRE(c);
  return c->holds(reader, {"api", labels}, text);
}

bool holds_for(const char* condition, std::string_view text, bool ignore_case = false) {
  INFO(condition << " of " << text);
  const truth t = truth_of(condition, text, &no_labels, ignore_case);
  CHECK(t != truth::unknown);
  return t == truth::yes;
}

std::string reason_against(const char* condition) {
  const auto c = field_condition::make(condition, false);
  return c ? "" : c.error().what;
}

field_condition condition_of(const char* condition, bool ignore_case = false) {
  return field_condition::make(condition, ignore_case).value();
}

using word_list = std::vector<std::string>;

}  // namespace

TEST_CASE(
    "A field condition is checked against the labels first and then against the line's text") {
  CHECK(truth_of("host=web1", R"({"host":"db1"})", &web_labels) == truth::yes);
  CHECK(truth_of("host=db1", R"({"host":"db1"})", &web_labels) == truth::no);
  CHECK(truth_of("text.host=db1", R"({"host":"db1"})", &web_labels) == truth::yes);
  CHECK(truth_of("label.status", R"({"status":502})", &web_labels) == truth::no);
  CHECK(truth_of("status=502", R"({"status":502})", &web_labels) == truth::yes);
  CHECK(truth_of("topic=api", "topic=web", &web_labels) == truth::yes);
  CHECK(truth_of("text.topic=web", "topic=web", &web_labels) == truth::yes);
}

TEST_CASE(
    "A field condition is evaluated without reading the line if the labels determine the result") {
  field_reader reader;
  CHECK(condition_of("host=web1").holds(reader, {"api", &web_labels}) == truth::yes);
  CHECK(condition_of("host!=web1").holds(reader, {"api", &web_labels}) == truth::no);
  CHECK(condition_of("status=502").holds(reader, {"api", &web_labels}) == truth::unknown);
  CHECK(condition_of("label.status").holds(reader, {"api", &web_labels}) == truth::no);
  CHECK(condition_of("!label.status").holds(reader, {"api", &web_labels}) == truth::yes);
  CHECK(condition_of("level>=warn").holds(reader, {"api", &web_labels}) == truth::yes);
}

TEST_CASE(
    "K28: if a line's labels are unknown, a condition can be evaluated only if the line contains "
    "the field") {
  CHECK(truth_of("status=502", "status=502", nullptr) == truth::yes);
  CHECK(truth_of("status=502", "status=200", nullptr) == truth::no);
  CHECK(truth_of("status=502", "none", nullptr) == truth::unknown);
  CHECK(truth_of("status!=502", "none", nullptr) == truth::unknown);
  CHECK(truth_of("label.status", "status=502", nullptr) == truth::unknown);
  CHECK(truth_of("text.status!=502", "none", nullptr) == truth::yes);
  CHECK(truth_of("level=error", "none", nullptr) == truth::no);
}

TEST_CASE("The = operator compares values as text") {
  CHECK(holds_for("status=502", R"({"status":502})"));
  CHECK(holds_for("status=502", R"({"status":"502"})"));
  CHECK_FALSE(holds_for("status=502", R"({"status":502.0})"));
  CHECK_FALSE(holds_for("status=502", R"({"status":5.02e2})"));
  CHECK(holds_for("name=Zoë", R"({"name":"Zo\u00eb"})"));
  CHECK(holds_for("name=ZOË", R"({"name":"zoë"})", true));
  CHECK_FALSE(holds_for("name=ZOË", R"({"name":"zoë"})"));
  CHECK(holds_for("x=", R"({"x":""})"));
  CHECK_FALSE(holds_for("x=", R"({"x":null})"));
  CHECK(holds_for(" status = 502", "status=502"));
  CHECK(holds_for("\"odd name\"=x", R"({"odd name":"x"})"));
}

TEST_CASE("The != and !~ operators match if the field is missing or none of its values match") {
  CHECK(holds_for("status!=502", "none"));
  CHECK(holds_for("tags!=db", R"({"tags":["web","api"]})"));
  CHECK_FALSE(holds_for("tags!=web", R"({"tags":["web","api"]})"));
  CHECK_FALSE(holds_for("tags!~^we", R"({"tags":["web","api"]})"));
  CHECK(holds_for("!status", "none"));
  CHECK(holds_for("user", R"({"user":{"id":7}})"));
  CHECK(holds_for("tags", R"({"tags":[]})"));
  CHECK_FALSE(holds_for("x", R"({"x":null})"));
}

TEST_CASE("The ~ operator matches a regex anywhere in the value") {
  CHECK(holds_for("status~^5", R"({"status":502})"));
  CHECK(holds_for("status~^(500|502)$", R"({"status":502})"));
  CHECK_FALSE(holds_for("status~^(500|502)$", R"({"status":5020})"));
  CHECK(holds_for("path~orders", "path=/api/orders/7"));
}

TEST_CASE("The < and > operators compare quantities of the same kind, such as two durations") {
  CHECK(holds_for("status>=500", R"({"status":"502"})"));
  CHECK_FALSE(holds_for("status>=500", R"({"status":"failed"})"));
  CHECK(holds_for("took>250ms", "took=1.5s"));
  CHECK_FALSE(holds_for("took>250ms", "took=382.1"));
  CHECK(holds_for("size>3KiB", "size=3073"));
  CHECK(holds_for("severity>=warn", "severity=ERROR"));
  CHECK_FALSE(holds_for("x<5", "none"));
}

TEST_CASE("A condition on the log level matches every spelling of that level") {
  CHECK(holds_for("level=warn", "level=WARNING msg=x"));
  CHECK(holds_for("level=WARNING", R"({"level":40})"));
  CHECK(holds_for("level>=warn", "2026-12-20 10:00:00 ERROR full"));
  CHECK(holds_for("level~^(WARN|error)$", "E0312 09:14:07.000111 1 a.go:41] gone"));
  CHECK(holds_for("!level", "nothing happened"));
  CHECK(holds_for("level!=error", "nothing happened"));
  CHECK(holds_for("level=audit", R"({"level":"audit"})"));
}

TEST_CASE("An invalid condition is rejected with a reason") {
  CHECK(reason_against("=x").find("expected NAME=VALUE") != std::string::npos);
  CHECK(reason_against("odd name=x").find("double quotes") != std::string::npos);
  CHECK(reason_against("\"odd=x").find("the name has no closing quote") != std::string::npos);
  CHECK(reason_against("!a=b").find("NAME!=VALUE") != std::string::npos);
  CHECK(reason_against("took>fast").find("a duration") != std::string::npos);
  CHECK(reason_against("took>1,234").find("parsing 'where': took>1,234: ") == 0);
  CHECK(reason_against("a~(").find("missing closing )") != std::string::npos);
}

TEST_CASE("K22: a condition does not skip blocks based on text that a logger may have escaped") {
  CHECK(condition_of("path=/api/orders").needed() ==
        std::vector<needed_literal>{{{"orders"}, {"orders"}, true}});
  CHECK(condition_of("path=/api/orders").words() == word_list{"api", "orders"});
  CHECK(condition_of("name=Zoë").needed().empty());
  CHECK(condition_of("trace_id=4BF92f35").needed().at(0).in_ascii == word_list{"4bf92f35"});
  CHECK(condition_of("trace_id=4BF92f35").words() == word_list{"4BF92f35"});
  CHECK(condition_of("status=502").needed().empty());
  CHECK(condition_of("status=502").words() == word_list{"502"});
  CHECK(condition_of("path~^/api/orders").words() == word_list{"api", "order"});
  CHECK(condition_of("path~^/api/orders").words_in_any_case());
  CHECK(condition_of("path~orders|carts").words().empty());
  CHECK(condition_of("user.id=7").words() == word_list{"id"});
  CHECK(condition_of("q=milkshake", true).words() == word_list{"mil", "ha"});
  for (const char* nothing :
       {"path!=/api/orders", "path!~orders", "!orders", "level=error", "level", "status>=50000",
        "label.host=production", "topic=production"}) {
    INFO(nothing);
    CHECK(condition_of(nothing).needed().empty());
    CHECK(condition_of(nothing).words().empty());
  }
}
