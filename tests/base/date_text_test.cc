// Tests the date parser that all of oklog shares.
#include "oklog/base/date_text.h"

#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "oklog/base/time.h"

namespace oklog {
namespace {

std::string moment(std::string_view text, int zone = 0) {
  const auto date = read_whole_date(text);
  if (!date) return "none";
  if (date->slashes == date_text::order::unclear) return "two days";
  const auto ns = unix_ns(*date, zone);
  return ns ? format_rfc3339(wall_time(std::chrono::nanoseconds(*ns))) : "no such day";
}

}  // namespace

TEST_CASE("dates: every form of PM in a line means the afternoon") {
  const auto hour = [](const std::string& line) {
    date_text date;
    REQUIRE(read_any_date(line, date));
    return date.ns / 3'600'000'000'000;
  };
  const std::string java = "Jan. 04, 2027 3:31:55";
  for (const std::string half :
       {" PM", " pm", "pm", "PM", " P.M.", " p. m.", "\u202fp.\u00a0m.", " EM", " 午後", " ÖS"}) {
    INFO(half);
    CHECK(hour(java + half) == 15);
    CHECK(hour(std::string(java).append(half).append(" a.B main")) == 15);
    CHECK_FALSE(read_second_rest(half + " paid"));
  }
  CHECK(hour("Jan 04, 2027 12:31:55 a.m. paid") == 0);
  for (const char* const word : {" pm2 started", " pm.example.com", " pm[7]: up", " EMERG"}) {
    CHECK(hour(java + word) == 3);
  }
  CHECK(hour("04.01.2027 15:31:55 am Montag") == 15);
  CHECK(hour("Jan  4 03:31:55 pm sshd[7]: the host is called pm") == 3);
}

TEST_CASE("dates: the same instant is parsed from every supported notation") {
  for (const char* text : {
           "2026-12-21T14:03:01Z",
           "2026-12-21t14:03:01z",
           "2026-12-21 14:03:01",
           "2026-12-21T15:03:01+01",
           "2026-12-21T15:03:01+0100",
           "2026-12-21 15:03:01 +01:00",
           "2026-12-21 15:03:01 CET",
           "2026-12-21 15:03:01 +0100 CET m=+0.012",
           "2026-12-21T15:03:01+01:00[Europe/Berlin]",
           "2026-12-21 09:03:01 EST",
           "2026/12/21 14:03:01",
           "2026.12.21 14:03:01",
           "2026-12-21, 14:03:01",
           "20261221T140301Z",
           "20261221140301",
           "21.12.2026 14:03:01",
           "21.12.2026, 14:03:01",
           "21. 12. 2026 14:03:01",
           "21.12.2026 - 14:03:01",
           "21.12.26 14:03:01",
           "21/12/2026 14:03:01",
           "21-12-2026 14:03:01",
           "12/21/2026 2:03:01 PM",
           "[21/Dec/2026:14:03:01 +0000]",
           "21-Dec-2026 14:03:01",
           "21 December 2026 14:03:01",
           "Dec 21, 2026, 2:03:01 PM",
           "December 21, 2026 at 2:03:01 PM",
           "Mon, 21 Dec 2026 14:03:01 GMT",
           "Monday, 21-Dec-26 14:03:01 GMT",
           "Mon Dec 21 14:03:01 2026",
           "Mon Dec 21 15:03:01 CET 2026",
           "Mon Dec 21 2026 15:03:01 GMT+0100 (Central European Standard Time)",
           "Mo 21. Dez 15:03:01 CET 2026",
           "21 déc. 2026 14:03:01",
           "1797861781",
           "1797861781000",
           "1797861781000000",
           "1797861781000000000",
           "1.797861781E9",
           "1.797861781e+12",
       }) {
    INFO(text);
    CHECK(moment(text) == "2026-12-21T14:03:01Z");
  }
}

TEST_CASE("dates: a date may include fractional seconds or omit its optional parts") {
  CHECK(moment("2026-12-21T14:03:01,123456789Z") == "2026-12-21T14:03:01.123456789Z");
  CHECK(moment("21.12.2026 14:03:01.5") == "2026-12-21T14:03:01.5Z");
  CHECK(moment("1797861781.25") == "2026-12-21T14:03:01.25Z");
  CHECK(moment("1.79786178125E9") == "2026-12-21T14:03:01.25Z");
  CHECK(moment("2026-12-21T14:03") == "2026-12-21T14:03:00Z");
  CHECK(moment("2026-12-21T14") == "2026-12-21T14:00:00Z");
  CHECK(moment("2026-12-21") == "2026-12-21T00:00:00Z");
  CHECK(moment("21.12.2026") == "2026-12-21T00:00:00Z");
  CHECK(moment("2026-12-21 14:03", 60) == "2026-12-21T13:03:00Z");
  using part = date_text::part;
  CHECK(read_whole_date("2026-12-21")->finest == part::day);
  CHECK(read_whole_date("2026-12-21T14")->finest == part::hour);
  CHECK(read_whole_date("2026-12-21 14:03")->finest == part::minute);
  CHECK(read_whole_date("1797861781")->finest == part::second);
  CHECK(read_whole_date("1797861781.0")->finest == part::fraction);
}

TEST_CASE("dates: the parser detects whether a date is ambiguous") {
  CHECK(moment("03/04/2026") == "two days");
  CHECK(moment("03/04/2026 14:03:01") == "two days");
  CHECK(moment("03-04-2026") == "two days");
  CHECK(moment("03.04.2026") == "2026-04-03T00:00:00Z");
  CHECK(moment("13/04/2026") == "2026-04-13T00:00:00Z");
  CHECK(moment("04/13/2026") == "2026-04-13T00:00:00Z");
  CHECK(moment("04/04/2026") == "2026-04-04T00:00:00Z");
}

TEST_CASE("dates: invalid dates are rejected") {
  for (const char* text : {"",
                           "soon",
                           "12",
                           "2026",
                           "2026-12",
                           "Dec",
                           "10.1.2.3",
                           "1.2.3",
                           "-5",
                           "90d",
                           "12345678901",
                           "2026-13-01",
                           "2026-12-21 25:00",
                           "2026-12-21 1",
                           "2026-12-21-",
                           "2026-12-21x",
                           "30.06.27",
                           "99999999999999999999",
                           "1e99",
                           "0.25",
                           "Dec 21 14:03:01 web1",
                           "2026-12-21 14:03 \xC3"}) {
    INFO(text);
    CHECK(moment(text) == "none");
  }
  CHECK(moment("2026-02-30") == "no such day");
}

TEST_CASE("dates: times of day are parsed") {
  const auto minutes = [](std::string_view text) {
    const auto clock = read_whole_clock(text);
    return clock ? clock->ns / 60'000'000'000 : -1;
  };
  CHECK(minutes("9am") == 9L * 60);
  CHECK(minutes("12 am") == 0);
  CHECK(minutes("2:30pm") == 14 * 60 + 30);
  CHECK(minutes("14:03") == 14 * 60 + 3);
  for (const char* text : {"", "9", "25:00", "13pm", "10:60", "10:00 10:00", "+01"}) {
    INFO(text);
    CHECK(minutes(text) == -1);
  }
}

}  // namespace oklog
