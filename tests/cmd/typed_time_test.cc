// Times as people type them.
#include "cmd/oklog/typed_time.h"

#include <catch2/catch.hpp>
#include <cstdlib>
#include <ctime>

#include "cmd/oklog/query/stream_status.h"

using namespace oklog::cmd;

namespace {

struct in_zone {
  explicit in_zone(const char* name) {
    ::setenv("TZ", name, 1);
    ::tzset();
  }
  ~in_zone() {
    ::unsetenv("TZ");
    ::tzset();
  }
};

std::string begin_of(const char* text, oklog::wall_time at) {
  return typed_time(text, false, at).text;
}
std::string end_of(const char* text, oklog::wall_time at) {
  return typed_time(text, true, at).text;
}

// 2026-12-19 14:00 UTC, a Saturday.
constexpr oklog::wall_time now{std::chrono::seconds(1'797'688'800)};

}  // namespace

TEST_CASE("times: an hour alone is when the clock showed it last", "[cmd]") {
  const in_zone berlin("CET-1CEST,M3.5.0,M10.5.0/3");  // it is 15:00
  CHECK(begin_of("14:03", now) == "2026-12-19T13:03:00Z");
  CHECK(begin_of("15:00", now) == "2026-12-19T14:00:00Z");
  CHECK(begin_of("23:50", now) == "2026-12-18T22:50:00Z");
  const auto range = [](const char* begin, const char* end) {
    const std::string from = begin_of(begin, now);
    return from + " " + typed_end(end, from, now).text;
  };
  CHECK(range("14:00", "15:30") == "2026-12-19T13:00:00Z 2026-12-19T14:30:59.999Z");
  CHECK(range("17:00", "18:00") == "2026-12-18T16:00:00Z 2026-12-18T17:00:59.999Z");
  CHECK(range("23:50", "00:10") == "2026-12-18T22:50:00Z 2026-12-18T23:10:59.999Z");
  CHECK(range("14:00", "13:59") == "2026-12-19T13:00:00Z 2026-12-19T12:59:59.999Z");  // a mistake
  CHECK(range("14:00", "23:00") == "2026-12-19T13:00:00Z 2026-12-19T22:00:59.999Z");
  CHECK(range("1h", "now") == "1h now");
  CHECK(range("1h", "10:00") == "1h 2026-12-19T09:00:59.999Z");
  CHECK(range("yesterday", "10:00") == "2026-12-17T23:00:00Z 2026-12-18T09:00:59.999Z");
  CHECK(end_of("14:03:05", now) == "2026-12-19T13:03:05.999Z");
  CHECK(begin_of("today", now) == "2026-12-18T23:00:00Z");
  CHECK(begin_of("yesterday", now) == "2026-12-17T23:00:00Z");
  CHECK(end_of("yesterday", now) == "2026-12-18T22:59:59.999Z");
  CHECK(begin_of("25:00", now) == "25:00");
}

TEST_CASE("times: a day, a minute and a second by this machine's clock, as a whole", "[cmd]") {
  const in_zone berlin("CET-1CEST,M3.5.0,M10.5.0/3");
  const auto both = [](const char* text) { return begin_of(text, now) + " " + end_of(text, now); };
  CHECK(both("2026-12-19") == "2026-12-18T23:00:00Z 2026-12-19T22:59:59.999Z");
  CHECK(both("2026-12-19 10:00") == "2026-12-19T09:00:00Z 2026-12-19T09:00:59.999Z");
  CHECK(both("2026-07-01T10:00:05") == "2026-07-01T08:00:05Z 2026-07-01T08:00:05.999Z");
  CHECK(both("2026-10-25") == "2026-10-24T22:00:00Z 2026-10-25T22:59:59.999Z");  // of 25 hours
  CHECK(both("2026-10-25 02:30") == "2026-10-25T00:30:00Z 2026-10-25T01:30:59.999Z");  // twice
  CHECK(both("2026-03-29 02:30") != "2026-03-29 02:30 2026-03-29 02:30");              // never
}

TEST_CASE("times: a zone without summer time has plain days", "[cmd]") {
  const in_zone utc("UTC0");
  CHECK(begin_of("2026-07-01 10:00", now) == "2026-07-01T10:00:00Z");
  CHECK(end_of("2026-07-01", now) == "2026-07-01T23:59:59.999Z");
}

TEST_CASE("times: a second with its zone is meant whole, all else is the node's to read", "[cmd]") {
  CHECK(begin_of("2026-12-19T22:40:20Z", now) == "2026-12-19T22:40:20Z");
  CHECK(end_of("2026-12-19T22:40:20+01:00", now) == "2026-12-19T21:40:20.999Z");
  CHECK(end_of("2026-12-19T22:40:20.5Z", now) == "2026-12-19T22:40:20.5Z");
  for (const char* text :
       {"now", "5m", "7d", "2026-13-45", "2026-02-30", "2026-12-19 1", "bogus", ""}) {
    CHECK(end_of(text, now) == text);
  }
}

TEST_CASE("times: as logs and date print them", "[cmd]") {
  const in_zone berlin("CET-1CEST,M3.5.0,M10.5.0/3");
  const std::pair<const char*, const char*> rows[] = {
      {"2026-12-19 01:04:34,042", "2026-12-19T00:04:34.042Z"},  // Python
      {"2026-12-19 01:04:34.042", "2026-12-19T00:04:34.042Z"},
      {"2026-12-19T01:04:34,042123456+01:00", "2026-12-19T00:04:34.042Z"},  // date -Ins
      {"2026-12-19 01:04:34.042123456+01:00", "2026-12-19T00:04:34.042Z"},  // date --rfc-3339=ns
      {"2026-12-19T01:04:34+0100", "2026-12-19T00:04:34Z"},      // journalctl -o short-iso
      {"2026/12/19 01:04:34", "2026-12-19T00:04:34Z"},           // nginx, Go
      {"[19/Dec/2026:01:04:34 +0100]", "2026-12-19T00:04:34Z"},  // access logs
      {"19/Dec/2026:01:04:34 +0000", "2026-12-19T01:04:34Z"},
      {"Dec 19 01:04:34", "2026-12-19T00:04:34Z"},  // syslog
      {"Dec  1 01:04:34", "2026-12-01T00:04:34Z"},
      {"Dec 31 01:04:34", "2025-12-31T00:04:34Z"},               // of last year
      {"Sat Dec 19 01:04:34 CET 2026", "2026-12-19T00:04:34Z"},  // date
      {"Sat Dec 19 01:04:34 PM UTC 2026", "2026-12-19T13:04:34Z"},
      {"Sat, 19 Dec 2026 01:04:34 +0100", "2026-12-19T00:04:34Z"},  // date -R
      {"1797640474", "2026-12-19T00:34:34Z"},
      {"1797640474.5", "2026-12-19T00:34:34.5Z"},
      {"1797640474042", "2026-12-19T00:34:34.042Z"},
      {"yesterday 14:00", "2026-12-18T13:00:00Z"},
      {"14:00 yesterday", "2026-12-18T13:00:00Z"},
      {"today 9:30", "2026-12-19T08:30:00Z"},
      {"2:30pm", "2026-12-19T13:30:00Z"},
      {"5 minutes ago", "5m"},
      {"2y", "730d"},
      {"2 hours", "2h"},
      {"1 week ago", "7d"}};
  for (const auto& [typed, read] : rows) {
    INFO(typed);
    CHECK(begin_of(typed, now) == read);
  }
}

TEST_CASE("times: what could be two things is left for the error", "[cmd]") {
  const in_zone berlin("CET-1CEST,M3.5.0,M10.5.0/3");
  for (const char* text :
       {"01/02/2026", "2026", "12", "Dec", "may", "10:00 IST", "10:00 10:00", "13:00pm", "-05",
        "10:60", "2026-12-19 10:00 x9", "5", "5 ms", "01KDVH2KS93NYEK1R800000003"}) {
    INFO(text);
    CHECK(begin_of(text, now) == text);
  }
  CHECK(two_days("03/04/2026 14:03") == "2026-04-03 or 2026-03-04");
  CHECK(two_days("13/04/2026").empty());
}

TEST_CASE("times: as an end, a fraction is that moment, however it is written", "[cmd]") {
  const in_zone utc("UTC0");
  for (const char* text : {"2026-12-19T10:00:00,500Z", "2026-12-19T10:00:00.500Z",
                           "2026-12-19 10:00:00,5", "10:00:00.5", "1797674400.5"}) {
    INFO(text);
    CHECK(end_of(text, now) == "2026-12-19T10:00:00.5Z");
  }
  CHECK(end_of("1797674400", now) == "2026-12-19T10:00:00.999Z");
}

TEST_CASE("times: it is known where another moment could have been meant", "[cmd]") {
  const in_zone berlin("CET-1CEST,M3.5.0,M10.5.0/3");  // it is 15:00
  const auto guessed = [](const char* text) { return typed_time(text, false, now).guessed; };
  CHECK(guessed("23:50"));  // yesterday's
  CHECK(guessed("2026-10-25 02:30"));
  CHECK(guessed("Dec 31 10:00"));
  for (const char* text : {"14:00", "yesterday", "yesterday 14:00", "2026-12-19", "5m", "Dec 1"}) {
    INFO(text);
    CHECK_FALSE(guessed(text));
  }
  CHECK(typed_end("23:00", begin_of("14:00", now), now).guessed);  // still to come
  CHECK_FALSE(typed_end("14:30", begin_of("14:00", now), now).guessed);
}

TEST_CASE("stream: what it says of itself is no record", "[cmd]") {
  stream_status h("test");
  CHECK(h.take(""));
  CHECK(h.take(R"({"coverage":"partial","missing":["ingester a is not heard"]})"));
  CHECK(h.take(R"({"coverage":"full","missing":[]})"));
  CHECK(h.take("{nonsense"));
  CHECK_FALSE(h.take("01KDVH2KS93NYEK1R800000003 {\"a\":1}"));
}
