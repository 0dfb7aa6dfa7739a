// Tests the sentences, example lines and commands that describe findings.
#include <catch2/catch.hpp>
#include <random>

#include "features/changes/wording/finding_text.h"
#include "features/changes/wording/line_command.h"
#include "features/changes/wording/line_summary.h"
#include "features/changes/wording/report_json.h"
#include "oklog/query/search.h"
#include "oklog/query/terminal.h"

namespace oklog::changes {
namespace {

constexpr wall_time worded_noon(std::chrono::hours(12));

line_commands commands_after(const parameters& typed) {
  return {typed, parse_query(typed, worded_noon).value()};
}

std::string awkward_text(std::mt19937& random, std::size_t pieces_max) {
  const std::vector<std::string> pieces{"a",  " ",    "\"", "'",  "\\", "*", ",", "=",  "~",   "(",
                                        "\n", "\x1b", "\t", "\r", "茶", "-", ":", "OR", "\xff"};
  std::string text;
  for (std::size_t left = random() % pieces_max; left > 0; --left) {
    text += pieces[random() % pieces.size()];
  }
  return text;
}

}  // namespace

TEST_CASE(
    "changes: the search suggested for a finding matches a field value exactly, even if it "
    "contains special characters") {
  std::mt19937 random(GENERATE(1U, 2U));
  for (int round = 0; round < 500; ++round) {
    const bool any_case = round % 2 == 1;
    const line_commands commands = commands_after({{"i", any_case ? "1" : "0"}});
    const std::string front = awkward_text(random, 4);
    const std::string back = awkward_text(random, 4);
    const auto value = [&](const char* middle) {
      return std::string(front).append(middle) += back;
    };
    const line_choice choice{{"who=" + value("x")}, "", worded_noon, worded_noon};
    const std::string command = commands.command(choice);
    CAPTURE(command, commands.search(choice));
    REQUIRE(printable(command) == command);
    const auto search = parse_search(commands.search(choice));
    REQUIRE(search);
    REQUIRE(search->children.size() == 1);
    const auto condition = field_condition::make(search->children[0].conditions.at(0), any_case);
    REQUIRE(condition->fits(value("x")));
    REQUIRE_FALSE(condition->fits(value("X")));
    REQUIRE_FALSE(condition->fits(value("xx")));
  }
}

TEST_CASE(
    "changes: a follow-up command is suggested only if it can include the user's original search") {
  const line_choice choice{{"app=a", "took>1s"}, "", worded_noon, worded_noon};
  const parameters typed{{"q", "a\tb"}, {"regex", "1"}, {"where", "app=a"}, {"token", "hush"}};
  CHECK(commands_after(typed).command(choice) ==
        "oklog query -from 1970-01-01T12:00:00Z -to 1970-01-01T12:00:00.000Z -q $'a\\x09b' "
        "-where app=a -regex -where 'took>1s'");
  CHECK(commands_after({{"search", "Tea"}, {"case", "exact"}}).command(choice).empty());
}

TEST_CASE("changes: an example line is summarized in one short line") {
  CHECK(summarize_line(R"({"ts":1,"level":"error","n":2,"msg":"no tea","error":"empty"})") ==
        "no tea error=empty n=2");
  CHECK(summarize_line("I1221 10:00:01.5   1 a.go:14] Scaled pid=1 to=3") == "Scaled to=3");
  CHECK(summarize_line(
            R"(::1 - - [21/Dec/2026:10:00:01 +0000] "GET /a HTTP/1.1" 502 9 "-" "curl" rt=2)") ==
        "GET /a 502 rt=2");
  CHECK(summarize_line("2026-12-21 10:00:01 [ERROR] 3 pots are empty") == "3 pots are empty");
  CHECK(summarize_line("2026-12-21T10:00:01Z ERROR 1 --- [main] a.B : Failed\n"
                       "java.io.IOException: no tea\n\tat a.B.c(B.java:1)") ==
        "Failed ← IOException: no tea");
  std::mt19937 random(GENERATE(1U, 2U));
  for (int round = 0; round < 200; ++round) {
    const std::string summary = summarize_line(awkward_text(random, 400) + std::string(300, 'x'));
    REQUIRE(summary.size() <= line_summary_bytes_max);
    REQUIRE(printable(summary) == summary);
  }
}

TEST_CASE("changes: a summary omits IDs, threads and loggers, but not the subject of the message") {
  const std::string id = "4bf92f3577b34da6a3ce929d0e0e4736";
  const std::string uuid = "123e4567-e89b-12d3-a456-426614174000";
  const std::string traced = "10:00:01.250 ERROR c.s.Cart#37 TraceID: " + id + " SpanID: " + id;
  const std::string tagged = "2026-12-21 10:00:01.250 4711 ERROR shop.cart.api [req-" + uuid;
  const std::string context = " " + id + " - -] ";
  for (const std::string& heading :
       {traced + " ", tagged + context,
        std::string("2026-12-21 10:00:01,250 [http-exec-7] ERROR com.shop.Cart - "),
        std::string("2026-12-21 10:00:01,250 - shop.cart - ERROR - "),
        std::string("[2026-12-21 10:00:01,250: ERROR/MainProcess] "),
        std::string("E, [2026-12-21T10:00:01.250000 #812] ERROR -- : "),
        std::string("2026-12-21T10:00:01.250Z\tERROR\tcart/tea.go:88\t"),
        std::string("2026/12/21 10:00:01 [error] 31#31: *61307 "),
        std::string("Dec 21 10:00:01 web1 kernel: [91234.123456] "),
        std::string("Dec 21 10:00:01 web1 cart[812]: ")}) {
    CAPTURE(heading);
    CHECK(summarize_line(heading + "No tea left") == "No tea left");
  }
  CHECK(
      summarize_line(R"({"logger":"a.B","thread":"main","trace.id":"x","msg":"no tea","pot":3})") ==
      "no tea pot=3");
  CHECK(summarize_line("10:00:01 ERROR Order " + uuid + " is lost") == "Order <*> is lost");
  CHECK(summarize_line("10:00:01 ERROR db.shop.example is down") == "db.shop.example is down");
  CHECK(summarize_line("10:00:01 ERROR tea.yaml: No such file") == "tea.yaml: No such file");
  CHECK(summarize_line("Error connecting to the kettle") == "Error connecting to the kettle");
}

TEST_CASE("changes: a summary keeps the end of a long message and the root cause of an exception") {
  const std::string cut = summarize_line("Cannot brew " + std::string(400, 'x') + ": no water");
  CHECK_THAT(cut, Catch::StartsWith("Cannot brew") && Catch::EndsWith("x: no water"));
  CHECK(summarize_line(
            "10:00:01 ERROR Failed [nested exception is java.io.IOException: no tea] here") ==
        "Failed ← IOException: no tea");
  CHECK(summarize_line(
            "Brewing failed: KeyError: 'pot'\nTraceback (most recent call last):\n"
            "  File \"a.py\", line 1\nOSError: no water\n\nDuring handling of the above "
            "exception, another exception occurred:\n\nTraceback (most recent call last):\n"
            "  File \"a.py\", line 2\nKeyError: 'pot'") ==
        "Brewing failed ← KeyError: 'pot' ← OSError: no water");
  CHECK(summarize_line(R"({"msg":"Failed","stack":"a.BrewError: cold\n\tat a.B.c(B.java:1)\n)"
                       R"(Caused by: a.FuseError: blown"})") ==
        "Failed ← BrewError: cold ← FuseError: blown");
}

