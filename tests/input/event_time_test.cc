#include "input/event_time.h"

#include <array>
#include <catch2/catch.hpp>
#include <cstdio>
#include <string>
#include <vector>

#include "oklog/base/prng.h"
#include "oklog/base/time.h"

namespace oklog::input {
namespace {

std::uint64_t at(const char* rfc3339) {
  return static_cast<std::uint64_t>(unix_ms(parse_rfc3339(rfc3339).value()));
}
std::string shown(std::uint64_t ms) {
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(ms)));
}
std::shared_ptr<const time_zone> in_zone(int minutes) {
  return std::make_shared<const time_zone>(minutes);
}
std::string date_of(const std::string& line) {
  event_time times(at("2026-12-31T00:00:00Z"));
  const auto ms = times.own_date(line);
  return ms ? shown(*ms) : "none";
}

}  // namespace

TEST_CASE("event time: the timestamps of common loggers are parsed at the start of a line",
          "[input]") {
  const std::vector<std::string> same_second{
      "2026-12-21T06:45:07Z started",
      "2026-12-21t06:45:07z started",
      "2026-12-21 06:45:07 started",
      "2026-12-21T07:45:07+01:00 started",
      "2026-12-21 12:15:07 +0530 started",
      "2026-12-21T01:45:07-05 started",
      "2026-12-21 06:45:07 UTC [4711] LOG:  started",
      "2026-12-21 03:45:07 -03 [4711] LOG:  started",
      "[2026-12-21 06:45:07] started",
      "[2026-12-21T06:45:07Z INFO  server] started",
      "\x1b[2m2026-12-21T06:45:07Z\x1b[0m \x1b[32m INFO\x1b[0m started",
      "2026/12/21 06:45:07 [error] 42#42: *1 open() failed",
      "2026/12/21-06:45:07 7f12 [db/db_impl.cc:230] Shutdown",
      "2026-12-21 06:45:07, Info  CBS  started",
      "20261221T064507Z started",
      "20261221-6:45:7:0|Step|started",
      "26/12/21 06:45:07 INFO storage.BlockManager: started",
      "261221 064507 148 INFO dfs.DataNode: started",
      "261221  6:45:07 [Note] started",
      "Dec 21 06:45:07 web1 sshd[42]: started",
      "<34>Dec 21 06:45:07 web1 sshd[42]: started",
      "<165>1 2026-12-21T06:45:07Z web1 sshd 42 - - started",
      "Dec 21 2026 06:45:07: %ASA-6-302013: started",
      "2026 Dec 21 06:45:07 switch started",
      "Dec 21 06:45:07 2026 started",
      "Mon Dec 21 06:45:07 2026 started",
      "Mon Dec 21 06:45:07 UTC 2026 started",
      "Mon, 21 Dec 2026 06:45:07 GMT started",
      "[Mon Dec 21 06:45:07 2026] [notice] started",
      "Dec 21, 2026 6:45:07 AM com.example.Server start",
      std::string("Dec 21, 2026, 6:45:07\xE2\x80\xAF") + "AM com.example.Server start",
      "21-Dec-2026 06:45:07 INFO [main] started",
      "[21-Dec-2026 06:45:07 UTC] PHP Warning:  started",
      "[21/Dec/2026:06:45:07 +0000] GET /",
      "10.1.2.3 - - [21/Dec/2026:06:45:07 +0000] \"GET / HTTP/1.1\" 200 1",
      "2001:db8::1 - \"a user\" [21/Dec/2026:07:45:07 +0100] \"GET / HTTP/1.1\" 200 1",
      "a.example:443 10.1.2.3 - [x] [21/Dec/2026:06:45:07 +0000] \"GET /\" 200 1",
      "4711:M 21 Dec 2026 06:45:07 * Ready to accept connections",
      "[4711] 21 Dec 06:45:07 * The server is now ready",
      "I1221 06:45:07 1 main.go:12] started",
      "E20261221 06:45:07 1 main.cc:12] started",
      "12-21 06:45:07  1234  1234 I Tag: started",
      "1797835507 started",
      "- 1797835507 started",
      "type=SYSCALL msg=audit(1797835507:42): arch=c000003e",
      "WARNING 2026-12-21 06:45:07 views started",
      "[INFO ] [2026-12-21 06:45:07] started",
      "I, [2026-12-21T06:45:07 #42]  INFO -- : started",
      "=INFO REPORT==== 21-Dec-2026::06:45:07 ===",
      "# Time: 2026-12-21T06:45:07Z",
  };
  for (const std::string& line : same_second) {
    INFO(line);
    CHECK(date_of(line) == "2026-12-21T06:45:07Z");
  }
}

