#include "oklog/query/level.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/shape.h"
#include "query/format_lines.h"
#include "query/logger_lines.h"
#include "query/quoted_level_lines.h"

using namespace oklog;

namespace {

struct line_of_level {
  const char* level;
  const char* line;
};

void check_levels(const std::vector<line_of_level>& examples) {
  field_reader reader;
  for (const line_of_level& e : examples) {
    INFO(e.line);
    CHECK(name(reader.level(e.line)) == e.level);
    if (reader.level(e.line) == line_level::debug) CHECK_FALSE(find_debug_clues(e.line).empty());
  }
}

}  // namespace

TEST_CASE("The level names of all logging libraries map to six levels") {
  CHECK(name(level_of_word("Verbose")) == "trace");
  CHECK(name(level_of_word("dbg")) == "debug");
  CHECK(name(level_of_word("NOTICE")) == "info");
  CHECK(name(level_of_word("wrn")) == "warn");
  CHECK(name(level_of_word("SEVERE")) == "error");
  CHECK(name(level_of_word("dpanic")) == "fatal");
  CHECK(name(level_of_word("ERROR+2")) == "error");
  CHECK(name(level_of_word("DEBUG-4")) == "debug");
  for (const char* none : {"", "high", "3", "info!", "errors", "ERROR+", "informationally"}) {
    INFO(none);
    CHECK(level_of_word(none) == line_level::none);
  }
}

TEST_CASE(
    "Log levels are detected in common log formats, but not in lines that only resemble those "
    "formats") {
  field_reader reader;
  for (const test::logger_line& line : test::logger_lines()) {
    INFO(line.text);
    CHECK(name(reader.level(line.text)) == line.level);
  }
  CHECK(reader.level("May 23, 2026 10:15:17 AM shop.Cart pay\nSEVERE: gone") == line_level::error);
}

TEST_CASE("The substring prefilter for the debug level never misses a debug line") {
  constexpr const char* words[] = {"Debug", "DBG", "dbug", "DEBU", "DEBG", "FINE", "CONFIG", "D",
                                   "D2",    "0",   "5",    "7",    "10",   "20",   "-"};
  field_reader reader;
  prng random(1);
  int found = 0;
  for (const test::logger_line& line : test::logger_lines()) {
    const std::string text(line.text);
    for (std::size_t at = 0, end = 1; at < text.size(); at = end++) {
      while (end < text.size() && is_alphanumeric(text[at]) && is_alphanumeric(text[end])) ++end;
      for (const char* const word : words) {
        std::string changed = std::string(text).replace(at, end - at, word);
        if (random.chance(1, 4)) changed = test::shipped("log", changed);
        if (reader.level(changed) != line_level::debug) continue;
        INFO(changed);
        CHECK_FALSE(find_debug_clues(changed).empty());
        ++found;
      }
    }
  }
  CHECK(found > 500);
  CHECK(find_debug_clues(R"({"level":"info","msg":"DELETE by ID, as configured"})").empty());
}

TEST_CASE("A syslog priority determines the level") {
  check_levels({{"fatal", "<10>Dec 20 10:00:00 fw1 kernel: drop"},
                {"info", "<165>1 2026-12-20T10:00:00Z web1 app - - - ERROR is only text"},
                {"", "<192>x"},
                {"", "<5 apples"}});
}

TEST_CASE("A JSON level is recognized under many different keys") {
  check_levels({{"info", R"({"level":"info","msg":"error 7"})"},
                {"warn", R"({"Severity":"WARNING"})"},
                {"error", R"({"level":"audit","severity":"error"})"},
                {"error", R"({"log":{"level":"error"}})"},
                {"error", R"({"log.level":"error"})"},
                {"info", R"({"level":30,"msg":"failed"})"},
                {"", R"({"level":3})"},
                {"warn", R"({"levelno":30})"},
                {"info", R"({"severityNumber":9})"},
                {"warn", R"({"PRIORITY":"4","MESSAGE":"ERROR"})"},
                {"warn", R"({"s":"W","c":"NETWORK"})"},
                {"debug", R"({"s":"D2","c":"NETWORK"})"},
                {"info", R"({"@t":"2026-12-20","@mt":"started"})"},
                {"error", R"({"@t":"2026-12-20","@l":"Error"})"},
                {"fatal", R"({"level":"info","level":"fatal"})"},
                {"", R"({"s":"W"})"},
                {"", R"({"level":3000})"},
                {"", R"({"event":"level up"})"}});
}

TEST_CASE("The message in a JSON line determines the level if no key specifies it") {
  check_levels({{"error", R"({"log":"10:00:00 ERROR no stock\n"})"},
                {"error", R"({"log":"{\"level\":\"error\"}\n","stream":"stdout"})"},
                {"warn", R"(2026-12-20 10:00:00 WARN slow {"message":"ERROR"})"},
                {"", R"({"message":"no error found"})"}});
}

TEST_CASE("Levels are detected for klog, Android and crash output") {
  check_levels({{"error", "E0312 09:14:07.000111 1 a.go:41] gone"},
                {"warn", "W20261220 10:00:00.000111 1 a.cc:41] slow"},
                {"debug", "03-17 16:13:38.811  1702  2395 D WindowManager: drawn"},
                {"error", "Traceback (most recent call last):"},
                {"error", "Exception in thread \"main\" java.lang.Error"},
                {"fatal", "thread 'main' panicked at src/main.rs:2:5:"},
                {"", "E1221 is the part number of the pump"},
                {"", "\tat com.line_of_level.ErrorHandler.warn(E.java:10)"}});
}