TEST_CASE("changes: a summary does not repeat the members of an error object") {
  CHECK(summarize_line(R"({"err":{"type":"TypeError","message":"no pot","stack":)"
                       R"("TypeError: no pot\n    at brew (/a.js:1:2) "},"msg":"Failed"})") ==
        "Failed ← TypeError: no pot");
}

TEST_CASE("changes: msg= is the message only in a structured line") {
  CHECK(summarize_line("10:00:01 WARN Unexpected Reply(status=1, msg=Sold out, left=0)") ==
        "Unexpected Reply(status=1, msg=Sold out, left=0)");
  CHECK(summarize_line("10:00:01 WARN The kettle said msg=\"empty\"") ==
        "The kettle said msg=\"empty\"");
  CHECK(summarize_line("level=warn pot=3 msg=\"no tea\"") == "no tea pot=3");
}

TEST_CASE("changes: if no changes are found, the result states which data could not be analyzed") {
  const auto answer_of = [](const report& r) { return parse_json(report_json(r, {}, {})); };
  report r;
  CHECK(without_findings(answer_of(r)) == "Nothing stands out");
  CHECK(texts_in(answer_of(r), "notes").empty());
  r.coarse = true;
  CHECK_THAT(texts_in(answer_of(r), "notes").at(0), Catch::Contains("less detailed"));
  r.covered.add_missing(gap_kind::unreadable, "a store");
  CHECK_THAT(without_findings(answer_of(r)), Catch::EndsWith("that could be read"));
  r.history = history_state::too_little;
  CHECK(without_findings(answer_of(r)) == "There is too little history to compare with");
}

}  // namespace oklog::changes
