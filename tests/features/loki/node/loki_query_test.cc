// Tests how Loki's query routes parse requests and reject invalid ones.
#include <catch2/catch.hpp>

#include "features/loki/logql/syntax/parser.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/loki_query_api.h"
#include "features/loki/routes/request.h"
#include "http/served.h"
#include "oklog/http/url.h"
#include "oklog/record/topic.h"

namespace oklog::api::loki {

using namespace std::chrono_literals;

namespace {

using url_parameters = std::vector<http::parameter>;

// Records each request and responds with 204.
struct noting_services final : log_service, metric_service {
  env::awaitable<result<>> answer_logs(const log_query_request& q, http::responder& out) override {
    logs = q;
    return out.send(204, "");
  }
  env::awaitable<result<>> tail(const tail_request& q, const http::request&,
                                http::responder& out) override {
    tailed = q;
    return out.send(204, "");
  }
  env::awaitable<result<>> answer_metric(const metric_request& q, http::responder& out) override {
    times = q.times;
    return out.send(204, "");
  }

  log_query_request logs;
  tail_request tailed;
  logql::evaluation_times times;
};

struct query_server {
  query_server() { add_query_routes(web.routes, asked, asked, web.here.env().clock); }

  http::reply get(const std::string& path, const url_parameters& params,
                  const std::string& headers = "") {
    return web.ask(http::get(path + "?" + http::format_query(params), headers));
  }
  http::reply post(const std::string& target, const std::string& type, const std::string& body) {
    return web.ask("POST " + target + " HTTP/1.1\r\nHost: server\r\nConnection: close\r\n" +
                   "Content-Type: " + type + "\r\nContent-Length: " + std::to_string(body.size()) +
                   "\r\n\r\n" + body);
  }

