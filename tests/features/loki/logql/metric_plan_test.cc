// Tests the plans of metric queries, including their times, time buckets, subqueries, limits and
// JSON output.
#include <catch2/catch.hpp>
#include <cmath>

#include "features/loki/logql/metrics/series_key.h"
#include "metric_lines.h"

using namespace oklog;
using namespace oklog::logql;
using namespace oklog::logql::testing;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;

namespace {

sample_request only_question(std::string_view query, const evaluation_times& times = {}) {
  const metric_plan plan = plan_metric(query, times).value();
  REQUIRE(plan.questions().size() == 1);
  return plan.questions()[0];
}

std::string key_with_id(int id) {
  return key_of_labels({{"id", std::to_string(id)}});
}

result<metric_result> evaluate_table(const metric_plan& plan, const series_table& table,
                                     const std::atomic<bool>* cancelled = nullptr) {
  return plan.evaluate(std::vector{&table}, false, cancelled);
}

// Series n has 1 + n / 100 lines, all in the first second.
metric_lines numbered_series(int count) {
  metric_lines lines;
  for (int n = 0; n < count; ++n) {
    for (int i = 0; i <= n / 100; ++i) lines.add(1000, {{"app", "a"}}, "id=" + std::to_string(n));
  }
  return lines;
}

std::string metric_json(const metric_result& r) {
  std::string out;
  append_result_json(out, r);
  return out;
}

}  // namespace