TEST_CASE("event time: a line gets its own time after any number of undated lines", "[input]") {
  for (const char* line : {"4711:M 21 Dec 2026 06:45:07 * Ready", "- - - [21/Dec/2026:06:45:07] x",
                           "type=SYSCALL msg=audit(1797835507:42): arch=c000003e"}) {
    INFO(line);
    event_time times(at("2026-12-31T00:00:00Z"));
    event_time pushed = times;
    pushed.limit_search();
    for (int i = 0; i < 300; ++i) CHECK((!times.own_date("used:0") && !pushed.own_date("used:0")));
    CHECK(shown(times.own_date(line).value_or(0)) == "2026-12-21T06:45:07Z");
    CHECK(!pushed.own_date(line));
  }
}

TEST_CASE("event time: less common timestamp formats are parsed at the start of a line",
          "[input]") {
  const std::vector<std::string> same_second{
      "\uFEFF2026-12-21 06:45:07 started",
      "2026-12-21 07:45:07 CET started",
      "2026-12-21\t06:45:07\tFRA56-C1\t1045\t10.1.2.3\tGET",
      "21.12.2026 06:45:07 ERROR started",
      "[21.12.2026 06:45:07] started",
      "21/12/2026 06:45:07 started",
      "12/21/2026 6:45:07 AM started",
      "Dez 21 06:45:07 web1 sshd[42]: started",
      "d\u00E9c. 21 06:45:07 web1 sshd[42]: started",
      "Mo 21. Dez 07:45:07 CET 2026 started",
      ("[pid: 7|app: 0|req: 1/1] 10.1.2.3 () {42 vars in 675 bytes} "
       "[Mon Dec 21 06:45:07 2026] GET /"),
  };
  for (const std::string& line : same_second) {
    INFO(line);
    CHECK(date_of(line) == "2026-12-21T06:45:07Z");
  }
}

