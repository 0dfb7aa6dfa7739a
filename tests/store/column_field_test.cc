// Tests that each field has exactly the same value in the columns as the field reader finds in the
// text.
#include "store/scan/columns/column_field.h"

#include <set>

#include "columns/encoded.h"
#include "columns/field_comparison.h"
#include "columns/frames.h"
#include "columns/lines.h"
#include "query/format_lines.h"
#include "query/quoted_level_lines.h"
#include "store/scan/columns/column_condition.h"

using namespace oklog;
using namespace oklog::test;

namespace {

// Compares four copies of each line, so that no line is rare. Returns the number of lines that are
// stored whole.
std::uint32_t whole_after_comparing(std::initializer_list<std::string_view> lines) {
  std::string text;
  for (const std::string_view line : lines) {
    for (int i = 0; i < 4; ++i) text.append(line) += '\n';
  }
  text = with_ballast(text);
  encoded e(text);
  CHECK_THAT(field_comparison().difference(e.block, text, hostile_names()), Catch::Equals(""));
  return e.whole_lines() / 4;
}

}  // namespace

TEST_CASE("Fields read from columns match those parsed from the text of typical lines") {
  std::vector<std::string> names = hostile_names();
  names.insert(names.end(), {"time", "took", "trace_id", "req", "req.id", "req.headers.user-agent",
                             "tags", "items", "items.id", "err.stack", "extra", "context_b"});
  for (const line_style style : structured_styles) {
    const std::string text = line_maker(1).text(style, 50'000);
    encoded e(text);
    CHECK_THAT(field_comparison().difference(e.block, text, names), Catch::Equals(""));
  }
}

TEST_CASE("Fields read from columns match those parsed from the text of malformed lines") {
  column_rules rules;
  columns::encoder encoder(rules, 1);
  columns::reader block;
  field_comparison comparison;
  std::string frames;
  for (std::uint64_t seed = 1; seed <= 120; ++seed) {
    INFO("seed " << seed);
    const std::string text = with_ballast(line_maker(seed).text(line_style::hostile, 8000));
    REQUIRE(encoder.encode(text, frames) == columns::outcome::encoded);
    REQUIRE(block.open(frames));
    REQUIRE_THAT(comparison.difference(block, text, hostile_names()), Catch::Equals(""));
  }
}

TEST_CASE("Fields read from columns match those parsed from the text in every log format") {
  std::string text;
  std::set<std::string> names{"message.status", "log.a"};
  for_each_format_line([&](const format_line& line) {
    text += numbered_lines(4, [&](int) { return std::string(line.text); });
    text.append(shipped("message", line.text)) += '\n';
    for (const std::string_view field : split(line.fields, '&')) {
      names.emplace(name_in_condition(field));
    }
  });
  text = with_ballast(text);
  encoded e(text);
  CHECK_THAT(field_comparison().difference(e.block, text, std::vector(names.begin(), names.end())),
             Catch::Equals(""));
  for (const format_line& line : access_lines) {
    INFO(line.text);
    if (line.fields.starts_with("!status")) continue;
    CHECK(whole_after_comparing({line.text, shipped("log", line.text)}) == 0);
  }
}

TEST_CASE(
    "Fields read from columns match those parsed from the text of corrupted lines in every log "
    "format") {
  prng random(1);
  field_reader reader;
  for_each_format_line([&](const format_line& line) {
    constexpr std::string_view junk = "\"'\\|= \t,:-{}[]5";
    std::string text;
    std::set<std::string> names{"level", "status"};
    for (int i = 0; i < 12; ++i) {
      std::string damaged(line.text);
      const std::size_t at = random.below(damaged.size());
      const std::size_t lost = i < 2 ? damaged.npos : random.below(3);
      damaged.replace(at, lost, 1, junk[random.below(junk.size())]);
      for (const text_field& f : reader.all(damaged)) names.emplace(f.name);
      text += numbered_lines(4, [&](int) { return damaged; });
      text.append(shipped("log", damaged)) += '\n';
    }
    text = with_ballast(text + std::string(4000, ' ') + '\n');
    encoded e(text);
    CHECK_THAT(
        field_comparison().difference(e.block, text, std::vector(names.begin(), names.end())),
        Catch::Equals(""));
  });
}

TEST_CASE(
    "A message nested in a line is read only if it may contain a field that the outer line does "
    "not have") {
  for (const bool with_pairs : {false, true}) {
    line_maker maker(1);
    encoded e(numbered_lines(2000, [&](int) {
      return maker.fill(with_pairs ? R"({"status":%c,"message":"%m for id=%h"})"
                                   : R"({"status":%c,"message":"%m for id %h"})");
    }));
    counting_source source(e.frames);
    REQUIRE(e.block.open(source));
    source.broken = true;
    column_field field;
    CHECK(field.read(e.block, field_name("status")));
    CHECK(field.read(e.block, field_name("id")).has_value() != with_pairs);
  }
}

TEST_CASE("A block is reported as damaged if its list of columns with nested messages is invalid") {
  for (const char* const bytes : {"\x01", "\x7f", "\x80"}) {
    const columns::optional_stream stream{columns::wrappers_stream, bytes};
    encoded e(numbered_lines(9, [](int) { return "a=1"; }), {&stream, 1});
    CHECK(column_field().read(e.block, field_name("b")).error().code == errc::corruption);
  }
}

TEST_CASE("A search for a number matches a column whose values are numbers followed by a unit") {
  encoded e(numbered_lines(600, [](int i) { return "took=" + std::to_string(i) + " ms"; }));
  REQUIRE(e.column("took").type == columns::column_type::number);
  column_condition tester;
  const auto fits = tester.test(e.block, field_condition::make("took=500", false).value(), false);
  CHECK(std::ranges::count(fits.value(), field_fit::fits) == 1);
}

TEST_CASE("Lines are split into columns if the columns can represent their fields") {
  CHECK(whole_after_comparing({
            R"({"a":null,"b":"","c":"\u0041\n"})",
            R"({"a":{},"b":[],"c":[null]})",
            R"({"a":[1,"x",[2],{"b":3},{"b":[4,5]}]})",
            R"({"a.b":1,"a":{"c":NaN}})",
            "10:00:00 INFO c=2 {\"a\" : 1 }\r",
            R"(a= b="x\x41 c=1" k1=f(x),c=3)",
            R"(1.2.3.4 - - [22/Dec/2026:10:00:00 +0000] "GET /a b HTTP/1.1" 200 - "" "x\"y")",
            R"(1.2.3.4 - ann [22/Dec/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5 status=7)",
            R"(Dec 22 10:00:00 web1 app[3]: {"host":"other","pid":null,"app":{}})",
            "<14>1 2026-12-22T10:00:00Z web1 app - - - started a=1",
        }) == 0);
}

