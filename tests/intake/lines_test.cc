#include "oklog/intake/lines.h"

#include <catch2/catch.hpp>

namespace oklog::intake {
namespace {

constexpr std::uint64_t noon = 1'800'000'000'000;  // 2027-01-15T08:00:00Z

struct read_lines {
  std::vector<std::string> texts;
  std::vector<std::int64_t> ago_ms;
  std::vector<fault> faults;
  result<> outcome;
};

read_lines read(std::string_view body, line_dates dates = line_dates::json) {
  delivery_options t;
  t.topic = "web";
  t.now_ms = noon;
  t.since_ms = noon - 3'600'000;
  t.latest_ms = noon + 300'000;
  delivery d(std::move(t), body);
  read_lines out;
  out.outcome = decode_lines(body, dates, d);
  out.faults = d.faults();
  for (const batch& b : d.take_records()) {
    b.for_each([&](const record_view& r) {
      out.texts.emplace_back(r.text);
      out.ago_ms.push_back(static_cast<std::int64_t>(noon - r.id.ms()));
    });
  }
  return out;
}

using line_list = std::vector<std::string>;

std::string utf16(std::string_view ascii, bool little) {
  std::string out = little ? "\xff\xfe" : "\xfe\xff";
  for (const char c : ascii) out += little ? std::string{c, '\0'} : std::string{'\0', c};
  return out;
}

}  // namespace

TEST_CASE("lines: unusual but valid bodies are split correctly") {
  CHECK(read("").texts.empty());
  CHECK(read("\n").texts == line_list{""});
  CHECK(read("a\nb").texts == line_list{"a", "b"});
  CHECK(read("a\n\nb\n").texts == line_list{"a", "", "b"});
  CHECK(read("a\r\nb\r\n").texts == line_list{"a", "b"});
  CHECK(read("50 %\r100 %\r\ndone\r\n").texts == line_list{"50 %\r100 %", "done"});
  CHECK(read("a\nb\r\n").texts == line_list{"a", "b\r"});  // This body uses LF line endings.
  CHECK(read("\xEF\xBB\xBFone\ntwo\n").texts == line_list{"one", "two"});
  CHECK(read(utf16("one line\ntwo\n", true)).texts == line_list{"one line", "two"});
  CHECK(read(utf16("one line\r\ntwo", false)).texts == line_list{"one line", "two"});
  CHECK(read("caf\xe9 \x80\n").texts == line_list{"caf\xe9 \x80"});
  CHECK(read(std::string("a\0b\n", 4)).texts == line_list{std::string("a\0b", 3)});
}

TEST_CASE("lines: a long line is split into continuation records") {
  const auto got = read(std::string(10 << 20, 'x'));
  CHECK(got.texts.size() == 10);
  CHECK(got.texts.back().size() == 1 << 20);
}

TEST_CASE(
    "lines: timestamps are parsed from JSON lines by default, and from other lines only if "
    "requested") {
  const std::string json =
      "{\"time\":\"2027-01-15T07:59:59.250Z\",\"msg\":\"a\"}\n"
      "{\"msg\":\"b\",\"ts\":1799999998.5}\n{\"msg\":\"c\"}\n";
  // The line without a timestamp follows the newest line, so that a retry is recognised.
  CHECK(read(json).ago_ms == std::vector<std::int64_t>{750, 1500, 749});
  CHECK(read(json, line_dates::now).ago_ms == std::vector<std::int64_t>{0, 0, 0});
  const std::string log = "2027-01-15 07:59:58,000 INFO x\nno date\n";
  CHECK(read(log).ago_ms == std::vector<std::int64_t>{0, 0});
  CHECK(read(log, line_dates::line).ago_ms == std::vector<std::int64_t>{2000, 0});
}

TEST_CASE("lines: each object in a JSON array becomes one record with its original text") {
  CHECK(read("[]").texts.empty());
  CHECK(read(" [ {\"a\":1} ,\n {\"b\":\"],}\\\"\"} ]\n").texts ==
        line_list{"{\"a\":1}", "{\"b\":\"],}\\\"\"}"});
  const auto some = read("[{\"a\":1},7,{\"b\":},{\"c\":2}]");
  CHECK(some.texts == line_list{"{\"a\":1}", "{\"c\":2}"});
  CHECK(some.faults ==
        std::vector<fault>{{1, "not a valid JSON object"}, {2, "not a valid JSON object"}});
}

TEST_CASE(
    "lines: a body that starts with a bracket but is not a JSON array is treated as plain text") {
  for (const char* log : {"[INFO] a\n[WARN] b]", "[{\"a\":1}] sent\n[{\"b\":2}] too", "[{\"a\":1",
                          "[1,2]", "[{\"a\":1}] [7]", "{\"a\":1} done", "{\n \"a\": 1\n} done"}) {
    std::string joined;
    for (const std::string& text : read(log).texts) joined += (joined.empty() ? "" : "\n") + text;
    CHECK(joined == log);
  }
}

TEST_CASE("lines: a multi-line JSON document becomes one record") {
  const std::string a = "{\n  \"msg\": \"a\",\n  \"in\": {\n    \"}\": [1]\n  }\n}";
  const std::string b = "{\r\n  \"msg\": \"b\"\r\n}";
  const std::string c = "{\"msg\":\"c\"}";
  CHECK(read(a + "\n").texts == line_list{a});
  CHECK(read(a + "\n" + b + "\r\n" + c + "\n" + a).texts == line_list{a, b, c, a});
  CHECK(read(a + ",\n" + a + "," + a + c + "\n\n" + b).texts == line_list{a, a, a, c, b});
  CHECK(read(c + c + "\n" + c + " \n").texts == line_list{c, c, c + " "});
  const std::string array = "[\n  " + a + ",\n  " + b + "\n]\n";
  CHECK(read(array + array).texts == line_list{a, b, a, b});
  CHECK(read("starting\n" + a + "\nready\n").texts == line_list{"starting", a, "ready"});
  CHECK(read("{\n not json\n}\n").texts.size() == 3);
  CHECK(read("{\n \"a\": 'b'\n}\n" + a).texts == line_list{"{", " \"a\": 'b'", "}", a});
}

TEST_CASE("lines: a JSON document's timestamp is found regardless of indentation") {
  const std::string object =
      "{\n  \"id\": 7,\r\n\t\"time\": \"2027-01-15T07:59:59.250Z\",\n  \"msg\": \"a\"\n}";
  CHECK(read(object).ago_ms == std::vector<std::int64_t>{750});
  CHECK(read("[\n" + object + ",\n" + object + "]").ago_ms == std::vector<std::int64_t>{750, 750});
  CHECK(read("{\n  \"ts\": 1799999998.5\n}").ago_ms == std::vector<std::int64_t>{1500});
  CHECK(read("{\"t\" : {\n \"$date\" : \"2027-01-15T07:59:59Z\" } }").ago_ms ==
        std::vector<std::int64_t>{1000});
}

TEST_CASE("lines: text that only resembles JSON is not parsed repeatedly") {
  std::string body;
  for (int i = 0; i < 400'000; ++i) body += "{\"\n";
  CHECK(read(body).texts.size() == 400'000);
}

TEST_CASE("lines: a binary body is rejected, and the error names its format") {
  const auto no = read(std::string("PK\x03\x04", 4) + std::string(60, '\0'));
  REQUIRE_FALSE(no.outcome);
  CHECK(no.outcome.error().code == errc::not_found);
  CHECK(no.outcome.error().what.find("a zip archive") != std::string::npos);
}

}  // namespace oklog::intake
