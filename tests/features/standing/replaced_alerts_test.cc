#include "features/standing/replaced_alerts.h"

#include <catch2/catch.hpp>

namespace oklog::standing {
namespace {

std::string rule_asking(const std::string& question, const std::string& rest = R"("more_than":0)") {
  return R"({"question":")" + question + "\"," + rest + "}";
}

}  // namespace

TEST_CASE("K40: an alert keeps its state if its query is rewritten in an equivalent form",
          "[standing]") {
  const std::string before = rule_asking("topic=a&topic=b&q=x&where=env%3Dprod");
  for (const char* same :
       {"where=env=prod&q=x&topic=b&topic=a", "topic=a&topic=b&audit=no&q=x&where=env%3Dprod",
        "topic=a&topic=b&q=x&where=env%3Dprod&window=upgraded-nodes-only"}) {
    INFO(same);
    CHECK(watches_the_same(before, rule_asking(same)));
  }
  CHECK(watches_the_same(
      rule_asking("q=x"),
      rule_asking("q=x", R"("more_than":9,"over":"1h","paused":true,"notify":["http://a/"])")));
}

TEST_CASE("K40: an alert loses its state if its query, topics or grouping change", "[standing]") {
  const std::string before = rule_asking("topic=a&q=x");
  for (const char* other : {"q=x", "topic=b&q=x", "topic=a&topic=b&q=x", "topic=a&q=y",
                            "topic=a&q=x&i=1", "topic=a&not=x", "topic=a&q=x&where=env"}) {
    INFO(other);
    CHECK_FALSE(watches_the_same(before, rule_asking(other)));
  }
  for (const char* rest :
       {R"("more_than":0,"by":"user")", R"("new":"7d")", R"-("calc":"p95(took)","above":"2s")-"}) {
    INFO(rest);
    REQUIRE(parse_alert(rule_asking("topic=a&q=x", rest)));
    CHECK_FALSE(watches_the_same(before, rule_asking("topic=a&q=x", rest)));
  }
  CHECK_FALSE(watches_the_same(rule_asking("q=x"), rule_asking("q=x&audit=no")));
}

TEST_CASE(
    "K40: the last version of each recently replaced alert rule is found in the document history",
    "[standing]") {
  document::document_set all;
  const document::title of{"alert", "pay"};
  std::uint64_t clock = 0;
  const auto write = [&](const std::string& question, bool keeps_state) {
    document::edition next;
    if (const document::edition* const now = all.find(of)) next.before = now->at;
    next.text = rule_asking(question);
    next.deleted = question.empty();
    next.written_ms = ++clock;
    REQUIRE(all.write(of, next, ulid{1, clock}, keeps_state));
  };
  const auto replaced_since = [&](std::int64_t ms) {
    std::string questions;
    for (const replaced_rule& old : replaced_rules_in(all.history(of), ms)) {
      questions += old.rule.question + " ";
    }
    return questions;
  };
  write("q=removed", true);
  write("", true);
  write("q=first", true);
  write("q=edited", true);
  CHECK(replaced_since(0).empty());
  write("q=second", false);
  write("q=third", false);
  write("q=third", true);
  CHECK(replaced_since(5) == "q=second q=edited ");
  CHECK(replaced_since(6) == "q=second ");
}

}  // namespace oklog::standing
