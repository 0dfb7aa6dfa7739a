// Tests what version 6 of `field_rules` added: the levels and patterns of entries with several
// lines, and the field `url_path`.
#include <catch2/catch.hpp>

#include "oklog/query/field_condition.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/reading/split_entry.h"
#include "oklog/query/shape.h"

namespace oklog {
namespace {

const std::string java_heading = "Jan 02, 2027 7:01:22 AM Billing main\n";

line_level level_of_entry(std::string_view text, std::uint32_t version = field_rules) {
  return added_formats::without([&] { return field_reader().level(text); }, version);
}

std::string url_path_in(std::string_view text, std::string_view name = "url_path") {
  field_reader reader;
  const field_values found = reader.find(field_name(name), {}, text);
  return found.values.empty() ? "(none)" : std::string(found.values.front());
}

}  // namespace

TEST_CASE("levels: a java.util.logging entry has the level on its second line") {
  CHECK(level_of_entry(java_heading + "SEVERE: Posting failed") == line_level::error);
  CHECK(level_of_entry(java_heading + "CONFIG: Loaded") == line_level::debug);
  CHECK(level_of_entry(java_heading + "INFO: Retrying\nIOException\n\tat a.B.c(B.java:4)") ==
        line_level::info);
  CHECK(level_of_entry(java_heading + "SEVERE: Posting failed", 5) == line_level::none);
  CHECK(level_of_entry("the report says\nSEVERE: storms ahead") == line_level::none);
}

TEST_CASE("levels: an entry with a stack trace and no level of its own is an error") {
  const std::string trace =
      GENERATE("Traceback (most recent call last):\n  File \"a.py\", line 1, in f\nKeyError: 1",
               "  File \"a.py\", line 1\n    def\nSyntaxError: invalid syntax",
               "shop.Broken: no stock\n\tat shop.Cart.pay(Cart.java:4)",
               "TypeError: x is undefined\n    at /srv/server.js:3:106",
               "TypeError: x is undefined\n    at next (/srv/route.js:149:13)",
               "goroutine 413 [running]:\nnet/http.(*conn).serve.func1()",
               "thread 'main' panicked at src/main.rs:2:5:\nno stock",
               "Stack trace:\n#0 /srv/index.php(3): pay()\n#1 {main}",
               "System.IO.IOException: full\n   at Shop.Cart.Pay() in /src/Cart.cs:line 4",
               "app.rb:3:in 'pay': no funds (RuntimeError)\n\tfrom app.rb:7:in '<main>'");
  INFO(trace);
  CHECK(level_of_entry("the request for /pay stopped\n" + trace) == line_level::error);
  CHECK(level_of_entry("the request for /pay stopped\n" + trace, 5) == line_level::none);
  CHECK(level_of_entry("WARN retrying\n" + trace) == line_level::warn);
  CHECK(level_of_entry("level=audit paid\n" + trace) == line_level::none);
}

TEST_CASE("levels: indented text, thread dumps and single lines are not stack traces") {
  for (const char* const text :
       {"select now()\n  at time zone 'UTC'", "the backup starts\n  at 10:00:00 (UTC/GMT)",
        "\"main\" #1\n   java.lang.Thread.State: RUNNABLE\n\tat shop.Cart.pay(Cart.java:4)",
        "\tat shop.Cart.pay(Cart.java:4)", "goroutine 413 [running]:"}) {
    INFO(text);
    CHECK(level_of_entry(text) == line_level::none);
  }
}

TEST_CASE("patterns: an entry has the pattern of its message, and its former ID still selects it") {
  const std::string slow_heading =
      "# User@Host: crm[crm] @ localhost []\n# Query_time: 0.3\nuse `crm`;\nSET timestamp=17;\n";
  for (const auto& [heading, message] : {std::pair(java_heading, "INFO: Posted invoice 7"),
                                         std::pair(slow_heading, "select 1 from accounts;")}) {
    const std::string entry = heading + message;
    CHECK(shape_of(entry) == shape_of(message));
    const std::string former = added_formats::without([&] { return shape_of(entry); }, 5);
    REQUIRE(former != shape_of(entry));
    field_reader reader;
    for (const std::string& shape : {former, shape_of(entry)}) {
      const std::string id = format(id_of_shape(shape));
      CHECK(field_condition::make("_pattern=" + id, false)->holds(reader, {}, entry) == truth::yes);
      CHECK(field_condition::make("_pattern!=" + id, false)->holds(reader, {}, entry) == truth::no);
    }
  }
}

TEST_CASE("patterns: the level that a stack trace implies does not change the entry's pattern") {
  const std::string entry = "Internal Server Error: /a\nTraceback (most recent call last):\nE: 1";
  CHECK(shape_of(entry) == added_formats::without([&] { return shape_of(entry); }, 5));
}

TEST_CASE("patterns: each part of an entry is recognized in a line that was stored separately") {
  const std::vector<std::string> parts =
      entry_parts(shape_of("ERROR failed\na.BadException: no stock\n\tat a.B.c(B.java:4)\n"
                           "Caused by: a.DownException: refused pid=39"));
  REQUIRE(parts.size() == 3);
  CHECK(is_line_of_part(shape_of("ERROR failed pid=7"), parts[0]));
  CHECK(is_line_of_part(shape_of("a.BadException: no stock pid=7"), parts[1]));
  CHECK(is_line_of_part(shape_of("Caused by: a.DownException: refused"), parts[2]));
  CHECK_FALSE(is_line_of_part(shape_of("ERROR failed again"), parts[0]));
  CHECK_FALSE(is_line_of_part(shape_of("WARN other\na.BadException: no stock"), parts[1]));
}

TEST_CASE("fields: url_path is the path of a request without its query") {
  for (const char* const line :
       {R"(1.2.3.4 - - [20/Dec/2026:10:00:00 +0000] "GET /pay?a=1 HTTP/1.1" 502 7)",
        R"(1.2.3.4 - - [20/Dec/2026:10:00:00 +0000] "GET /pay HTTP/1.1" 502 7)",
        R"([2026-04-15T20:17:00.310Z] "GET http://shop/pay?a HTTP/1.1" 200)",
        R"(INFO:     10.0.0.7:5555 - "GET /pay?a HTTP/1.1" 200 OK)",
        "\x1b[0mGET /pay?a \x1b[32m200\x1b[0m 11.966 ms - 2\x1b[0m",
        R"({"method":"GET","path":"/pay?a"})", R"(at=info method=GET path="/pay?a")",
        R"({"log":"GET /pay?a 200 3ms"})", R"(method=GET path=/other url_path=/pay)"}) {
    INFO(line);
    CHECK(url_path_in(line) == "/pay");
    CHECK(std::ranges::count(field_reader().all(line), "url_path", &text_field::name) == 1);
  }
  CHECK(url_path_in(R"({"log":"GET /pay?a 200 3ms"})", "log.url_path") == "/pay");
  CHECK(url_path_in("opened path=/var/log/a") == "(none)");
  CHECK(added_formats::without([] { return url_path_in("GET /pay 200 3ms"); }, 5) == "(none)");
}

TEST_CASE("E19: a condition depends on the last version that changed its field") {
  const auto version = [](const std::string& condition) {
    return oldest_rules_for(parse_query({{"where", condition}}, wall_time()).value());
  };
  CHECK(version("level>=error") == 7);
  CHECK(version("log.url_path=/a") == 7);
  CHECK(version("_pattern=" + format(id_of_shape("a"))) == 6);
  CHECK(version("client=1.1.1.1") == 7);
  CHECK(version("order=7") == 4);
}

}  // namespace oklog