TEST_CASE("event time: JSON timestamps in less common formats are parsed", "[input]") {
  CHECK(date_of(R"({"time":"Mon, 21 Dec 2026 06:45:07 GMT"})") == "2026-12-21T06:45:07Z");
  CHECK(date_of(R"({"time":"Mon Dec 21 06:45:07 2026"})") == "2026-12-21T06:45:07Z");
  CHECK(date_of(R"({"time":1.797835507E9})") == "2026-12-21T06:45:07Z");
  CHECK(date_of(R"({"time":"2026-12-21T06:45"})") == "2026-12-21T06:45:00Z");
  CHECK(date_of(R"({"date":"2026-12-21","msg":"the day's report"})") == "none");
}

TEST_CASE("event time: fractions are parsed to the millisecond, and 12 AM and 12 PM are correct",
          "[input]") {
  CHECK(date_of("2026-12-21T06:45:07.1Z") == "2026-12-21T06:45:07.1Z");
  CHECK(date_of("2026-12-21 06:45:07,123 - root") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("2026-12-21T06:45:07.123987654+00:00") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("I1221 06:45:07.123456 7 a.go:1] x") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("1797835507.123 921 TCP_MISS/200") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("1797835507123 x") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("1797835507123456 x") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("1797835507123456789 x") == "2026-12-21T06:45:07.123Z");
  CHECK(date_of("20261221-6:45:7:27|x") == "2026-12-21T06:45:07.027Z");
  CHECK(date_of("Dec 21, 2026 12:45:07 AM x") == "2026-12-21T00:45:07Z");
  CHECK(date_of("Dec 21, 2026 12:45:07 PM x") == "2026-12-21T12:45:07Z");
  CHECK(date_of("Dec 21, 2026 1:45:07 PM x") == "2026-12-21T13:45:07Z");
}

TEST_CASE("event time: timestamps are found in JSON and logfmt fields", "[input]") {
  const std::vector<std::string> lines{
      R"({"time":"2026-12-21T06:45:07.123Z","msg":"x"})",
      R"({"level":"info","ts":1797835507.123,"msg":"x"})",
      R"({"level":30,"time":1797835507123,"msg":"x"})",
      R"({"msg":"\"time\":\"2020-01-01T00:00:00Z\" \\", "@timestamp" : 1797835507123})",
      R"({"ctx":{"time":"2020-01-01T00:00:00Z","a":["}"]},"time":"2026-12-21 06:45:07,123"})",
      R"({"t":{"$date":"2026-12-21T06:45:07.123+00:00"},"s":"I"})",
      R"({"t":5,"date":"2026-12-21","Timestamp":"2026-12-21T06:45:07.123Z"})",
      R"({"instant":{"epochSecond":1797835507,"nanoOfSecond":123000000},"level":"INFO"})",
      R"({"datetime":{"date":"2026-12-21 06:45:07.123000","timezone_type":3,"timezone":"UTC"}})",
      R"({"time":"21.12.2026 06:45:07,123","msg":"x"})",
      R"({"time":"2026\/12\/21 06:45:07.123"})",
      R"({"ts":"1.797835507123E9"})",
      R"({"date":"2026-12-21","time":"06:45:07.123","msg":"x"})",
      R"(date=2026-12-21 time=06:45:07.123 devname="FG" level="warning")",
      R"(time="2026-12-21T06:45:07.123Z" level=info msg=x)",
      R"(level=info msg="a \" time=2020-01-01T00:00:00Z" ts=2026-12-21T06:45:07.123Z)",
  };
  for (const std::string& line : lines) {
    INFO(line);
    CHECK(date_of(line) == "2026-12-21T06:45:07.123Z");
  }
}

TEST_CASE("event time: text that only resembles a timestamp is ignored", "[input]") {
  const std::vector<std::string> lines{
      "",
      "\n",
      "started",
      "[  123.456789] usb 1-1: new device",
      "  2026-12-21 06:45:07 belongs to the line above",
      "\tat com.example.Server.start(Server.java:12)",
      "2026-13-21 06:45:07 x",
      "2026-02-29 06:45:07 x",
      "2026-12-21 24:45:07 x",
      "2026-12-21 x",
      "2038-01-19 03:14:07 the certificate ends",
      "12345 x",
      "123456789012 x",
      "order 1797835507 paid",
      "10.1.2.3 - - [x] GET",
      "Decorated 21 06:45:07",
      R"({"time":0.25,"msg":"took"})",
      R"({"msg":"2026-12-21T06:45:07Z"})",
      R"({"time)",
      "time=",
  };
  for (const std::string& line : lines) {
    INFO(line);
    CHECK(date_of(line) == "none");
  }
}

TEST_CASE("event time: a line without a timestamp inherits the timestamp of the previous line",
          "[input]") {
  event_time times(at("2026-12-31T00:00:00Z"));
  CHECK(shown(times.date("a banner")) == "2026-12-31T00:00:00Z");
  times.date("2026-12-21 06:45:07 failed");
  CHECK(shown(times.date("java.lang.IllegalStateException: x")) == "2026-12-21T06:45:07Z");
  // A time in the middle of a line is ignored, because this file has timestamps at the start.
  CHECK(shown(times.date("last seen 2026-12-01 00:00:00")) == "2026-12-21T06:45:07Z");
  CHECK(shown(times.date("1797000000 x")) == "2026-12-21T06:45:07Z");
  CHECK(shown(times.date("Dec 22 06:45:07 x")) == "2026-12-22T06:45:07Z");

  event_time later(at("2026-12-31T00:00:00Z"), nullptr, times.last());
  CHECK(shown(later.date("goes on after a restart")) == "2026-12-22T06:45:07Z");
}