  noting_services asked;
  http::served web;
};

const std::string range_path = "/loki/api/v1/query_range";
const std::string tail_path = "/loki/api/v1/tail";
const http::parameter fixed_loki_lines{"query", R"({app="web"})"};
const http::parameter some_metric{"query", R"(rate({app="web"}[1m]))"};
const wall_time loki_noon = from_unix_ms(1'700'000'000'000);

result<time_range> range_given(url_parameters params) {
  http::request r;
  r.query = std::move(params);
  return request::read(r, loki_noon).value().range();
}

logql::log_query log_query_of(std::string_view text) {
  return std::get<logql::log_query>(logql::parse(text).value());
}

}  // namespace

TEST_CASE("Loki requests: a time may be given in seconds, in nanoseconds or in RFC 3339", "[api]") {
  const auto start = [](const char* text) { return range_given({{"start", text}}).value().start; };
  CHECK(start("1600000000") == from_unix_ms(1'600'000'000'000));
  CHECK(start("1600000000.25") == from_unix_ms(1'600'000'000'250));
  CHECK(start("1600000000000000007") == wall_time(1'600'000'000'000'000'007ns));
  CHECK(start("16000000000") == wall_time(16s));
  CHECK(start("2020-09-13T14:26:40.5+02:00") == from_unix_ms(1'600'000'000'500));
  CHECK(start("-5") == wall_time());
  CHECK(range_given({{"end", "9999999999"}}).value().end > loki_noon);
  for (const char* invalid : {"soon", "1h", "1.2.3", "99999999999999999999"}) {
    CHECK(!range_given({{"start", invalid}}));
  }
}

TEST_CASE("Loki requests: `since` is counted back from `end`, or from now if `end` is omitted",
          "[api]") {
  CHECK(range_given({}).value().start == loki_noon - 1h);
  CHECK(range_given({{"start", ""}, {"end", ""}}).value().end == loki_noon);
  CHECK(range_given({{"end", "1699990000"}, {"since", "1d"}}).value().start ==
        loki_noon - 10'000s - 24h);
  CHECK(range_given({{"end", "1800000000"}, {"since", "5m"}}).value().start == loki_noon - 5min);
}

TEST_CASE("Loki queries: the request's parameters and headers are passed on to the node", "[api]") {
  query_server s;
  REQUIRE(s.get(range_path, {fixed_loki_lines, {"cachebust", "1"}}).status() == 204);
  CHECK(s.asked.logs.limit == 100);
  CHECK(!s.asked.logs.forward);
  CHECK(s.asked.logs.encoding == logql::line_encoding::flat);
  CHECK(!s.asked.logs.by.accepts_cut);
  s.get(range_path,
        {fixed_loki_lines, {"limit", "5000"}, {"direction", "FORWARD"}, {"interval", "1.5"}},
        "X-Loki-Response-Encoding-Flags: other, categorize-labels\r\nX-Scope-OrgID: a|b\r\n"
        "X-Query-Tags: Feature=x,Source=grafana-lokiexplore-app\r\n");
  CHECK(s.asked.logs.limit == 5000);
  CHECK(s.asked.logs.forward);
  CHECK(s.asked.logs.interval == 1500ms);
  CHECK(s.asked.logs.encoding == logql::line_encoding::categorized);
  CHECK(s.asked.logs.by.tenants == std::vector<std::string>{"a", "b"});
  CHECK(s.asked.logs.by.accepts_cut);
  s.get("/api/prom/query", {fixed_loki_lines, {"regexp", "a+"}});
  CHECK(s.asked.logs.encoding == logql::line_encoding::legacy);
  CHECK(s.asked.logs.lines.stages.size() == 1);
}

TEST_CASE("Loki queries: form parameters override the URL, and either may hold a 128 KiB query",
          "[api]") {
  query_server s;
  const std::string form = "application/x-www-form-urlencoded; charset=utf-8";
  const std::string frame = R"({app="web"} |= "")";
  http::parameter longest{"query", frame};
  longest.value.insert(frame.size() - 1, logql::query_bytes_max - frame.size() - 1, '%');
  const std::string body = http::format_query({longest, {"limit", "7"}});
  CHECK(s.post(range_path + "?limit=8&direction=forward", form, body).status() == 204);
  CHECK(s.asked.logs.limit == 7);
  CHECK(s.asked.logs.forward);
  CHECK(s.get(range_path, {longest}).status() == 204);
  longest.value += "  ";
  CHECK(s.get(range_path, {longest}).status() == 400);
  CHECK(s.post(range_path, form, body + body).status() == 413);
  CHECK(s.post(range_path, form, "query=%zz").status() == 400);
  CHECK(s.post(range_path, "application/json", "{}").has("x-www-form-urlencoded"));
}

TEST_CASE("Loki queries: metrics are evaluated at multiples of the step", "[api]") {
  query_server s;
  const auto times = [&](const std::string& path, url_parameters params) {
    params.push_back(some_metric);
    REQUIRE(s.get(path, params).status() == 204);
    return std::array{s.asked.times.first_ms, s.asked.times.last_ms, s.asked.times.step_ms};
  };
  using ms = std::array<std::int64_t, 3>;
  CHECK(times(range_path, {{"start", "70"}, {"end", "130"}, {"step", "1m"}}) ==
        ms{60'000, 180'000, 60'000});
  CHECK(times(range_path, {{"start", "60"}, {"end", "120"}, {"step", "0.5"}, {"limit", "9999"}}) ==
        ms{60'000, 120'000, 500});
  CHECK(times(range_path, {{"start", "0"}, {"end", "3600"}})[2] == 14'000);
  CHECK(times(range_path, {{"start", "0"}, {"end", "10"}})[2] == 1000);
  CHECK(times("/loki/api/v1/query", {{"time", "70.5"}}) == ms{70'500, 70'500, 0});
}

TEST_CASE("Loki queries: error messages contain the phrases that Loki clients match on", "[api]") {
  query_server s;
  const auto refused = [&](const std::string& path, const url_parameters& params) {
    const http::reply r = s.get(path, params);
    CHECK(r.status() == 400);
    CHECK(r.has("Content-Type: text/plain"));
    return r.body();
  };
  using Catch::StartsWith;
  CHECK_THAT(refused(range_path, {}), StartsWith("parse error"));
  CHECK(
      refused(range_path, {fixed_loki_lines, {"limit", "5001"}}) ==
      "max entries limit per query exceeded, limit > max_entries_limit_per_query (5001 > 5000)\n");
  CHECK_THAT(refused(range_path, {fixed_loki_lines, {"limit", "0"}}), StartsWith("limit must be"));
  CHECK_THAT(refused(range_path, {fixed_loki_lines, {"direction", "left"}}),
             StartsWith("invalid dir"));
  CHECK_THAT(refused(range_path, {fixed_loki_lines, {"start", "9"}, {"end", "8"}}),
             StartsWith("end "));
  CHECK_THAT(refused(range_path, {fixed_loki_lines, {"interval", "-1"}}), StartsWith("interval"));
  CHECK_THAT(refused(range_path, {some_metric, {"step", "0"}}), StartsWith("zero or negative"));
  CHECK_THAT(refused(range_path, {some_metric, {"step", "NaN"}}), StartsWith("could not parse"));
  CHECK_THAT(refused(range_path, {some_metric, {"step", "100ms"}}),
             StartsWith("exceeded maximum resolution of 11,000 points"));
  CHECK_THAT(refused("/loki/api/v1/query", {fixed_loki_lines}), StartsWith("log queries are not"));
  CHECK_THAT(refused("/api/prom/query", {some_metric}),
             StartsWith("this endpoint supports only log queries"));
  CHECK_THAT(refused(tail_path, {some_metric}),
             StartsWith("this endpoint supports only log queries"));
  CHECK_THAT(refused(tail_path, {fixed_loki_lines, {"delay_for", "6"}}), StartsWith("delay_for"));
  CHECK_THAT(refused(tail_path, {fixed_loki_lines}), StartsWith("this path requires a WebSocket"));
  CHECK(refused(range_path, {fixed_loki_lines, {"direction", "timeout"}}) ==
        "invalid direction 'time-out'\n");
}

TEST_CASE("Loki errors: an error message mentions a timeout only if the query really timed out",
          "[api]") {
  CHECK(error_message(fail(errc::invalid, "TimeOut, timed out\x1b[0m \xff")) ==
        "Time-Out, timed-out?[0m \uFFFD");
  CHECK(error_message(fail(errc::timeout, "it timed out")) == "it timed out");
  CHECK(error_message(fail(errc::invalid, std::string(100'000, 'x'))).size() < 5000);
}

TEST_CASE("Loki answers: missing data is reported as warnings alongside the result", "[api]") {
  coverage covered;
  covered.state = coverage_state::degraded;
  covered.missing = {{gap_kind::node_failed, "n2 did not answer"}};
  CHECK(warnings_of(covered).empty());
  covered.state = coverage_state::partial;
  response_cost cost{{}, 500ms, 3};
  cost.stats.text_bytes = 100;
  cost.stats.records_matched = 4;
  CHECK(result_answer(R"("result":[])", cost, warnings_of(covered)) ==
        R"({"status":"success","data":{"result":[],"stats":{"summary":{)"
        R"("bytesProcessedPerSecond":200,"linesProcessedPerSecond":8,"totalBytesProcessed":100,)"
        R"("totalLinesProcessed":4,"execTime":0.5,"queueTime":0,"totalEntriesReturned":3}}},)"
        R"("warnings":["partial: n2 did not answer"]})"
        "\n");
  covered.missing.resize(500, {gap_kind::other, "another"});
  CHECK(warnings_of(covered).back().text() == "partial: and 480 more");
}

TEST_CASE("Loki queries: the engine searches only the topics that the client may read", "[api]") {
  const time_range range{loki_noon, loki_noon + 2ms};
  const auto engine = [&](const asker& by, std::string_view text) {
    return to_engine_query(by, log_query_of(text), range).value().asked;
  };
  const asker admin;
  const query all = engine(admin, R"({app="web"})");
  CHECK(all.from == ulid::lowest(1'700'000'000'000));
  CHECK(all.to == ulid::highest(1'700'000'000'001));
  CHECK(all.wants_topic("db"));
  CHECK(!all.wants_topic(audit_topic));
  CHECK(!engine(admin, R"({topic=~"oklog-.+"})").wants_topic(audit_topic));
  CHECK(engine(admin, R"({topic="oklog-audit"})").wants_topic(audit_topic));

  auto reader = std::make_shared<access::principal>();
  reader->role = access::role::read;
  CHECK(!engine({reader}, R"({topic="oklog-audit"})").wants_topic(audit_topic));
  reader->topics = access::topic_limit({"web"});
  CHECK(engine({reader}, R"({app="web"})").wants_topic("web"));
  CHECK(!engine({reader}, R"({topic="db"})").wants_topic("db"));
}

}  // namespace oklog::api::loki
