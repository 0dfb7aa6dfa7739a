// Tests how log formats are defined, recognized and applied to lines.
#include "oklog/query/formats/log_format.h"

#include <catch2/catch.hpp>
#include <random>
#include <string>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/yaml/yaml.h"

namespace oklog {
namespace {

const std::string shop_format = R"(name: shop
hints: [shop]
entries:
  - '{time} <{level}> {logger:word}: {message}'
fields:
  - 'took {duration:ms} ms'
  - 'from {client}'
levels: {E: error}
samples:
  - text: '2027-01-02 12:00:00 <E> pay: declined from 10.0.0.1:443 and took 12 ms'
    expect: {level: error, client: 10.0.0.1, duration: 12ms}
)";

format_ptr format_with_entry(const std::string& pattern) {
  const auto format = parse_format_definition("name: test\nentries:\n  - " + pattern + "\n");
  INFO(format);
  REQUIRE(format);
  return *format;
}

// Returns the fields as "name=value|", or "no fit".
std::string fields_by_format(const log_format& format, std::string_view text) {
  format_entry entry;
  if (!format.read(text, entry)) return "no fit";
  std::string out;
  for (const format_field& field : entry.fields) {
    out.append(field.name).append("=").append(field.value).append("|");
  }
  return out;
}

std::string fields_by_layout(const std::string& layout, std::string_view text) {
  return fields_by_format(*format_with_entry("'" + layout + "'"), text);
}

std::string recognized_name(std::string_view source, std::string_view text,
                            const format_set& formats = {}) {
  const format_ptr format = recognize_format(formats, source, text);
  return format ? format->name() : "";
}

// Returns B, C, U or M for each line that begins an entry, continues one, is undecided, or may
// continue one.
std::string verdicts_by_format(std::string_view name, std::string_view text) {
  entry_splitter splitter(*format_set().find(name));
  std::string out;
  while (!text.empty()) out += "BCUM"[static_cast<int>(splitter.next(take_until(text, '\n')))];
  return out;
}

std::vector<std::string> samples_of_format(const log_format& format) {
  std::vector<std::string> samples;
  const auto documents = load_yaml_strictly(format.text());
  for (const yaml_node& sample : documents->at(0)["samples"].items) {
    samples.emplace_back(trim_right(sample.is_map() ? sample["text"].text : sample.text));
  }
  return samples;
}

std::string format_error_after(const std::string& original, const std::string& replacement) {
  std::string text = shop_format;
  const auto format = parse_format(text.replace(text.find(original), original.size(), replacement));
  return format ? "accepted" : format.error().what;
}

TEST_CASE("formats: each built-in format matches its samples, and is recognized by the first",
          "[query]") {
  REQUIRE(builtin_formats().size() == 15);
  for (const format_ptr& format : builtin_formats()) {
    const auto checked = parse_format(format->text());
    INFO(format->name() << ": " << checked);
    CHECK(checked);
    CHECK(recognized_name("", samples_of_format(*format).at(0)) == format->name());
  }
}

TEST_CASE("formats: the built-in definitions change only together with field_rules", "[query]") {
  std::string definitions;
  for (const format_ptr& format : builtin_formats()) definitions += format->definition();
  // Nodes merge their results if their `field_rules` are equal, so a released definition is fixed.
  CHECK(field_rules == 7);
  CHECK(xxh3_64(definitions) == 0xbdf19ec03dcbec87U);
}

TEST_CASE("formats: a definition has no samples, and reads lines like its format", "[query]") {
  for (const format_ptr& format : builtin_formats()) {
    CHECK(format->definition().find("\"samples\"") == std::string::npos);
    const auto copy = parse_format_definition(format->definition());
    REQUIRE(copy);
    CHECK((*copy)->definition() == format->definition());
    for (const std::string& sample : samples_of_format(*format)) {
      CHECK(fields_by_format(**copy, sample) == fields_by_format(*format, sample));
    }
  }
}

TEST_CASE("formats: asking for one field gives the value that reading all fields gives",
          "[query]") {
  format_entry all;
  format_entry one;
  for (const format_ptr& format : builtin_formats()) {
    for (const std::string& sample : samples_of_format(*format)) {
      REQUIRE(format->read(sample, all));
      for (const format_field& field : all.fields) CHECK(format->has_field(field.name));
      for (const std::string& name : format->field_names()) {
        REQUIRE(format->read(sample, one, name));
        CHECK(one.find(name) == all.find(name));
      }
    }
  }
}

TEST_CASE("formats: the general rules find the level where a format leaves it to them", "[query]") {
  field_reader reader;
  for (const std::string_view name : {"nginx-error", "spring-boot", "logback"}) {
    const format_ptr format = format_set().find(name);
    CHECK_FALSE(format->has_field("level"));
    for (const std::string& sample : samples_of_format(*format)) {
      INFO(sample);
      CHECK(reader.level(sample) != line_level::none);
    }
  }
}

TEST_CASE("formats: each type of placeholder takes the text that the manual describes", "[query]") {
  CHECK(fields_by_layout("{a} b {c}", "x y  b   z b w") == "a=x y|c=z b w|");
  CHECK(fields_by_layout("{a:word} b", "x y b") == "no fit");
  CHECK(fields_by_layout("{a} end", "x\ny end") == "no fit");
  CHECK(fields_by_layout("{a:lines} end", "x\ny end") == "a=x\ny|");
  CHECK(fields_by_layout("> {a:lines}", "> x\ny\n2027-01-02 12:00:00 z") == "a=x\ny|");
  CHECK(fields_by_layout("{a:number}.{b:number} {c:number}", "1.2 -3.5") == "a=1|b=2|c=-3.5|");
  CHECK(fields_by_layout("[{a}] {b}", "[ task[1] ] x] y") == "a=task[1]|b=x] y|");
  CHECK(fields_by_layout("{a:GET|POST} {_:to |}{b}", "POST to x") == "a=POST|b=x|");
  CHECK(fields_by_layout("{a:GET|POST} {b}", "PUT x") == "no fit");
  CHECK(fields_by_layout("{level}: {{{a}}}", "WARNING: {x}") == "level=warn|a=x|");
  CHECK(fields_by_layout("{level}: {a}", "Hello: x") == "no fit");
  CHECK(fields_by_layout("{duration} {a:us}", "1m30s 7") == "duration=1m30s|a=7us|");
  CHECK(fields_by_layout("{duration}", "12 monkeys") == "no fit");
  CHECK(fields_by_layout("a  {b}", "a x") == "no fit");
  CHECK(fields_by_layout("a {b} {c}", "a - ").empty());
  CHECK(fields_by_layout("a {b:number}", "a 1 more") == "no fit");
  CHECK(fields_by_layout("{time:2027/01} {a}", "2026/12/31 23:59:59 x") == "a=x|");
  CHECK(fields_by_layout("{time:2027/01} {a}", "2026-12-31 23:59:59 x") == "no fit");
}

TEST_CASE("formats: a client has no port, and an upstream has no scheme or path", "[query]") {
  const std::string text = GENERATE("10.0.0.1", "10.0.0.1:443", "10.0.0.1(443)");
  CHECK(fields_by_layout("{client}", text) == "client=10.0.0.1|");
  CHECK(fields_by_layout("{client}", "[2001:db8::1]:443") == "client=2001:db8::1|");
  CHECK(fields_by_layout("{client}", "2001:db8::1") == "client=2001:db8::1|");
  CHECK(fields_by_layout("{upstream}", "https://u:p@db:5432/a?b=http://c") == "upstream=db:5432|");
  CHECK(fields_by_layout("{upstream}", "http://[::1]:80/a") == "upstream=[::1]:80|");
  CHECK(fields_by_layout("{upstream}", "http://unix:/run/a.sock:/x") ==
        "upstream=unix:/run/a.sock|");
}

TEST_CASE("formats: colours, CR LF and the journal's pid do not change the fields", "[query]") {
  const format_ptr sshd = format_set().find("sshd");
  const std::string line = "Failed password for root from 192.0.2.66 port 40723 ssh2";
  const std::string plain = fields_by_format(*sshd, line);
  CHECK_THAT(plain, Catch::Contains("client=192.0.2.66|"));
  CHECK(fields_by_format(*sshd, line + " pid=1081") == plain);
  CHECK(fields_by_format(*sshd, line + R"( pid=1081 level=info a="b c" d=e)") == plain);
  CHECK(fields_by_format(*sshd, line + " pid=1081 was killed") == "no fit");
  CHECK(fields_by_layout("a pid={pid} b={b}", "a pid=1 b=2") == "pid=1|b=2|");
  CHECK(fields_by_format(*sshd, line + "\r") == plain);
  CHECK(fields_by_format(*sshd, "\x1b[31m" + line + "\x1b[0m") == plain);
  CHECK(fields_by_format(*sshd, "Jan  2 12:00:00 web1 sshd[7]: " + line) == plain);
  CHECK(fields_by_format(*sshd, "Jan  2 12:00:00 web1 shop[7]: " + line) == "no fit");
}

TEST_CASE("formats: lines that were stored apart from their entry still have fields", "[query]") {
  const format_set formats;
  CHECK_THAT(fields_by_format(*formats.find("mysql-slow"), "# Query_time: 2.4  Lock_time: 0.1"),
             Catch::Contains("duration=2.4s|"));
  CHECK_THAT(fields_by_format(*formats.find("postgresql"),
                              "2027-01-02 12:00:00.000 UTC [9] a@b STATEMENT:  select 1"),
             Catch::Contains("statement=select 1|"));
}

TEST_CASE("formats: a regular expression gives fields and a unit", "[query]") {
  const format_ptr format =
      format_with_entry(R"({regex: '(?P<a>\w+)(?: (?P<duration>\d+))?$', unit: s})");
  CHECK(fields_by_format(*format, "x 3\nmore") == "a=x|duration=3s|");
  CHECK(fields_by_format(*format, "x") == "a=x|");
  CHECK(fields_by_format(*format, "- x") == "no fit");
}

TEST_CASE("formats: an entry ends at the next line that begins a message", "[query]") {
  CHECK(verdicts_by_format("mysql-slow",
                           "banner\n# Time: 270102 12:44:18\n# User@Host: a[a] @ b []\n"
                           "# Query_time: 1\nselect '2027-01-02 12:00:00',\n1798890258;\n"
                           "# User@Host: a[a] @ b []\n# Query_time: 1") == "UBCCMMBC");
  CHECK(verdicts_by_format("postgresql",
                           "2027-01-02 12:00:00 UTC [9] ERROR:  a\n"
                           "2027-01-02 12:00:00 UTC [9] STATEMENT:  select\n\t1\n"
                           "2027-01-02 12:00:01 another program\nits text\n"
                           "2027-01-02 12:00:02 UTC [9] LOG:  b") == "BCMMMB");
  CHECK(verdicts_by_format("sshd", "Invalid user a from 10.0.0.1 port 1\nother") == "BU");
}

TEST_CASE("formats: a name alone recognizes nothing, but it decides about common lines",
          "[query]") {
  const std::string gunicorn = "[2027-01-02 12:43:07 +0100] [61] [INFO] Using worker: sync\n";
  CHECK(recognized_name("/var/log/nginx/error.log", "2027-01-02 12:00:00 hello\n").empty());
  CHECK(recognized_name("/var/log/shop.log", gunicorn).empty());
  CHECK(recognized_name("/var/log/Django.log", gunicorn) == "django");
  std::string text;
  for (int i = 0; i < 2000; ++i) text += gunicorn;
  CHECK(recognized_name("", text + "Internal Server Error: /a\n") == "django");
  CHECK(recognized_name("/var/log/nginx/a", "52:M 02 Jan 2027 12:43:05.900 * Ready\n") == "redis");
}

TEST_CASE("formats: recognition stops early on the lines of an unknown program", "[query]") {
  const std::string line = GENERATE(
      R"({"msg":"a"})", "2027-01-02 12:00:00,123 INFO [main] com.shop.Pay - a", "level=info msg=a",
      R"(10.0.0.1 - - [02/Jan/2027:11:44:18 +0000] "GET / HTTP/1.1" 200 2 "-" "curl")");
  format_recognizer recognizer({}, "/var/log/app.log");
  for (std::size_t i = 0; i < recognition_misfits_max; ++i) recognizer.add(line);
  CHECK(recognizer.is_finished());
  CHECK(recognizer.add("52:M 02 Jan 2027 12:43:05.900 * Ready") == nullptr);
}

TEST_CASE("formats: a custom format wins, unless many programs write its lines", "[query]") {
  const std::string logback = "12:00:00.123 [main] INFO a.B - c";
  const auto recognized = [](const std::string& entry, const std::string& line,
                             const std::string& source = "") {
    return recognized_name(source, line, *format_set::make({format_with_entry(entry)}));
  };
  CHECK(recognized("'{time} [main] {message}'", logback) == "test");
  CHECK(recognized("'{time} [{thread}] {message}'", logback) == "logback");
  CHECK(recognized("'{time} {level} {message}'", "12:00:00 INFO a") == "test");
  CHECK(recognized("'{time} {level} {message}'\nhints: shop", "12:00:00 INFO a").empty());
  CHECK(recognized("'{time} {level} {message}'\nhints: shop", "12:00:00 INFO a", "shop") == "test");
  CHECK(recognized("'{a} {b}'", "any line").empty());
}

TEST_CASE("formats: a program also stands for its daemons", "[query]") {
  const format_ptr format = format_with_entry("'from {client}'\nprograms: postfix");
  CHECK(format->fit("Jan  2 12:00:00 web1 postfix/smtpd[7]: from a").fits != line_fit::role::none);
  CHECK(format->fit("Jan  2 12:00:00 web1 postgres[7]: from a").fits == line_fit::role::none);
}

TEST_CASE("formats: a mistake is refused with its line number and its cause", "[query]") {
  using Catch::Contains;
  using Catch::StartsWith;
  REQUIRE(format_error_after("shop", "shop") == "accepted");
  const auto check = [](const std::string& message, int line, const std::string& cause) {
    CHECK_THAT(message, StartsWith("line " + std::to_string(line) + ": ") && Contains(cause));
  };
  check(format_error_after("shop", "My Shop"), 1, "lowercase");
  check(format_error_after("shop", "none"), 1, "reserved");
  check(format_error_after("hints", "hint"), 2, "Did you mean `hints`?");
  check(format_error_after("hints", "command"), 2, "unknown key");
  check(format_error_after("[shop]", "['*.log']"), 2, "wildcards");
  check(format_error_after(":word", ":wrd"), 4, "unknown type");
  check(format_error_after("{time}", "{time:%Y-%m-%d}"), 4, "without a layout");
  check(format_error_after("{message}", "{message"), 4, "closing brace");
  check(format_error_after("{message}", "{logger}"), 4, "twice");
  check(format_error_after("{message}", "{a}{b}"), 4, "between {a} and {b}");
  check(format_error_after("{message}", "(?P<a>.*)"), 4, "regex:");
  check(format_error_after("duration:ms", "duration:number"), 6, "needs a unit");
  check(format_error_after("from {client}", "{client} port"), 7, "must begin with");
  check(format_error_after("'from {client}'", "regex: '(?P<a>x{900}y{900})'"), 7, "too large");
  check(format_error_after("E: error", "E: bad"), 8, "not a level");
  check(format_error_after("<E>", "<X>"), 10, "line 4 expects {level} at \"X> pay");
  check(format_error_after("2027-01-02 12:00:00", "02.01.27 12h00"), 10, "cannot read a timestamp");
  check(format_error_after("'from {client}'", "{a} {b} {c}"), 7, "single quotes");
  CHECK(format_error_after("level: error, c", "level: ERROR, c") == "accepted");
  check(format_error_after("12ms", "13ms"), 11, "has \"12ms\" for duration");
  check(format_error_after(shop_format.substr(shop_format.find("samples")), ""), 1, "`samples`");
  std::string many;
  for (int i = 0; i < 70; ++i) many += "  - 'key {a}'\n";
  check(format_error_after("fields:\n", "fields:\n" + many), 69, "at most 64 patterns");
}

TEST_CASE("formats: a file may hold several formats, each of which keeps its own text", "[query]") {
  const std::string second = "# The second one.\nname: till" + shop_format.substr(10);
  const auto formats = parse_formats("---\n" + shop_format + "---\n" + second);
  REQUIRE(formats);
  REQUIRE(formats->size() == 2);
  CHECK(formats->at(0)->text() == shop_format);
  CHECK(formats->at(1)->text() == second);
  CHECK_FALSE(parse_formats(shop_format + "---\n" + shop_format));
  CHECK_FALSE(format_set::make({format_set().find("redis")}));
  CHECK_THAT(format_set().require("nginx").error().what, Catch::Contains("mean nginx-error?"));
}

TEST_CASE("formats: a layout gives up on a line that allows countless ways to match", "[query]") {
  std::string line;
  for (int i = 0; i < 100'000; ++i) line += "a ";
  CHECK(fields_by_layout("{a} {b} {c} {d} {e} {f} end", line) == "no fit");
  CHECK_THAT(fields_by_layout("{a} end", line + "end"), Catch::StartsWith("a=a a "));
}

TEST_CASE("formats: a line that is built from a random layout gives back its values", "[query]") {
  std::mt19937 random(GENERATE(range(1U, 200U)));
  const std::vector<std::string> separators{" ", ", ", "|", " <> ", "=", "\t", "\"", " -- "};
  std::string layout = "start ";
  std::string line = layout;
  std::string expected;
  for (unsigned i = 0, count = 1 + random() % 8; i < count; ++i) {
    const std::string name = "f" + std::to_string(i);
    const std::size_t type = random() % 3;
    const std::string value = (type == 0 ? "" : "v") + std::to_string(random());
    const std::string& separator = separators[random() % separators.size()];
    const char* const suffix = std::array{":number}", ":word}", "}"}[type];
    layout.append("{").append(name).append(suffix).append(separator);
    line += value + separator;
    expected.append(name).append("=").append(value).append("|");
  }
  INFO(layout << " on " << line);
  CHECK(fields_by_layout(layout + "end", line + "end") == expected);
}

}  // namespace
}  // namespace oklog