TEST_CASE("Lines are stored whole if columns cannot represent their fields") {
  for (const char* const line : {
           R"({"a":1,"a":2})",
           R"({"a":{"b":1},"a":{"c":2}})",
           R"({"a.b":1,"a":{"b":2}})",
           R"({"a":[{"b":1,"b":2}]})",
           R"({"\u0061":1})",
           R"({"a[]":1})",
           R"({"":{"a":1}})",
           R"({"a":01})",
           R"({"a":"\q"})",
           R"([{"a":1},{"a":2}])",
           R"({"a":1},)",
           R"(a=1 {"a":2})",
           "a=1 a=2",
           "a=\x1b[31m1",
           "\xef\xbb\xbf{\"a\":1}",
           "Dec 22 10:00:00 - app: started a=1",
           "<14>1 2026-12-22T10:00:00Z web1 app - - - started",
           R"(<14>1 - web1 app - - [id a="1"] started)",
           R"x(1.2.3.4 - - [22/Dec/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "x (a=1)")x",
       }) {
    INFO(line);
    CHECK(whole_after_comparing({R"({"a":1})", R"({"a":"x"})", "a=1", line}) == 1);
  }
}

TEST_CASE("A malformed line is stored whole even if it consists of parts of valid lines") {
  // The third line joins the start of the first to the end of the second, so it has an extra brace.
  CHECK(whole_after_comparing({R"({"a.b":{"k1":1,"c":2}})", R"({"a":{"b":{"a":1,"c":2}}})",
                               R"({"a.b":{"k1":1,"c":2}}})"}) == 1);
  CHECK(whole_after_comparing({R"({"c":0,"a":1,"b":2})", R"({"c":0,"b":1,"a":2})",
                               R"({"c":0,"a":1,"b":2,"a":3})"}) == 1);
}

TEST_CASE(
    "The log level is taken from the known level keys first, then from the message, and finally "
    "from a field named level") {
  CHECK(whole_after_comparing({
            R"({"level":"WARNING","msg":"ERROR: x"})",
            R"({"level":"audit","msg":"ERROR: x"})",
            R"({"level":"audit","msg":"nothing"})",
            R"({"level":"audit","msg":"level=debug"})",
            R"({"s":"W","c":{}})",
            R"({"s":"W"})",
            R"({"log":{"level":"error"}})",
            R"({"log":{"level":"info"}})",
            R"({"level":["a","b"]})",
            "level=audit",
            "10:00:00 ERROR without fields",
            "level=x level=y",
        }) == 2);
}