TEST_CASE(
    "event time: if a timestamp has no year, the year is inferred from the file's modification "
    "time",
    "[input]") {
  event_time new_year(at("2027-01-01T00:00:10Z"));
  CHECK(shown(new_year.date("Dec 31 23:59:59 web1 x")) == "2026-12-31T23:59:59Z");
  CHECK(shown(new_year.date("Jan  1 00:00:09 web1 x")) == "2027-01-01T00:00:09Z");
  event_time leap(at("2027-03-01T00:00:00Z"));
  CHECK(shown(leap.date("Feb 29 01:00:00 web1 x")) == "2024-02-29T01:00:00Z");
  event_time old(at("2019-06-01T00:00:00Z"));
  CHECK(shown(old.date("Dec 10 06:55:46 LabSZ sshd: x")) == "2018-12-10T06:55:46Z");
}

TEST_CASE("event time: no line gets a timestamp later than its file's modification time",
          "[input]") {
  const std::uint64_t written = at("2026-12-21T06:45:07Z");
  event_time times(written);
  CHECK(times.date("2026-12-21 09:45:07 in a zone that nobody knows") == written);
  CHECK(shown(times.date("2026-12-21 06:45:07.004 by a finer clock")) ==
        "2026-12-21T06:45:07.004Z");
}

TEST_CASE(
    "event time: caching the previous line's timestamp does not change how the next line is parsed",
    "[input]") {
  const std::uint64_t written = at("2026-12-21T06:45:09.500Z");
  const std::array<const char*, 4> seconds{"2026-12-21 06:45:07", "2026-12-21 06:45:08",
                                           "2026-12-21 06:45:09", "2026-12-21T06:45:07"};
  const std::array<const char*, 14> rests{" x",    "Z x",    ".5 x",   ".123456Z x", ",25 x",
                                          ",7Z",   ":27 x",  " AM x",  " -0100 x",   ".9 +01:00 x",
                                          "+01 x", " UTC x", ".999 x", ".999Zulu"};
  prng random(5);
  event_time times(written, in_zone(60));
  for (int i = 0; i < 20'000; ++i) {
    std::string line = seconds[random.chance(1, 20) ? random.below(4) : 0];
    line += rests[random.chance(1, 3) ? random.below(rests.size()) : random.below(4)];
    event_time alone(written, in_zone(60));
    INFO(line);
    REQUIRE(times.own_date(line) == alone.own_date(line));
  }
}

TEST_CASE("event time: consecutive lines with the same timestamp are grouped into one chunk",
          "[input]") {
  event_time times(at("2026-12-31T00:00:00Z"));
  std::vector<piece> pieces;
  const std::string text =
      "banner\n"
      "2026-12-21 06:45:07 a\n"
      "2026-12-21 06:45:07 b\n"
      "  of b\n"
      "2026-12-21 06:45:08 c\n";
  times.look_ahead(text);
  times.add_lines(text, pieces);
  REQUIRE(pieces.size() == 2);
  CHECK(pieces[0].lines == 4);
  CHECK(pieces[0].text.starts_with("banner\n"));
  CHECK(shown(pieces[0].ms) == "2026-12-21T06:45:07Z");
  CHECK(pieces[1].text == "2026-12-21 06:45:08 c\n");
  CHECK(shown(pieces[1].ms) == "2026-12-21T06:45:08Z");
}

TEST_CASE("event time: a timestamp without a time zone uses the configured zone", "[input]") {
  const std::uint64_t written = at("2026-12-21T06:45:07Z");
  event_time times(written, in_zone(345));
  CHECK(shown(times.date("Dec 21 12:30:00 web1 x")) == "2026-12-21T06:45:00Z");
  CHECK(times.shown() == static_cast<std::int64_t>(at("2026-12-21T12:30:00Z")));
  CHECK(shown(times.date("2026-12-21T06:44:00Z x")) == "2026-12-21T06:44:00Z");
  CHECK_FALSE(times.shown());
}

