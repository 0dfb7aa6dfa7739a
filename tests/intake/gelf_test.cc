#include "oklog/intake/gelf.h"

#include <catch2/catch.hpp>
#include <vector>

#include "intake/taken.h"
#include "oklog/intake/frames.h"

namespace oklog::intake {
namespace {

struct gelf_result {
  std::vector<taken_record> records;
  std::vector<fault> faults;
};

gelf_result read_gelf(gelf_reader& reader, const std::vector<std::string>& datagrams,
                      duration later = {}) {
  delivery to(test_terms());
  reader.begin(to, "10.0.0.1", from_unix_ms(test_now_ms) + later);
  for (const std::string& d : datagrams) reader.read(d);
  gelf_result r;
  r.faults = to.faults();
  r.records = take_all(to);
  return r;
}

taken_record one_gelf(const std::string& message) {
  gelf_reader reader;
  const gelf_result r = read_gelf(reader, {message});
  REQUIRE(r.records.size() == 1);
  return r.records[0];
}

std::string gelf_part(char id, unsigned place, unsigned count, const std::string& text) {
  std::string out = "\x1e\x0f";
  out.append(8, id);
  out += static_cast<char>(place);
  out += static_cast<char>(count);
  return out + text;
}

}  // namespace

TEST_CASE("gelf: messages from Docker get labels that describe the container") {
  const taken_record r = one_gelf(
      R"({"version":"1.1","host":"web1","short_message":"GET /tea","timestamp":1797835599.25,)"
      R"("level":3,"_command":"nginx","_container_id":"9f86","_container_name":"shop",)"
      R"("_created":"2026","_image_name":"nginx","_tag":"9f86","_team":"a"})");
  CHECK(r.text == "GET /tea level=error");
  CHECK(r.id.ms() == 1'797'835'599'250);
  CHECK(r.labels ==
        "container=shop container_id=9f86 host=web1 image_name=nginx source=shop tag=9f86 team=a");
}

TEST_CASE("gelf: a program's additional fields are appended to the line") {
  CHECK(one_gelf(R"({"short_message":"paid","_order":7,"_by":{"id":1},"_x":null,"level":"6"})")
            .text == "paid order=7 by=\"{\\\"id\\\":1}\" level=info");
  CHECK(one_gelf(R"({"short_message":"WARN hot","level":3,"facility":"cpu"})").labels ==
        "host=10.0.0.1 source=cpu");
  CHECK(one_gelf(R"({"short_message":"a","full_message":"a\n  at b"})").text == "a\n  at b");
  CHECK(one_gelf(R"({"short_message":"a","full_message":"b"})").text == "a full_message=b");
  const std::string nul("{\"short_message\":\"a\"}\0", 22);
  CHECK(one_gelf(nul).text == "a");
}

TEST_CASE("gelf: chunks are reassembled in any order, and incomplete messages time out") {
  gelf_reader reader;
  const std::string whole = R"({"short_message":"long"})";
  const std::string a = gelf_part('a', 0, 3, whole.substr(0, 9));
  const std::string b = gelf_part('a', 1, 3, whole.substr(9));
  const std::string c = gelf_part('a', 2, 3, "");  // gelf-pro may send an empty last chunk.
  CHECK(read_gelf(reader, {c, b, b}).records.empty());
  const gelf_result done = read_gelf(reader, {a});
  REQUIRE(done.records.size() == 1);
  CHECK(done.records[0].text == "long");
  CHECK(read_gelf(reader, {a}).faults.empty());
  const gelf_result late = read_gelf(reader, {gelf_part('b', 0, 2, "x")}, std::chrono::seconds(6));
  REQUIRE(late.faults.size() == 1);
  CHECK(late.faults[0].why == "some chunks of a GELF message did not arrive");
  for (const std::string& odd : {gelf_part('c', 2, 2, "x"), gelf_part('c', 0, 0, "x"),
                                 gelf_part('c', 0, 129, "x"), std::string("\x1e\x0f")}) {
    CHECK(read_gelf(reader, {odd}, std::chrono::seconds(6)).faults.size() == 1);
  }
}

TEST_CASE("gelf: invalid messages are rejected with a reason") {
  gelf_reader reader;
  const gelf_result r = read_gelf(
      reader, {"hello", "{}", "\x78\x9cxx", "\x1f\x8b\x08xx", "\n", R"({"short_message":null})"});
  CHECK(r.records.empty());
  REQUIRE(r.faults.size() == 5);
  CHECK(r.faults[0].why == "expected a JSON object");
  CHECK(r.faults[1].why == "the GELF message has no short_message field");
}

TEST_CASE(
    "gelf: a line with an ambiguous date is timestamped with its arrival time, and a counter is "
    "incremented") {
  delivery to(test_terms());
  gelf_reader reader;
  reader.begin(to, "10.0.0.1", from_unix_ms(test_now_ms));
  reader.read(R"({"short_message":"a","timestamp":"03/04/2026 14:03:01"})");
  reader.read(R"({"short_message":"b"})");
  CHECK(to.unusable_dates() == 1);
  CHECK(take_all(to).at(0).id.ms() == test_now_ms);
}

TEST_CASE("gelf: a library's level is appended if the message would otherwise override it") {
  const auto text_of = [](const std::string& message, const std::string& more = "") {
    return one_gelf(R"({"level":3,"short_message":")" + message + "\"" + more + "}").text;
  };
  CHECK(text_of("Note: failed") == "Note: failed sent_level=error");
  // The text must not depend on the level that version 6 of the field rules infers from a trace.
  CHECK_THAT(text_of(R"(could not set level='info' here\ngoroutine 1 [running]:)"),
             Catch::Contains(" sent_level=error"));
  CHECK(text_of(R"(reply: {\"level\":\"info\"})") == R"(reply: sent_level=error {"level":"info"})");
  for (const char* const unchanged : {"Error: failed", "12:00:00 INFO paid", "level=info msg=a"}) {
    CHECK(text_of(unchanged) == unchanged);
  }
  // Docker gives this level to all of standard error.
  CHECK(text_of("Note: started", R"(,"_container_id":"9f86")") == "Note: started");
}

}  // namespace oklog::intake
