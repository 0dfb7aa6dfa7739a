// Tests the rules of alerts on a calculated value, and when those alerts fire.
#include "features/standing/calc_limit.h"

#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "oklog/query/coverage.h"

namespace oklog::standing {
namespace {

std::string calc_answer(const std::string& unit, const std::string& rows) {
  return R"({"functions":[{"unit":")" + unit + R"("}],"rows":[)" + rows +
         R"(],"total":9,"coverage":)" + oklog::to_json(coverage(), query_stats()) + "}";
}

}  // namespace

TEST_CASE(
    "calc alerts: a rule must have exactly one function and one threshold, and errors name the "
    "invalid key") {
  const auto rule = parse_alert(R"j({"calc":"p95(took)","above":"2s"})j");
  REQUIRE(rule);
  CHECK(parse_alert(to_json(*rule)).value().condition() == "p95(took) above 2s in 5m");
  const auto wrong = [](const std::string& members) {
    const auto read = parse_alert("{" + members + "}");
    return read ? "" : read.error().what.substr(0, read.error().what.find(':'));
  };
  CHECK(wrong(R"("calc":"rate")") == "calc");
  CHECK(wrong(R"("calc":"rate,count","above":"1")") == "calc");
  CHECK(wrong(R"("calc":"rate","above":"1","below":"1")") == "calc");
  CHECK(wrong(R"("calc":"rate","above":"1","new":"7d")") == "calc");
  CHECK(wrong(R"("calc":"rate","below":"slow")") == "below");
  CHECK(wrong(R"("calc":"rate","more_than":1)") == "more_than");
  CHECK(wrong(R"("calc":"rate","above":"1","over":"25h")") == "over");
  CHECK(wrong(R"("above":"1","more_than":1)") == "above");
}

TEST_CASE(
    "calc alerts: the threshold is converted to the unit of the calculated value before they are "
    "compared") {
  const std::string rows =
      R"({"value":"a","lines":4,"results":[0.3]},{"value":"b","results":[0.25]},)"
      R"({"value":"c","results":[null]},{"others":true,"results":[0.1]},)"
      R"({"none":true,"results":[9]})";
  const calc_limit slow{"p95(took)", "250ms", ""};
  const calc_verdict high = judge_calc(slow, calc_answer("seconds", rows)).value();
  REQUIRE(high.breaches.size() == 1);
  CHECK(high.breaches[0].amount == "0.3s");
  CHECK_FALSE(high.values_left_out);
  CHECK_FALSE(high.lacks_fields);
  const calc_verdict low = judge_calc({"p95(took)", "", "0.3"}, calc_answer("", rows)).value();
  REQUIRE(low.breaches.size() == 1);
  CHECK(low.breaches[0].value == "b");
  CHECK(low.values_left_out);
  CHECK_FALSE(judge_calc(slow, calc_answer("", rows)));
  CHECK(judge_calc(slow, calc_answer("", R"({"results":[null]})")).value().lacks_fields);
}

TEST_CASE(
    "calc alerts: an alert fires after its `for` duration, and a partial query result cannot "
    "resolve it") {
  const alert_rule rule =
      parse_alert(R"({"calc":"rate","above":"1","over":"1m","for":"20s"})").value();
  std::int64_t now = 1'800'000'000'000;
  alert_evaluator e(rule, now);
  const auto fires_after = [&](int seconds, const calc_verdict& verdict) {
    for (int i = 0; i < seconds; i += 5) {
      now += 5000;
      e.take_verdict(verdict, now - 15'000, now);
    }
    return !e.firing().empty();
  };
  calc_verdict high;
  high.breaches.push_back({"", "2", 120});
  calc_verdict partial;
  partial.missing = "n2";
  CHECK_FALSE(fires_after(15, high));
  CHECK_FALSE(fires_after(5, {}));
  CHECK_FALSE(fires_after(15, high));
  REQUIRE(fires_after(10, high));
  CHECK(alert_state::decode(e.take_changes().encode()).value().alerts.at("=").amount == "2");
  CHECK(fires_after(300, partial));
  CHECK(fires_after(55, {}));
  CHECK_FALSE(fires_after(10, {}));
}

TEST_CASE("calc alerts: an alert that began with a partial result says so until it has been sent") {
  const alert_rule rule =
      parse_alert(R"j({"calc":"rate","above":"1","notify":["http://a/","http://b/"]})j").value();
  std::int64_t now = 1'800'000'000'000;
  alert_evaluator e(rule, now);
  const auto missing_after = [&](const std::vector<std::string>& gaps) {
    calc_verdict high;
    high.breaches.push_back({"", "2", 120});
    high.gaps = gaps;
    now += 5000;
    e.take_verdict(high, now - 15'000, now);
    return e.record("=").missing;
  };
  const std::vector<std::string> gaps{"n2 is down"};
  REQUIRE(missing_after(gaps) == gaps);
  REQUIRE(e.pending_notices().size() == 2);
  for (const pending_notice& notice : e.pending_notices()) {
    CHECK(missing_after({}) == gaps);
    e.mark_notified(notice);
  }
  CHECK(missing_after({}).empty());
}

TEST_CASE("calc alerts: the limit of a share must be a clear and reachable percentage") {
  for (const char* limit : {"5%", "5", "0.5 %", "0%"})
    CHECK(check_limit({"percent(a>1)", limit, ""}));
  for (const char* limit : {"0.05", "100%", "101", "-1%", "5s", "%"})
    CHECK_FALSE(check_limit({"percent(a>1)", limit, ""}));
  CHECK(check_limit({"percent(a>1)", "", "100%"}));
  CHECK_FALSE(check_limit({"percent(a>1)", "", "0%"}));
  CHECK_FALSE(parse_alert(R"({"more_than":1,"min_lines":20})"));
}

TEST_CASE("calc alerts: a group with too few lines neither fires nor resolves") {
  const alert_rule rule =
      parse_alert(R"j({"calc":"percent(a>1)","above":"5%","min_lines":20,"by":"app"})j").value();
  std::int64_t now = 1'800'000'000'000;
  alert_evaluator e(rule, now);
  alert_state journal;
  // Each call starts from the saved state, as another node would after a failover.
  const auto fires_after = [&](int minutes, const std::string& rows) {
    const calc_verdict verdict = judge_calc(rule.calc, calc_answer("percent", rows)).value();
    e = alert_evaluator(rule, now);
    e.load_state(journal);
    for (int i = 0; i < minutes; ++i) {
      now += 60'000;
      e.take_verdict(verdict, now - 15'000, now);
      journal.merge(e.take_changes());
    }
    return !e.firing().empty();
  };
  CHECK_FALSE(fires_after(10, R"({"value":"a","lines":19,"results":[100,19]})"));
  CHECK_FALSE(fires_after(10, R"({"value":"a","lines":20,"results":[5,1]})"));
  REQUIRE(fires_after(1, R"({"value":"a","lines":20,"results":[10,2]})"));
  CHECK(e.record("=a").amount == "10% (2 of 20)");
  CHECK(fires_after(30 * 60, R"({"value":"a","lines":19,"results":[0,0]})"));
  CHECK(fires_after(20 * 60, ""));
  CHECK(e.has_too_few_lines("=a"));
  SECTION("the alert resolves once enough healthy lines arrive") {
    CHECK_FALSE(fires_after(1, R"({"value":"a","lines":20,"results":[0,0]})"));
    CHECK(journal.alerts.at("=a").reason.empty());
  }
  SECTION("the alert resolves once its group has been absent for a day") {
    CHECK_FALSE(fires_after(5 * 60, ""));
    CHECK(journal.alerts.at("=a").reason == "group_vanished");
  }
}

}  // namespace oklog::standing
