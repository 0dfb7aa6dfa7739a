// Tests that the verdict gives programs every code that applies, but states each fact once.
#include <catch2/catch.hpp>

#include "oklog/api/status_verdict.h"

namespace oklog::api {
namespace {

status_verdict verdict_of_two_nodes_with(const std::vector<notice>& warnings) {
  std::vector<node_report> reports{{"n1", "n1", "alive"}, {"n2", "n2", "alive"}};
  for (node_report& report : reports) {
    report.status.emplace().answers.emplace();
    report.status->attention = warnings;
  }
  return verdict_of(reports);
}

std::vector<std::string> problem_codes_of(const status_verdict& verdict) {
  const ordered_json j = verdict_json(verdict);
  REQUIRE(j["problems"].size() == j["problem_codes"].size());
  std::vector<std::string> codes;
  for (const auto& problem : j["problem_codes"]) codes.push_back(text_in(problem, "code"));
  return codes;
}

TEST_CASE("verdict: an older code is listed for programs, but is no further problem", "[api]") {
  const status_verdict verdict = verdict_of_two_nodes_with(
      {{"n3 is down", "member_needed", {{"id", "n3"}}},
       {"n3 is down", "member_dead", {{"id", "n3"}, {covered_by_key, "member_needed"}}}});
  CHECK(sentences_of(verdict) == std::vector<std::string>{"n3 is down"});
  CHECK(problem_codes_of(verdict) == std::vector<std::string>{"member_needed", "member_dead"});
  CHECK(verdict_json(verdict)["problems"][1] == "a problem above also has the code member_dead");
}

TEST_CASE("verdict: the symptoms of a full disk keep their codes", "[api]") {
  const status_verdict verdict =
      verdict_of_two_nodes_with({{"not ready", "not_ready"},
                                 {"stalled", "queue_stalled"},
                                 {"full", "disk_full", {{"explains", "not_ready"}}}});
  CHECK(sentences_of(verdict) == std::vector<std::string>{"full"});
  CHECK(problem_codes_of(verdict) ==
        std::vector<std::string>{"disk_full", "not_ready", "queue_stalled"});
}

}  // namespace
}  // namespace oklog::api
