#include "oklog/query/warnings.h"

#include <catch2/catch.hpp>

#include "oklog/base/json.h"

using namespace oklog;

namespace {

std::string warning_codes(const parameters& asked, warning_level least = warning_level::probable) {
  std::string all;
  for (const query_warning& w : query_warnings(asked, least)) {
    all.append(all.empty() ? "" : " ").append(w.code);
  }
  return all;
}

void expect_warning(const char* code, const char* parameter, const std::vector<std::string>& all) {
  for (const std::string& value : all) {
    CAPTURE(parameter, value);
    CHECK(warning_codes({{parameter, value}}) == code);
  }
}

}  // namespace

TEST_CASE("warnings: line breaks and pasted characters are reported in every parameter",
          "[query]") {
  for (const char* name : {"q", "and", "not", "where", "extract", "only"}) {
    expect_warning("final_break", name, {"a=full\n", "a=full\r", "a=b\nc\r\n"});
    expect_warning("inner_break", name, {"a=disk\nfull"});
    expect_warning("invisible", name, {"a=disk\u00a0full", "a=full\u200b"});
    expect_warning("typographic", name, {"a=can’t"});
  }
  expect_warning("typographic", "q", {"“disk full”"});
  expect_warning("typographic", "search", {"error –health"});
  expect_warning("final_break", "search", {"\"disk full\n\""});
  CHECK(warning_codes({{"q", "a|b\n"}, {"regex", "1"}}, warning_level::certain) == "final_break");
}

TEST_CASE("warnings: syntax that is searched for as text is reported", "[query]") {
  expect_warning("foreign_syntax", "search",
                 {"timeout or refused", "a and b", "error not health", "a || b", "'disk full'",
                  "user='ann'", "not found or timeout"});
  expect_warning("regex_word", "search", {"timeout|refused", "error.*timeout"});
  expect_warning("time", "search", {"after:2026/12/20"});
  expect_warning("regex", "q", {"timeout|refused", "error.*timeout", "^ERROR", R"(took \d+)"});
  expect_warning("search_syntax", "q", {"ERROR AND timeout", "a OR b", "*ERROR*", "time*"});
  expect_warning("condition", "q", {"status>=500", "status!=200"});
  expect_warning("quoted", "q", {"\"bank gateway\""});
  expect_warning("logql", "q", {R"({app="web"})"});
  for (const char* name : {"where", "search"}) {
    expect_warning("status_class", name, {"status=5xx"});
    expect_warning("regex_value", name, {"method=GET|POST"});
  }
  CHECK_THAT(query_warnings({{"search", "not found or timeout"}}).at(0).text,
             Catch::Contains("\"or\"") && Catch::Contains("'not found OR timeout'"));
}

TEST_CASE("warnings: a word boundary beside a letter outside ASCII is reported", "[query]") {
  const auto codes = [](const char* regex, warning_level least = warning_level::probable) {
    return warning_codes({{"q", regex}, {"regex", "1"}}, least);
  };
  for (const char* regex : {R"(\bétat\b)", R"(café\b)", R"(\b(ошибка|сбой))", R"(\<[а-я]+)"}) {
    CHECK(codes(regex) == "word_boundary");
  }
  CHECK(codes(R"(\berror\b)", warning_level::hint).empty());
  CHECK(codes(R"(\bdisk\b.*ошибка)").empty());
  CHECK(codes(R"(\b\p{Cyrillic}+)", warning_level::hint) == "word_boundary");
  expect_warning("word_boundary", "search", {R"(/\bétat\b/)"});
  expect_warning("word_boundary", "where", {R"(msg~\bétat)"});
}

TEST_CASE("warnings: a search is also checked in the form in which it is stored", "[query]") {
  const auto stored = [](const char* search) {
    return warning_codes(to_parameters(parse_query({{"search", search}}, wall_time()).value()));
  };
  CHECK(stored("timeout or refused") == "foreign_syntax");
  CHECK(stored("status=5xx") == "status_class");
  CHECK(stored("\"timeout OR refused\" not found").empty());
}

TEST_CASE("warnings: impossible values and contradictions are reported", "[query]") {
  expect_warning("no_such_level", "search", {"level=errors", "level=error,critcal"});
  expect_warning("no_such_topic", "where", {"topic=my.app"});
  expect_warning("no_such_label", "where", {"host=", "label.a/b=c"});
  expect_warning("contradiction", "search",
                 {"status=500 status=502", "status>=500 status<400", "status>=500 status<500",
                  "level=info level>=warn", "user=ann -user=*", "a=1 a!=1", "Error -err"});
  CHECK(warning_codes({{"topic", "web"}, {"where", "topic=api"}}) == "contradiction");
  CHECK(warning_codes({{"q", "disk full"}, {"not", "full"}}) == "contradiction");
  CHECK(warning_codes({{"invert", "1"}}) == "nothing_to_invert");
}

