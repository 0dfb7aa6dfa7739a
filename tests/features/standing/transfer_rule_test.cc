#include "features/standing/transfer_rule.h"

#include <catch2/catch.hpp>

#include "oklog/api/saved_question.h"
#include "oklog/record/topic.h"

using namespace oklog;
using namespace oklog::standing;

TEST_CASE("transfer rule: an output's document specifies its query, destination and start time") {
  const auto rule = parse_transfer(
      R"({"question":"q=ERROR&where=env%3Dprod","from":"2026-12-20T21:00:00Z",)"
      R"("to":"es://search:9200/logs-%Y.%m.%d","settings":{"password.file":"/etc/es"}})");
  REQUIRE(rule);
  CHECK(rule->question == "q=ERROR&where=env%3Dprod");
  CHECK(unix_ms(rule->from) == 1797800400000);
  CHECK(rule->settings.at("password.file") == "/etc/es");
  CHECK_FALSE(rule->paused);
  const auto again = parse_transfer(to_json(*rule));
  REQUIRE(again);
  CHECK(to_json(*again) == to_json(*rule));
  CHECK(to_json(*rule) ==
        R"({"question":"q=ERROR&where=env%3Dprod","from":"2026-12-20T21:00:00Z",)"
        R"("to":"es://search:9200/logs-%Y.%m.%d","settings":{"password.file":"/etc/es"},)"
        R"("paused":false})");
}

TEST_CASE("transfer rule: each error message names the invalid key") {
  const auto why = [](const std::string& json) {
    const auto rule = parse_transfer(json);
    return rule ? std::string() : rule.error().what;
  };
  const std::string from = R"("from":"2026-12-20T21:00:00Z")";
  const std::string to = R"("to":"file:/x")";
  CHECK(why("{" + from + "," + to + "}").empty());
  CHECK(why("[]").find("JSON object") != std::string::npos);
  CHECK(why("{" + from + "}").starts_with("to: "));
  CHECK(why("{" + to + "}").starts_with("from: "));
  CHECK(why("{" + to + R"(,"from":"yesterday"})").starts_with("from: "));
  CHECK(why("{" + to + R"(,"from":"1930-01-01T00:00:00Z"})").starts_with("from: "));
  CHECK(why("{" + from + "," + to + R"(,"question":"q=(&regex=1"})").starts_with("question: "));
  CHECK(why("{" + from + "," + to + R"(,"question":"from=1h"})").starts_with("question: "));
  CHECK(why("{" + from + "," + to + R"(,"settings":{"user":1}})").starts_with("settings: "));
  CHECK(why("{" + from + "," + to + R"(,"paused":"yes"})").starts_with("paused: "));
  CHECK(why("{" + from + "," + to + R"(,"form":"x"})").find("unknown key") != std::string::npos);
}

TEST_CASE("transfer rule: the cluster's audit lines are sent only if the query names their topic") {
  const auto wants = [](const std::string& question) {
    return without_own_audit(api::parse_saved_query(question).value()).wants_topic(audit_topic);
  };
  CHECK_FALSE(wants("q=x"));
  CHECK_FALSE(wants("topic=web"));
  CHECK(wants("topic=" + std::string(audit_topic)));
}