TEST_CASE("Columns give the same level as the text if a line has a quoted level") {
  for (const test::quoted_level_line& line : test::quoted_level_lines()) {
    INFO(line.text);
    if (line.text.find('\n') == line.text.npos) whole_after_comparing({"a=1", line.text.c_str()});
  }
  whole_after_comparing({R"({"PRIORITY":"6","MESSAGE":"ERROR gone"})",
                         R"({"PRIORITY":"6","MESSAGE":"paid"})", R"({"level":["error","b"]})",
                         R"({"level":["error"]})", R"(a b reply {"level":"audit"})"});
}

TEST_CASE("The level that is found while splitting a line agrees with the field reader") {
  column_rules rules;
  std::vector<columns::line_value> values;
  const auto found = [&](std::string_view line) {
    REQUIRE(rules.front(line, values));
    const std::string_view level = rules.level_of_front();
    INFO(line);
    CHECK((level.empty() || level == rules.level(line)));
    return level;
  };
  CHECK(found("a=1 b=\"x y\" level=info lvl=error") == "info");
  CHECK(found("level=WARNING msg=\"level=error\" trace_id=7") == "warn");
  for (const char* const line :
       {"lvl=debug level=error", "at=error level=info", "ERROR disk full level=info",
        "level=audit level=info", "<11>level=info", "E1220 10:00:00.1 7 a.go] level=info",
        R"(level=info {"level":"error"})", "a=1"}) {
    CHECK(found(line).empty());
  }
  whole_after_comparing({"ERROR disk full level=info", "level=info lvl=error", "a=1"});
}

TEST_CASE(
    "A field's counts and value range are read from the block's directory without decoding its "
    "columns") {
  const std::string text = line_maker(1).text(line_style::json, std::size_t{256} * 1024);
  encoded e(text);
  counting_source source(e.frames);
  REQUIRE(e.block.open(source));
  source.broken = true;
  column_field field;
  for (const char* const name : {"status", "level"}) {
    REQUIRE(field.read(e.block, field_name(name)));
    REQUIRE(field.parts().size() == 1);
    CHECK(field.parts()[0].every_line);
    CHECK(field.entries(field.parts()[0]).value().size() >= 4);
  }
  REQUIRE(field.read(e.block, field_name("duration_ms")));
  REQUIRE(field.parts()[0].shape == field_layout::integers);
  CHECK(field.parts()[0].form->is_plain_number());
  CHECK(field.parts()[0].form->highest > 990);
  CHECK(field.parts()[0].form->highest < 1000);
  REQUIRE(field.read(e.block, field_name("nosuch")));
  CHECK(field.parts().empty());
  CHECK(field.read(e.block, field_name("trace_id")).error().code == errc::io);
}

TEST_CASE("url_path is read from the columns of a path that has a method") {
  const std::string request = R"({"method":"GET","path":"\/a\u003fb=1"})";
  const std::vector<std::string> others{
      request,
      R"({"path":"/var/log/a?b"})",
      R"({"method":null,"path":"/b?c"})",
      R"({"method":{"name":"GET"},"path":"/b?c"})",
      R"({"method":"GET","path":["/a","/b"]})",
      R"({"method":"GET","path":17})",
      R"({"path":"/x","message":"method=GET path=/y?z"})",
      R"(path=/y?z method=PUT)",
      R"(10.0.0.1 - - [02/Jan/2027:10:00:00 +0000] "GET /c?d HTTP/1.1" 200 5 "-" "-" path=/e?f)",
      R"(10.0.0.1 - - [02/Jan/2027:10:00:00 +0000] "GET /c?d HTTP/1.1" 200 5 "-" "-")"};
  const std::vector<std::string> names{"url_path"};
  for (const std::string& first : others) {
    for (const std::string& second : others) {
      const std::array lines{request, first, second};
      const std::string text = numbered_lines(30, [&](int i) { return lines.at(i % 3); });
      encoded e(text);
      CHECK_THAT(field_comparison().difference(e.block, text, names), Catch::Equals(""));
    }
  }
  encoded e(numbered_lines(300, [&](int) { return request; }));
  column_field field;
  REQUIRE(field.read(e.block, field_name("url_path")));
  REQUIRE(field.parts().size() == 1);
  CHECK(field.parts()[0].shape == field_layout::coded);  // Rebuilt lines would give texts.
}