TEST_CASE("warnings: ordinary queries cause none", "[query]") {
  expect_warning(
      "", "q",
      {"", "disk is full", "No such file or directory", "level=error", "[ERROR]", "|WARN|",
       "404 NOT FOUND", R"("status":500)", R"("GET / HTTP/1.1")", R"(C:\data\shop)", "*1234",
       "cannot access ‘/x’", "用户“张三”不存在", "SELECT * FROM", "CEF:0|Vendor|App", "\r"});
  expect_warning("", "search",
                 {"timeout OR refused\n",
                  "could not connect",
                  "page not found",
                  "not authorized",
                  "no such file or directory",
                  "denied for user 'root'",
                  "\"this or that\"",
                  "“a b”",
                  "ip=10.0.*",
                  "java.lang.*",
                  "/a|b/",
                  "| ERROR |",
                  "status>=500 status<600",
                  "n>=5 n<=5",
                  "status=500 OR status=502",
                  "status!=500 status!=502",
                  "tags=a tags=b",
                  "level:warn",
                  "level=WARNING level>=info",
                  "user=* user!=ann",
                  "err -error",
                  "topic=web*",
                  "status=500,502 status!=502",
                  "std::string",
                  "http://a/b?c=d"});
  CHECK(warning_codes({{"q", "a|b.*"}, {"regex", "1"}}).empty());
  CHECK(warning_codes({{"q", "Error"}, {"not", "error"}}).empty());
  CHECK(warning_codes({{"extract", "^(?P<level>.)"}, {"where", "level=x"}}).empty());
}

TEST_CASE("warnings: after an empty result, literal text gets less certain hints", "[query]") {
  const auto hint = [](const char* text) {
    return warning_codes({{"q", text}}, warning_level::hint);
  };
  CHECK(hint("status=502") == "condition");
  CHECK(hint("ERROR timeout") == "phrase");
  CHECK(hint("done$") == "regex");
  for (const char* text : {"level:error", "NOT health", "host==n1 and timeout"}) {
    CHECK(hint(text) == "search_syntax");
  }
  for (const char* plain :
       {"timeout", "http://n1/x", "std::string", "12:30", "=", "a=", "ERROR:"}) {
    CHECK(hint(plain).empty());
  }
}

TEST_CASE("warnings: a -where condition that looks like -search syntax is reported", "[query]") {
  for (const char* condition :
       {"status=500,502", "status!=500, 502", "path=/api/*", "user=*", "msg=no such*",
        "status=(500 OR 502)", "user=\"ann\"", "status:500", "a=1 OR b=2", "a==1", "a=~x"}) {
    CAPTURE(condition);
    const auto warnings = query_warnings({{"where", condition}}, warning_level::certain);
    REQUIRE(warnings.size() == 1);
    CHECK_THAT(warnings.front().text, Catch::Contains("-search"));
  }
  expect_warning("", "where",
                 {"status=500", "status != 500", "user", "!user", "msg=sorry, no milk",
                  "path~^/a.*,b", "a~(x|y) z", "a=", "error=<nil>", "took>=1s",
                  "url=http://a/b?c=d", "a/b=c", "@t=1", "\"a b\"=c", "ip=10.0.0.1",
                  "ip<<10.0.0.0/8,::1", "ip!<<::1", "_pattern=a,b", "name=Ann Lee"});
  CHECK_THAT(query_warnings({{"where", "ip!=10.0.0.0/8"}}).at(0).text, Catch::Contains("ip!<<10."));
  CHECK_THAT(query_warnings({{"search", "ip!=fd00::/8"}}).at(0).text, Catch::Contains("-ip<<fd00"));
}

TEST_CASE("warnings: a response gets the key only if there are warnings", "[query]") {
  CHECK(with_warnings("{\"a\":1}\n", {{"q", "x"}}) == "{\"a\":1}\n");
  const json response = parse_json(with_warnings("{\"a\":1}\n", {{"q", "x\n"}}));
  CHECK(response.at("a") == 1);
  CHECK(response.at("warnings").at(0).at("code") == "final_break");
}
