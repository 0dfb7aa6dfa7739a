#include "oklog/intake/loki.h"

#include <snappy.h>

#include <catch2/catch.hpp>

#include "intake/protobuf.h"
#include "intake/taken.h"

namespace oklog::intake {
namespace {

using protozero::pbf_writer;

constexpr std::uint64_t pushed_ms = 1'797'835'507'123;
const std::string at = "\"1797835507123456789\"";

struct push {
  result<> outcome;
  std::vector<fault> faults;
  std::vector<taken_record> records;

  push(loki_format format, const std::string& body, std::string_view tenant = "") {
    delivery to(test_terms(), body);
    outcome = decode_loki(format, tenant, body, to);
    faults = to.faults();
    records = take_all(to);
  }
  std::string why() const { return outcome ? "" : outcome.error().what; }
};

struct pushed_entry {
  std::string line;
  std::vector<std::pair<std::string, std::string>> beside;
};

std::string protobuf(const std::string& labels, const std::vector<pushed_entry>& entries) {
  std::string out;
  pbf_writer request(out);
  pbf_writer stream(request, 1);
  stream.add_string(1, labels);
  for (const pushed_entry& e : entries) {
    pbf_writer entry(stream, 2);
    {
      pbf_writer time(entry, 1);
      time.add_int64(1, pushed_ms / 1000);
      time.add_int32(2, 123'456'789);
    }
    entry.add_string(2, e.line);
    for (const auto& [name, value] : e.beside) {
      pbf_writer pair(entry, 3);
      pair.add_string(1, name);
      pair.add_string(2, value);
    }
  }
  stream.commit();
  return out;
}

std::string as_snappy(const std::string& body) {
  std::string out;
  snappy::Compress(body.data(), body.size(), &out);
  return out;
}

// Sends one line with the label string `written`, and returns the labels that are stored.
std::string labels_of(const std::string& written) {
  const push p(loki_format::protobuf, protobuf(written, {{"a", {}}}));
  REQUIRE(p.records.size() == 1);
  return p.records[0].labels;
}

// Sends one JSON value and returns the stored text, or "" if the value was rejected.
std::string line_of(const std::string& value) {
  const push p(loki_format::json, "{\"streams\":[{\"stream\":{},\"values\":[" + value + "]}]}");
  INFO(p.why());
  REQUIRE(p.outcome);
  CHECK(p.records.size() + p.faults.size() == 1);
  return p.records.empty() ? "" : p.records[0].text;
}

}  // namespace

TEST_CASE("loki: a protobuf push yields lines with their labels, timestamps and metadata") {
  const std::string body =
      protobuf("{job=\"shop\", filename=\"/var/log/shop.log\"}",
               {{"tea\tgreen ", {}}, {"sold", {{"trace_id", "4bf9"}, {"user", "Zo\xc3\xab B"}}}});
  for (const auto& [format, bytes] : {std::pair(loki_format::protobuf, body),
                                      std::pair(loki_format::packed_protobuf, as_snappy(body))}) {
    const push p(format, bytes, "team-a");
    REQUIRE(p.outcome);
    REQUIRE(p.records.size() == 2);
    CHECK(p.records[0].text == "tea\tgreen ");
    CHECK(p.records[1].text == "sold trace_id=4bf9 user=\"Zo\xc3\xab B\"");
    CHECK(p.records[1].id.ms() == pushed_ms);
    CHECK(p.records[0].labels ==
          "filename=/var/log/shop.log host=10.0.0.1 job=shop source=/var/log/shop.log "
          "tenant=team-a");
  }
}

TEST_CASE("loki: labels are parsed in Prometheus notation and in the variants that clients send") {
  const std::string host = "host=10.0.0.1";
  CHECK(labels_of("{}") == host);
  CHECK(labels_of("") == host);
  CHECK(labels_of("{a=\"1\",}") == "a=1 " + host);
  CHECK(labels_of(" { a = \"1\" , b='2' , c=`\\n` } ") == "a=1 b=2 c=\\n " + host);
  CHECK(labels_of(R"({a="x\"y\\z\n\u00eb, b=\"}"})") == "a=x\"y\\z\n\xc3\xab, b=\"} " + host);
  CHECK(labels_of("{a=\"say \"hi\" now\",b=\"2\"}") == "a=say \"hi\" now b=2 " + host);
  CHECK(labels_of("{app/name=\"x\",1st=\"y\"}") == "_1st=y app_name=x " + host);
  CHECK(labels_of("{host=\"web1\"}") == "host=web1");
  CHECK(labels_of("{hostname=\"web1\"}") == "host=web1 hostname=web1");
  // The line is accepted even if its labels are malformed.
  CHECK(labels_of("job=shop") == host + " labels=job=shop");
  CHECK(labels_of("{a=\"1\",b}") == "a=1 " + host + " labels={a=\"1\",b}");
  CHECK(labels_of("{a=\"1") == host + " labels={a=\"1");
}

