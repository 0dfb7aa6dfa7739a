// Tests how `oklog changes` treats failed units and other events in the logs of an ordinary server.
#include <catch2/catch.hpp>

#include "features/changes/counts/dated_names.h"
#include "features/changes/counts/line_facts.h"
#include "features/changes/wording/sentences.h"
#include "summary_selection.h"

namespace oklog::changes::failed_units_test {
namespace {

constexpr std::string_view segfault = "Main process exited, code=killed, status=11/SEGV";
constexpr std::string_view exit_result = "Failed with result 'exit-code'.";

line_flow unit_message(const std::string& unit, std::string_view message, int minute) {
  return {"systemd", unit + ".service: " + std::string(message), line_level::warn, 1, minute,
          minute + 1};
}

line_flow repeated(line_flow flow, double per_minute, int to = 30) {
  flow.per_minute = per_minute;
  flow.to = to;
  return flow;
}

std::string headlines(const std::vector<finding>& findings) {
  std::string text;
  for (const finding& f : findings) {
    text.append(text.empty() ? "" : "; ").append(f.service + ": " + title_text(f));
    if (!f.symptoms.empty()) text += " [" + headlines(f.symptoms) + "]";
  }
  return text;
}

// Adds services that log at a constant rate, and returns the findings and other new errors.
std::string reported(line_flows flows) {
  for (const char* service : {"web", "cart", "mail"}) flows.push_back({service, "served"});
  const report r = judge_flows(flows, overview_of_flows(flows));
  return headlines(r.findings) + (r.new_errors.empty() ? "" : " | " + headlines(r.new_errors));
}

std::string event_text(std::string_view line) {
  constexpr std::array kinds{"exit", "termination", "kill", "failure"};
  const std::optional<unit_event> event = unit_event_in(line);
  if (!event) return "";
  CHECK(may_be_unit_event(shape_of(line)));
  return event->unit + " " + kinds.at(static_cast<std::size_t>(event->kind));
}

TEST_CASE("changes: systemd's messages about a unit are recognized with or without a header") {
  CHECK(event_text("a.service: Failed with result 'signal'. pid=1") == "a.service failure");
  CHECK(event_text("Jan  2 12:00:00 web1 systemd[1]: pg@15-main.service: Watchdog timeout!") ==
        "pg@15-main.service kill");
  CHECK(event_text("a.service: Main process exited, code=dumped, status=6/ABRT") ==
        "a.service kill");
  CHECK(event_text("a.service: Main process exited, code=killed, status=15/TERM") ==
        "a.service termination");
  CHECK(event_text("a.service: Main process exited, code=exited, status=2/INVALIDARGUMENT") ==
        "a.service exit");
  CHECK(event_text("docker-4f1c2a9be7d04c55.scope: A process of this unit has been killed by the "
                   "OOM killer.") == "docker-*.scope kill");
  CHECK(event_text("sshd@7-10.0.0.1:22-10.0.0.2:5000.service: Failed with result 'timeout'.") ==
        "sshd@*.service failure");
  CHECK(event_text("system.slice: A process of this unit has been killed by the OOM killer.")
            .empty());
  CHECK(event_text("INFO the check saw a.service: Failed with result 'signal'.").empty());
}

TEST_CASE("changes: a crash ranks above a flood of new errors, and a failed job ranks below it") {
  CHECK(reported({{"mail", "no route", line_level::error, 50, 2},
                  unit_message("backup", exit_result, 10),
                  unit_message("shop", segfault, 20)}) ==
        "shop: crashed; mail: a new error; backup: failed");
}

TEST_CASE("changes: a unit's own errors and its silence are listed under its crash") {
  CHECK(reported({{"redis", "saved", line_level::info, 10, -150, 12},
                  {"redis", "crashed by signal", line_level::fatal, 1, 12, 13},
                  unit_message("redis-server", segfault, 12)}) ==
        "redis-server: crashed [redis: fell silent; redis: a new error]");
}

TEST_CASE("changes: a unit that obeys a request to stop has not failed") {
  const std::string_view stop = "Main process exited, code=exited, status=143/n/a";
  CHECK(reported({unit_message("shop", stop, 9), unit_message("shop", exit_result, 9)}).empty());
  CHECK(reported({unit_message("shop", stop, 9), unit_message("shop", exit_result, 10)}).empty());
  CHECK(reported({unit_message("shop", stop, 9), unit_message("shop", exit_result, 9),
                  unit_message("shop", exit_result, 10)}) == "shop: failed");
}

TEST_CASE("changes: a unit that fails all the time is reported only if that gets worse") {
  const line_flow often = repeated(unit_message("job", exit_result, -150), 0.1);
  CHECK(reported({often}).empty());
  CHECK(reported({repeated(unit_message("job", exit_result, -105), 1.0 / 60)}).empty());
  CHECK(reported({often, repeated(unit_message("job", exit_result, 15), 10)}) == "job: failed");
  CHECK(reported({often, unit_message("job", segfault, 15)}) == "job: crashed");
}

TEST_CASE("changes: an earlier crash loop does not hide a crash") {
  CHECK(reported({repeated(unit_message("shop", segfault, -70), 6, -66),
                  unit_message("shop", segfault, 20)}) == "shop: crashed");
  CHECK(reported({repeated(unit_message("shop", segfault, -40), 6)}) == "shop: crashed");
}

TEST_CASE("changes: a crash is reported even if there is too little history") {
  const line_flows flows{unit_message("shop", segfault, 20)};
  const report r = judge_flows(flows, overview_of_flows(flows));
  CHECK(r.history == history_state::too_little);
  CHECK(headlines(r.findings) == "shop: crashed");
}

TEST_CASE("changes: a dump of counters or memory is not a finding") {
  line_flows dump{{"cart", "<*> # (<*>) -> <*>", line_level::warn, 32, 28, 29}};
  for (const char* counter :
       {"unexpected_error_replies:<*>", "errorstat_OOM:count=<*>", "# Errors"})
    dump.push_back({"cart", counter, line_level::none, 1, 28, 29});
  CHECK(reported(dump).empty());
}

TEST_CASE("changes: a silence that still lasts ranks above a new kind of line") {
  const line_flow new_lines{"cart", "could not find a coupon", line_level::none, 30, 2};
  CHECK(reported({new_lines, {"cron", "tick", line_level::info, 1, -150, 18}}) ==
        "cron: fell silent; cart: a new kind of line");
}

TEST_CASE("changes: a service that continues under another name has not fallen silent") {
  const line_flows flows{{"/logs/a.log", "tick", line_level::info, 10, -150, 10},
                         {"a", "tick", line_level::info, 10, 10, 30, "source=/logs/a.log"}};
  CHECK_THAT(reported(flows), !Catch::Contains("silent"));
}

TEST_CASE("changes: only the dates in the names of files are ignored") {
  CHECK(without_dates("/logs/catalina.2027-01-02.log") == "/logs/catalina.*.log");
  CHECK(without_dates("/logs/postgresql-2027-01-02_000000.log") == "/logs/postgresql-*.log");
  CHECK(without_dates("/logs/2027/01/02/app2-20270102.1.log") == "/logs/*/app2-*.log");
  CHECK(without_dates("app_02-01-2027.log") == "app_*.log");
  for (const char* name : {"/logs/postgresql-15-main.log", "/logs/app-8080.log", "report-2027-01"})
    CHECK(without_dates(name) == name);
}

TEST_CASE("changes: a part of a timestamp is not a duration") {
  fact_reader reader;
  const auto durations = [&](std::string_view line) {
    return std::ranges::count_if(reader.read(line, nullptr), is_duration, &line_fact::kind);
  };
  CHECK(durations(R"({"attr":{"message":{"ts_sec":1798455000,"ts_usec":5000}}})") == 0);
  CHECK(durations(R"({"tv_usec":7,"tv_nsec":7,"startTime":{"nanos":7},"timestampMicros":7})") == 0);
  CHECK(durations("begin_sec=1798455000 begin_usec=5000") == 0);
  CHECK(durations("ts_sec=1798455000 query_usec=5000 cpuNanos=7 latency.nanos=7") == 3);
}

}  // namespace
}  // namespace oklog::changes::failed_units_test
