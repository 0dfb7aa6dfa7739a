#include "cmd/oklog/source_print.h"

#include <catch2/catch.hpp>
#include <cstdlib>
#include <ctime>

using namespace oklog;
using namespace oklog::cmd;

namespace {

wall_time utc(const char* text) {
  return parse_rfc3339(text).value();
}

std::string told(const source_coverage& s) {
  ::setenv("TZ", "UTC", 1);
  ::tzset();
  return sources_text(s, utc("2026-12-22T12:03:05Z"));
}

}  // namespace

TEST_CASE(
    "sources: the summary shows the time up to which the result is complete, and which hosts are "
    "lagging",
    "[cmd]") {
  source_coverage s;
  CHECK(told(s).empty());

  s.hosts = 213;
  s.complete = 213;
  s.until = utc("2026-12-22T12:03:04.5Z");
  CHECK(told(s) == "the result is complete up to 12:03:04 for all 213 hosts");

  s.complete = 212;
  s.holding.push_back({"web7", 1208, utc("2026-12-22T11:40:12Z"), false});
  CHECK(told(s) ==
        "the result is complete up to 12:03:04 for 212 of 213 hosts; "
        "web7 has not yet delivered 1,208 lines written since 11:40:12");

  s.complete = 209;
  s.holding.push_back({"db\x1b[2J", 0, utc("2026-12-21T11:40:12Z"), true});
  s.holding.push_back({"new", 0, std::nullopt, false});
  s.more = 1;
  CHECK(told(s) ==
        "the result is complete up to 12:03:04 for 209 of 213 hosts; "
        "web7 has not yet delivered 1,208 lines written since 11:40:12; "
        "db\\x1b[2J has delivered lines only up to 2026-12-21 11:40:12 (its agent has not reported "
        "recently); new does not report its progress; and 1 more");
}

TEST_CASE(
    "sources: the completeness summary is worded correctly for a past time range and for a single "
    "host",
    "[cmd]") {
  source_coverage s{1, 1, utc("2026-12-22T11:00:00Z"), true, false, {}, 0};
  CHECK(told(s) == "the result is complete for 1 host");
  s.to_the_end = false;
  CHECK(told(s) == "the result is complete up to 11:00:00 for 1 host");
  s.late = true;
  CHECK(told(s) == "the result is complete only up to 11:00:00 for 1 host");
  s.late_hosts = {"web1"};
  CHECK(told(s) == "the result is complete only up to 11:00:00 for 1 host (web1)");
  s.hosts = s.complete = 9;
  s.late_hosts.emplace_back("db\x1b[2J");
  CHECK(told(s) ==
        "the result is complete only up to 11:00:00 for all 9 hosts (furthest behind: web1, "
        "db\\x1b[2J)");
  source_coverage none{1, 0, std::nullopt, false, false, {{"web1", 3, std::nullopt, false}}, 0};
  CHECK(told(none) == "web1 has not yet delivered 3 lines");
}