TEST_CASE("A level= field sets the log level if its value is a known level name") {
  check_levels({{"info", "level=info msg=\"error, ignored\""},
                {"info", "a=1 level=info lvl=error"},
                {"warn", "time=10:00 LEVEL=Warning"},
                {"", "GET /search?level=error&page=2"},
                {"", "water level=high"},
                {"", "msg=\"level=error\""},
                {"", "[lvl=2]"}});
}

TEST_CASE("The log level is detected in the message that follows a syslog header") {
  check_levels({{"error", "Dec 20 10:00:00 web1 sshd[3]: error: no key"},
                {"warn", "2026-12-20T10:00:00+01:00 web1 shop: WARN slow"},
                {"warn", "2026-12-20T10:00:00Z WARN shop: slow"},
                {"info", "Dec 20 10:00:00 web1 NetworkManager[1]: <info>  [1797811474.1] started"},
                {"", "Dec 20 10:00:00 web1 cron[7]: (root) CMD (check-error-log)"}});
}

TEST_CASE("The log level is detected when a line begins with a level name and a colon") {
  check_levels({{"error", "fail: Shop.Orders[0]"},
                {"warn", "WARNING:root:low"},
                {"info", "2026-12-20T10:00:00Z info: started"},
                {"error", "main.c:17:3: error: expected ;"},
                {"", "Error budget: 99.95 % left"}});
}

TEST_CASE(
    "The log level is detected when it appears in brackets or in capitals near the start of a "
    "line") {
  check_levels({{"info", "[10:00:00 INF] started"},
                {"info", "[2026-12-20T10:00:00Z INFO  shop] started"},
                {"error", "2026/12/20 10:02:11 [error] 31#31: refused"},
                {"error", "[Sun Dec 20 10:00:00 2026] [proxy:error] refused"},
                {"info", "[2026-12-20T10:00:00,123][INFO ][o.e.n.Node] [host] started"},
                {"info", "2026-12-20T10:00:00.123456Z 0 [System] [MY-010116] [Server] ready"},
                {"warn", "2026-12-20 10:02:11,904 - shop.cart - WARNING - empty"},
                {"error", "2026-12-20 10:00:00.1234|ERROR|Shop.Cart|gone"},
                {"error", "2026-12-20 10:00:00 worker ERROR full"},
                {"info", "2026-12-20 10:00:00 CET LOG:  checkpoint"},
                {"info", "2026-12-20 10:00:00, Info CBS loaded"},
                {"info", "10:00AM INF started"},
                {"info", "INFO[0000] started"},
                {"error", "\x1b[31mERROR\x1b[0m full"}});
}

TEST_CASE("A line that merely mentions an error is not assigned a log level") {
  check_levels({{"", ""},
                {"", "Info desk opens at nine"},
                {"", "the user typed ERROR and left"},
                {"", "retry after error 5"},
                {"", "0 errors, 2 warnings"},
                {"", "ERROR_COUNT=0"},
                {"", "ALERTING"},
                {"", "GET /static/ERROR.png"},
                {"", "2026-12-20 10:00:00 CET DETAIL:  Key (id)=(1) ERROR"},
                {"", "1.2.3.4 - - [20/Dec/2026:10:00:00 +0000] \"GET /ERROR HTTP/1.1\" 200 5"}});
}

TEST_CASE("The application's own level wins over a quoted level and over that of its stream") {
  field_reader reader;
  for (const test::quoted_level_line& line : test::quoted_level_lines()) {
    INFO(line.text);
    const auto level = [&] { return name(reader.level(line.text)); };
    CHECK(level() == line.level);
    CHECK(added_formats::with_and_without(level, 4).second == line.earlier);
    CHECK(name(reader.level(test::shipped("log", line.text))) == line.level);
    const field_values found = reader.find(field_name("text.level"), {}, line.text);
    CHECK((found.values.empty() ? "" : found.values.front()) == line.level);
    CHECK(std::ranges::count(reader.all(line.text), "level", &text_field::name) ==
          (line.level.empty() ? 0 : 1));
  }
}

TEST_CASE("The corrected level rules change no pattern and hide no line from saved drop rules") {
  const std::vector<test::quoted_level_line> lines = test::quoted_level_lines();
  constexpr std::string_view bytes = " \n\t\"':|[]{}<>=,D7";
  field_reader reader;
  prng random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string line = lines[random.below(lines.size())].text;
    for (std::uint64_t changes = random.below(4); changes > 0; --changes) {
      line[random.below(line.size())] = bytes[random.below(bytes.size())];
    }
    if (random.chance(1, 4)) line.resize(random.below(line.size()));
    INFO(line);
    const auto level = [&] { return reader.level(line); };
    REQUIRE(added_formats::with_and_without(level, 4).second == added_formats::without(level, 4));
    REQUIRE(shape_of(line) == added_formats::without([&] { return shape_of(line); }));
    REQUIRE((level() != line_level::debug || !find_debug_clues(line).empty()));
  }
  CHECK(shape_of("Note: gone n=1 sent_level=error") == shape_of("Note: gone n=1"));
  CHECK(shape_of(R"(got this sent_level=error {"level":"info"})") ==
        shape_of(R"(got this {"level":"info"})"));
}
