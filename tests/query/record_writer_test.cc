#include "oklog/query/record_writer.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "oklog/base/prng.h"
#include "oklog/query/json_line.h"

using namespace oklog;

namespace {

const ulid id = ulid::make(1'795'016'000'050, 5, 9);

nlohmann::json as_json(const record_view& r) {
  query q;
  q.format = output_format::json;
  std::string out;
  append_record(out, r, q);
  REQUIRE(out.back() == '\n');
  CHECK(out.find('\n') == out.size() - 1);
  return nlohmann::json::parse(out);
}

}  // namespace

TEST_CASE("record writer: text is ULID, space, line, line feed", "[query]") {
  std::string out = "before ";
  append_record(out, {id, "default", "hello\r", false}, query{});
  CHECK(out == "before " + format(id) + " hello\r\n");
}

TEST_CASE("record writer: a continuation is marked only where asked for", "[query]") {
  query q;
  std::string out;
  append_record(out, {id, "default", "x", true}, q);
  CHECK(out == format(id) + " x\n");
  q.mark_continuations = true;
  out.clear();
  append_record(out, {id, "default", "x", true}, q);
  append_record(out, {id, "default", "x", false}, q);
  CHECK(out == format(id) + "+x\n" + format(id) + " x\n");
}

TEST_CASE("record writer: JSON has the fields that were asked for", "[query]") {
  query q;
  q.format = output_format::json;
  q.fields = {"level", "user", "status"};
  record_writer writer(q);
  CHECK(writer.head().empty());
  const auto fields_of = [&writer](std::string_view text) {
    std::string out;
    writer.append(out, {id, "default", text, false});
    const auto record = nlohmann::json::parse(out);
    CHECK(record["line"].get<std::string>() == text);
    return record["fields"].dump();
  };
  CHECK(fields_of("WARNING: slow status=502") == R"({"level":"warn","status":"502"})");
  CHECK(fields_of(R"({"user":"a\"{"})") == R"({"user":"a\"{"})");
  CHECK(fields_of("nothing") == "{}");
  CHECK(!as_json({id, "default", "level=warn", false}).contains("fields"));
}

TEST_CASE("record writer: a ULID is right after any other", "[query]") {
  record_writer writer(output_format::text, false);
  prng random(3);
  ulid last = ulid_min;
  for (int i = 0; i < 5000; ++i) {
    ulid next{random.next(), random.next()};
    if (random.chance(3, 4)) next = {last.hi, last.lo + random.below(1 << 21)};
    std::string out;
    writer.append(out, {next, "t", "", false});
    REQUIRE(out == format(next) + " \n");
    last = next;
  }
}

TEST_CASE("record writer: json has ulid, time, topic and line", "[query]") {
  const auto j = as_json({id, "web", "say \"hi\"\\\t\x01 É </script>", false});
  CHECK(j["ulid"] == format(id));
  CHECK(j["time"] == "2026-11-18T15:33:20.050Z");
  CHECK(j["topic"] == "web");
  CHECK(j["line"] == "say \"hi\"\\\t\x01 É </script>");
  CHECK(j.size() == 4);
  CHECK(as_json({id, "web", "x", true})["continuation"] == true);
}

TEST_CASE("record writer: json of a line that would drive a terminal is plain ASCII", "[query]") {
  for (const std::string text : {"\u009b2J", "caf\u00e9 \u202eexe", "del\x7f"}) {
    std::string out;
    query q;
    q.format = output_format::json;
    append_record(out, {id, "web", text, false}, q);
    CHECK(std::all_of(out.begin(), out.end(),
                      [](char c) { return c == '\n' || (c >= 32 && c < 127); }));
    CHECK(nlohmann::json::parse(out)["line"] == text);
  }
  std::string out;
  append_json_text(out, "caf\xc3\xa9");
  CHECK(out == "\"caf\xc3\xa9\"");
}

TEST_CASE("record writer: json has a line to read, and its bytes where some are not UTF-8",
          "[query]") {
  using namespace std::string_literals;
  struct row {
    std::string text, line, base64;
  };
  const row rows[] = {{"\xff", "\ufffd", "/w=="},
                      {"\xff\xfe", "\ufffd\ufffd", "//4="},
                      {"\xff\xfe\xfd", "\ufffd\ufffd\ufffd", "//79"},
                      {"a\xc3", "a\ufffd", "YcM="},
                      {"\xed\xa0\x80", "\ufffd\ufffd\ufffd", "7aCA"},
                      {"\xc0\xaf", "\ufffd\ufffd", "wK8="},
                      {"\0\xff"s, "\0\ufffd"s, "AP8="},
                      {"user=Jos\xe9 \"x\"\r", "user=Jos\ufffd \"x\"\r", "dXNlcj1Kb3PpICJ4Ig0="}};
  for (const auto& [text, line, base64] : rows) {
    const auto j = as_json({id, "web", text, false});
    CHECK(j["line"] == line);
    CHECK(j["line_base64"] == base64);
  }
  CHECK_FALSE(as_json({id, "web", "caf\u00e9 \ufffd", false}).contains("line_base64"));
}

TEST_CASE("record writer: json of any bytes can be parsed and is the line again", "[query]") {
  prng random(4);
  for (int i = 0; i < 2000; ++i) {
    std::string text;
    for (std::uint64_t n = random.below(20); n > 0; --n) {
      text += static_cast<char>(random.chance(1, 3) ? random.below(256) : 'a' + random.below(20));
    }
    const auto j = as_json({id, "web", text, false});
    REQUIRE(j.contains("line"));
    CHECK(j.contains("line_base64") == (j["line"] != text));
  }
}

TEST_CASE("record writer: a ULID's time is written over all its range", "[query]") {
  CHECK(format_ulid_time(ulid_min) == "1970-01-01T00:00:00.000Z");
  CHECK(format_ulid_time(ulid_max) == "10889-08-02T05:31:50.655Z");
}

TEST_CASE("record writer: labels stand in json, and in text where they are asked for", "[query]") {
  const auto labels = std::make_shared<const label_set>(
      std::vector<label>{{"host", "web\"1"}, {"source", "/var/log/x"}});
  const record_view labelled{id, "web", "hello", false, &labels};
  const record_view unknown{id, "web", "hello"};
  CHECK(as_json(labelled)["labels"] ==
        nlohmann::json{{"host", "web\"1"}, {"source", "/var/log/x"}});
  CHECK_FALSE(as_json(unknown).contains("labels"));
  query q;
  std::string out;
  append_record(out, labelled, q);
  CHECK(out == format(id) + " hello\n");
  q.labels = true;
  out.clear();
  record_writer writer(q);
  writer.append(out, labelled);
  writer.append(out, unknown);
  writer.append_context(out, labelled);
  const std::string object = R"({"host":"web\"1","source":"/var/log/x"})";
  CHECK(out == format(id) + " " + object + " hello\n" + format(id) + " null hello\n" + format(id) +
                   "-" + object + " hello\n");
}