TEST_CASE("loki: both the current and the legacy JSON format are accepted") {
  const push now(loki_format::json, R"({"streams":[{"stream":{"job":"shop","n":7},"values":[[)" +
                                        at +
                                        R"(,"caf\u00e9",{"a":"b c","n":7}]]},{"values":[]}]})");
  REQUIRE(now.records.size() == 1);
  CHECK(now.records[0].text == "caf\xc3\xa9 a=\"b c\" n=7");
  CHECK(now.records[0].id.ms() == pushed_ms);
  CHECK(now.records[0].labels == "host=10.0.0.1 job=shop n=7");
  const push before(loki_format::json,
                    R"({"streams":[{"labels":"{job=\"shop\"}","entries":[)"
                    R"({"ts":"2026-12-21T07:45:07.123+01:00","line":"tea"}]}]})");
  REQUIRE(before.records.size() == 1);
  CHECK(before.records[0].text == "tea");
  CHECK(before.records[0].id.ms() == pushed_ms);
  CHECK(before.records[0].labels == "host=10.0.0.1 job=shop");
}

TEST_CASE("loki: entries with unusual JSON values are still stored whenever possible") {
  CHECK(line_of("[" + at + ",\"\"]").empty());
  CHECK(line_of("[1797835507,\"a\"]") == "a");
  CHECK(line_of("[\"soon\",\"a\"]") == "a");
  CHECK(line_of("[null,\"a\\n\"]") == "a");
  CHECK(line_of("[" + at + ",502]") == "502");
  CHECK(line_of("[" + at + ",{\"a\":[1, 2]}]") == "{\"a\":[1, 2]}");
  CHECK(line_of("[" + at + ",\"{\\\"a\\\":1}\",{\"b\":2}]") == "b=2 {\"a\":1}");
  CHECK(line_of("[" + at + ",\"a\",null]") == "a");
  std::string long_line;
  long_line.resize(10'000'000, 'x');
  const push p(loki_format::json,
               "{\"streams\":[{\"values\":[[" + at + ",\"" + long_line + "\"]]}]}");
  std::string whole;
  for (const taken_record& r : p.records) whole += r.text;
  CHECK(whole == long_line);
}

TEST_CASE("loki: an unreadable entry does not prevent the others from being stored") {
  const push json(loki_format::json, R"({"streams":[{"values":[["1","a"],["1"],7,["1","b"]]}]})");
  CHECK(json.records.size() == 2);
  REQUIRE(json.faults.size() == 2);
  CHECK(json.faults[0].entry == 1);
  CHECK(json.faults[1].entry == 2);
  std::string body = protobuf("{}", {{"a", {}}, {"BROKEN", {}}, {"b", {}}});
  body[body.find("BROKEN") - 1] = 7;  // This length is one byte too large.
  const push p(loki_format::protobuf, body);
  CHECK(p.records.size() == 2);
  CHECK(p.faults == std::vector<fault>{{1, "the entry is not valid protobuf"}});
}

TEST_CASE("loki: a body in the wrong format is rejected entirely, with the reason") {
  CHECK(push(loki_format::json, "").why() == "expected a JSON object, but the input is empty");
  CHECK(
      push(loki_format::json, "{\"streams\":{}}").why().starts_with("expected a list of streams"));
  CHECK(push(loki_format::packed_protobuf, "").why() == "the body is not a snappy block");
  CHECK(push(loki_format::packed_protobuf, "hello").why() == "the body is not a snappy block");
  CHECK(push(loki_format::packed_protobuf, as_snappy("hello")).why() ==
        "the body is not a valid protobuf push request");
  // This body declares an uncompressed size of 4 GiB.
  CHECK(push(loki_format::packed_protobuf, "\xff\xff\xff\xff\x0f").why() ==
        "the body is too large after decompression; the limit is 64 MiB");
  CHECK(push(loki_format::protobuf, "").outcome);
}

TEST_CASE("loki: the request format is taken from the content type or detected from the body") {
  const std::string body = as_snappy(protobuf("{}", {{"a", {}}}));
  CHECK(loki_format_of("application/json; charset=utf-8", "", false) == loki_format::json);
  CHECK(loki_format_of("application/x-protobuf", "{", false) == loki_format::packed_protobuf);
  CHECK(loki_format_of("application/x-protobuf", "{", true) == loki_format::protobuf);
  CHECK(loki_format_of("", body, false) == loki_format::packed_protobuf);
  CHECK(loki_format_of("application/x-www-form-urlencoded", "\n {\"streams\":[]}", false) ==
        loki_format::json);
}

}  // namespace oklog::intake
