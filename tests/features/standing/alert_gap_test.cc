// Tests that alerts ignore the gap, which is the time between a backup and the moment when the
// restored cluster resumes.
#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "features/standing/new_pattern_evaluator.h"

namespace {

using namespace oklog;
using namespace oklog::standing;

constexpr std::int64_t gap_ends_at = 1'728'000'000'000;

alert_rule rule_after_gap(const std::string& condition) {
  const auto rule = parse_alert(R"({"question":"q=x","notify":["http://a/"],)" + condition + "}");
  INFO(rule);
  REQUIRE(rule);
  return *rule;
}

TEST_CASE(
    "K42: after a restore, a count alert ignores lines timestamped between the backup and the "
    "restore") {
  alert_evaluator alert(rule_after_gap(R"("over":"1h","more_than":0)"), gap_ends_at);
  alert.skip_gap(gap_ends_at);
  alert.add({ulid::make(gap_ends_at - 1000, 1, 1), "", "x", true}, gap_ends_at);
  CHECK(alert.firing().empty());
  alert.add({ulid::make(gap_ends_at + 1000, 1, 2), "", "x"}, gap_ends_at + 1000);
  CHECK(alert.firing().size() == 1);
}

TEST_CASE("K42: an absence alert can fire only a full window after a restored cluster resumes") {
  alert_evaluator alert(rule_after_gap(R"("over":"1m","delay":"1s","fewer_than":1)"), gap_ends_at);
  alert.skip_gap(gap_ends_at);
  alert.pass_time(gap_ends_at + 59'000, gap_ends_at + 59'000, {});
  CHECK(alert.suspected_silent().empty());
  alert.pass_time(gap_ends_at + 62'000, gap_ends_at + 62'000, {});
  CHECK(alert.suspected_silent().size() == 1);
}

TEST_CASE(
    "K42: a pattern first seen between the backup and the restore is not reported as new, but a "
    "later pattern is") {
  constexpr std::int64_t day_ms = 86'400'000;
  new_pattern_evaluator alert(rule_after_gap(R"("new":"7d")"), gap_ends_at);
  alert.skip_gap(gap_ends_at);
  alert.note_first_line(gap_ends_at - 5 * day_ms);
  alert.add("the disk is full", gap_ends_at - 1000, gap_ends_at);
  alert.pass_time(gap_ends_at);
  CHECK(alert.firing().empty());
  alert.add("a certificate has expired", gap_ends_at + 1000, gap_ends_at + 1000);
  alert.pass_time(gap_ends_at + 1000);
  CHECK(alert.firing().size() == 1);
}

}  // namespace