TEST_CASE(
    "metric plan: the start time is rounded down and the end time up to a multiple of the step") {
  const metric_lines none;
  CHECK(none.over(70, 130, 60, "vector(1)") == "{} 60:1 120:1 180:1");
  CHECK(none.over(60, 120, 60, "2") == "{} 60:2 120:2");
  CHECK(none.over(-70, -70, 60, "2") == "{} -120:2 -60:2");
  CHECK(none.over(0, 11'001, 1, "2") ==
        "exceeded maximum resolution of 11,000 points per time series. Try increasing the value "
        "of the step parameter");
  CHECK(none.evaluate(R"(sum(rate({a="b"}[1s])) or vector(0))", {1, 22'001, 2}));
  CHECK_THAT(none.over(2, 1, 1, "2"), Contains("before start"));
  CHECK_THAT(none.over(1, 2, 0, "2"), Contains("step"));
  CHECK_THAT(metric_text(none.evaluate("2", {INT64_MIN, INT64_MAX, 1})), Contains("out of range"));
}

TEST_CASE(
    "metric plan: time buckets align with the range windows, and the time between windows is "
    "ignored") {
  const auto axis_of = [](const std::string& range) {
    return only_question(R"(rate({a="b"})" + range + ")", {1000, 3000, 1000}).axis;
  };
  CHECK(axis_of("[1s]") == series_axis{{1, 1001, 2001, 3001}, {true, true, true}});
  CHECK(axis_of("[1s] offset -1ms") == series_axis{{2, 1002, 2002, 3002}, {true, true, true}});
  CHECK(axis_of("[7ms]") ==
        series_axis{{994, 1001, 1994, 2001, 2994, 3001}, {true, false, true, false, true}});
  CHECK(axis_of("[1001ms]") ==
        series_axis{{0, 1000, 1001, 2000, 2001, 3001}, std::vector(5, true)});
  CHECK(axis_of("[200y] offset 200y").spans() == 5);
}

TEST_CASE(
    "metric plan: the grouping of a sum is pushed down to the scan only if that does not change "
    "the result") {
  const auto grouped = [](std::string_view query) { return only_question(query).summed_by; };
  CHECK(grouped(R"(sum by (y, x, y) (rate({a="b"}[1m])))").value().names ==
        std::vector<std::string>{"x", "y"});
  CHECK(grouped(R"(topk(1, sum(sum_over_time({a="b"} | unwrap v [1m]))))"));
  CHECK_FALSE(grouped(R"(sum(max_over_time({a="b"} | unwrap v [1m])))"));
  CHECK_FALSE(grouped(R"(avg(rate({a="b"}[1m])))"));
  CHECK_FALSE(grouped(R"(sum(rate({a="b"}[1m]) * 2))"));
}

TEST_CASE("metric plan: a repeated subquery is run only once") {
  only_question(R"(sum by (x, y) (rate({a="b"}[1m])) / sum by (y, x) (rate({a="b"}[60s])))");
  only_question(R"(quantile_over_time(0.9, {a="b"} | unwrap v [1m])
                   - quantile_over_time(0.1, {a="b"} | unwrap v [1m]))");
  CHECK(plan_metric(R"(rate({a="b"}[1m]) / rate({a="b"}[1m] offset 1h))", {})->questions().size() ==
        2);

  std::string query = R"(rate({a="b"}[1m]))";
  for (std::size_t n = 1; n < range_aggregations_max; ++n) query += R"( + rate({a="b"}[1m]))";
  only_question(query);
  CHECK_THAT(metric_lines().at(0, query + R"( + rate({a="b"}[1m]))"), Contains("at most 50"));
}

TEST_CASE("metric plan: a subquery round-trips through text, and invalid text is rejected") {
  const sample_request q = only_question(
      R"(sum without (x) (bytes_rate({a="b"} |= "c" [90s] offset 1s)))", {-5, 200'000, 60'000});
  const sample_request received = parse_saved_query(to_text(q)).value();
  CHECK(to_text(received) == to_text(q));
  CHECK(received.axis == q.axis);
  CHECK(received.needs == q.needs);
  for (const char* text : {"", "0 0 0 0", R"(0 0 0 0 {a="b"})", "0 0 0 0 vector(1)",
                           R"(0 0 0 -1 rate({a="b"}[1m]))", R"(0 99999 1 0 rate({a="b"}[1m]))"}) {
    CHECK_FALSE(parse_saved_query(text));
  }
}

TEST_CASE("metric plan: a result has at most 500 series, but intermediate results may have more") {
  const std::string by_id = R"(sum by (id) (count_over_time({app="a"} | logfmt [1s])))";
  CHECK(numbered_series(500).evaluate(by_id, {1000, 1000, 0})->all.size() == 500);
  const metric_lines lines = numbered_series(501);
  const auto refused = StartsWith("maximum of series (500) reached for a single query");
  CHECK_THAT(lines.at(1, by_id), refused);
  CHECK_THAT(lines.over(0, 3, 1, by_id + " * 2"), refused);
  CHECK(lines.at(1, "topk(1, " + by_id + ")") == R"({id="500"} 6)");
  CHECK(lines.at(1, "count(" + by_id + ")") == "{} 501");
}

TEST_CASE(
    "metric plan: if a result has too many series, the largest ones are kept with all their "
    "points") {
  const std::string by_id = R"(sum by (id) (count_over_time({app="a"} | logfmt [1s])))";
  const int count = GENERATE(600, 2100);
  const metric_result r = numbered_series(count).evaluate(by_id, {0, 2000, 1000}, true).value();
  CHECK(r.cut);
  REQUIRE(r.all.size() == series_max);
  for (const series& s : r.all) {
    const int id = std::stoi(s.labels.at(0).value);
    const int lines = 1 + id / 100;
    CHECK(id >= count - 600);
    CHECK(id >= 100);
    CHECK(s.points.at(0).value == lines);
  }
}

TEST_CASE(
    "metric plan: if the aggregated data exceeds a limit, the query fails with an error that names "
    "the limit") {
  const metric_plan plan =
      plan_metric(R"(quantile_over_time(1, {a="b"} | unwrap v [1m]))", {}).value();
  const auto refusal = [&](table_limits limits) {
    series_table table(plan.questions()[0].needs, limits);
    table.add(table.series_of(""), 0, 0, 1);
    return metric_text(evaluate_table(plan, table));
  };
  CHECK(refusal({}) == "{} 1");
  CHECK_THAT(refusal({.series = 0}), StartsWith("maximum of series (0) reached"));
  CHECK_THAT(refusal({.cells = 0}), Contains("0 points for its series"));
  CHECK_THAT(refusal({.bytes = 0}), Contains("0 MB for its series"));
  CHECK_THAT(refusal({.sample_bytes = 0}), Contains("0 MB for individual values"));
}

TEST_CASE("metric plan: a query with too many points is rejected before aggregation starts") {
  const metric_plan plan =
      plan_metric(R"(topk(1, count_over_time({a="b"}[1d])))", {0, 10'999, 1}).value();
  const sample_request& q = plan.questions()[0];
  series_table table(q.needs);
  for (int id = 0; id < 46'000; ++id) {
    table.add(table.series_of(key_with_id(id)), *q.axis.span_of(0), 0, 1);
  }
  CHECK_THAT(metric_text(evaluate_table(plan, table)), Contains("more than 500000000 points"));
}

// If each window were computed separately, these queries would add up or sort 60 million cells per
// series.
TEST_CASE("metric plan: a query with a long range window can be evaluated at 11,000 steps") {
  const auto [query, last] = GENERATE(table<std::string, double>({
      {R"(sum_over_time({a="b"} | unwrap v [1h]))", 60'494'500},
      {R"(min_over_time({a="b"} | unwrap v [1h]))", 0},
      {R"(quantile_over_time(0.5, {a="b"} | unwrap v [1h]))", 5499.5},
  }));
  const metric_plan plan = plan_metric(query, {0, 10'999, 1}).value();
  const sample_request& q = plan.questions()[0];
  series_table table(q.needs);
  for (int id = 0; id < 3; ++id) {
    const std::uint32_t number = table.series_of(key_with_id(id));
    for (int ms = 0; ms < 11'000; ++ms) table.add(number, *q.axis.span_of(ms), ms, ms);
  }
  const metric_result r = evaluate_table(plan, table).value();
  REQUIRE(r.all.size() == 3);
  CHECK(r.all[2].points.size() == 11'000);
  CHECK(r.all[2].points.back().value == last);
}

TEST_CASE("metric plan: an evaluation can be cancelled") {
  const metric_plan plan = plan_metric(R"(rate({a="b"}[1m]))", {}).value();
  const series_table table(plan.questions()[0].needs);
  std::atomic<bool> cancelled = false;
  CHECK(evaluate_table(plan, table, &cancelled));
  cancelled = true;
  CHECK(evaluate_table(plan, table, &cancelled).error().code == errc::cancelled);
}

TEST_CASE("metric plan: the JSON result has timestamps in seconds and sample values as strings") {
  const metric_lines none;
  CHECK(metric_json(*none.evaluate("1 + 1", {4050, 4050, 0})) ==
        R"("resultType":"scalar","result":[4.05,"2"])");
  CHECK(metric_json(*none.evaluate("vector(1) + vector(1)", {4000, 4000, 0})) ==
        R"("resultType":"vector","result":[{"metric":{},"value":[4,"2"]}])");
  CHECK(metric_json(*none.evaluate(R"(rate({a="b"}[1m]))", {0, 1, 1})) ==
        R"("resultType":"matrix","result":[])");
  const metric_result two{.all = {{{{"a", "\"\xff"}, {"b", ""}}, {{-1500, NAN}, {1, 0.1}}},
                                  {{}, {{1'700'000'000'123, -HUGE_VAL}}}}};
  CHECK(metric_json(two) == R"("resultType":"matrix","result":[{"metric":{"a":"\"�","b":""},)"
                            R"("values":[[-1.5,"NaN"],[0.001,"0.1"]]},)"
                            R"({"metric":{},"values":[[1700000000.123,"-Inf"]]}])");
}