TEST_CASE(
    "event time: an ambiguous time at the end of daylight saving time is resolved using the "
    "previous line",
    "[input]") {
  const auto berlin =
      std::make_shared<const time_zone>(time_zone::of_rule("CET-1CEST,M3.5.0,M10.5.0/3").value());
  event_time times(at("2026-12-21T00:00:00Z"), berlin);
  CHECK(shown(times.date("2026-10-25 02:30:00 x")) == "2026-10-25T00:30:00Z");
  CHECK(shown(times.date("2026-10-25 02:59:00 x")) == "2026-10-25T00:59:00Z");
  CHECK(shown(times.date("2026-10-25 02:00:10 x")) == "2026-10-25T01:00:10Z");
  CHECK(shown(times.date("2026-10-25 03:00:00 x")) == "2026-10-25T02:00:00Z");
}

TEST_CASE(
    "event time: the day and month order of 03/04/2026 is inferred from other dates in the file",
    "[input]") {
  event_time times(at("2026-12-31T00:00:00Z"));
  CHECK_FALSE(times.own_date("03/04/2026 06:45:07 x"));
  CHECK(times.unclear());
  CHECK(shown(times.own_date("12/21/2026 06:45:07 x").value()) == "2026-12-21T06:45:07Z");
  CHECK(shown(times.own_date("03/04/2026 06:45:07 x").value()) == "2026-03-04T06:45:07Z");
  CHECK(shown(times.own_date("21/03/2026 06:45:07 x").value()) == "2026-03-21T06:45:07Z");
  CHECK(shown(times.own_date("03/04/2026 06:45:07 x").value()) == "2026-04-03T06:45:07Z");
}

TEST_CASE("event time: any date round-trips in every supported format", "[input]") {
  constexpr std::array<const char*, 12> months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                               "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  prng random(25);
  const std::uint64_t now = at("2027-06-01T00:00:00Z");
  for (int i = 0; i < 20'000; ++i) {
    // Stay within the past year, so that formats without a year are unambiguous.
    const std::uint64_t seconds = now / 1000 - 1 - random.below(std::uint64_t{364} * 86'400);
    const auto when = std::chrono::sys_seconds(std::chrono::seconds(seconds));
    const auto days = std::chrono::floor<std::chrono::days>(when);
    const std::chrono::year_month_day date(days);
    const std::chrono::hh_mm_ss clock(when - days);
    const int y = int(date.year());
    const unsigned m = unsigned(date.month());
    const unsigned d = unsigned(date.day());
    const int h = int(clock.hours().count());
    const int min = int(clock.minutes().count());
    const int s = int(clock.seconds().count());
    std::array<char, 100> line{};
    const auto write = [&](const char* format, auto... values) {
      std::snprintf(line.data(), line.size(), format, values...);
    };
    switch (random.below(8)) {
      case 0:
        write("%04d-%02u-%02uT%02d:%02d:%02dZ x", y, m, d, h, min, s);
        break;
      case 1:
        write("%04d/%02u/%02u %02d:%02d:%02d x", y, m, d, h, min, s);
        break;
      case 2:
        write("%s %2u %02d:%02d:%02d host x", months[m - 1], d, h, min, s);
        break;
      case 3:
        write("::1 - - [%02u/%s/%04d:%02d:%02d:%02d +0000] x", d, months[m - 1], y, h, min, s);
        break;
      case 4:
        write("W%02u%02u %02d:%02d:%02d.000001 7 a.c:1] x", m, d, h, min, s);
        break;
      case 5:
        write("%llu x", static_cast<unsigned long long>(seconds));
        break;
      case 6:
        write("%s %u, %d %d:%02d:%02d %s x", months[m - 1], d, y, (h + 11) % 12 + 1, min, s,
              h < 12 ? "AM" : "PM");
        break;
      default:
        write("%02d%02u%02u %02d%02d%02d x", y % 100, m, d, h, min, s);
    }
    INFO(line.data());
    event_time times(now);
    REQUIRE(times.own_date(line.data()) == seconds * 1000);
  }
}

}  // namespace oklog::input
