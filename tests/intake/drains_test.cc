#include "oklog/intake/drains.h"

#include <catch2/catch.hpp>
#include <random>
#include <string>
#include <vector>

#include "intake/taken.h"
#include "oklog/base/base64.h"
#include "oklog/intake/elastic.h"
#include "oklog/intake/gelf.h"
#include "oklog/intake/loki.h"
#include "oklog/intake/otlp.h"
#include "oklog/intake/syslog.h"

namespace oklog::intake {
namespace {

using drained_lines = std::vector<std::string>;

constexpr std::uint64_t drained_ms = 1'797'835'507'000;  // 2026-12-21T06:45:07Z

struct drained {
  std::string error;
  std::size_t faults = 0;
  std::vector<taken_record> records;
  drained_lines lines;
};

drained drain_with(const decoder& decode, const std::string& body) {
  delivery to(test_terms(), body);
  drained out;
  if (const auto read = decode(body, to); !read) out.error = read.error().what;
  out.faults = to.faults().size();
  out.records = take_all(to);
  for (const taken_record& r : out.records) out.lines.push_back(r.text);
  return out;
}

drained drain(const std::string& body, const post_options& terms = {}) {
  return drain_with([&](std::string_view b, delivery& to) { return decode_posted(b, terms, to); },
                    body);
}

post_options of_type(const std::string& content_type) {
  post_options terms;
  terms.content_type = content_type;
  return terms;
}

std::string logplex_frame(const std::string& text) {
  const std::string message = "<190>1 2026-12-21T06:45:07+00:00 host app web.1 - " + text;
  return std::to_string(message.size()) + " " + message;
}

std::string data_member(const std::string& bytes) {
  std::string out = R"("data":")";
  append_base64(out, bytes);
  return out + '"';
}

}  // namespace

TEST_CASE("drains: each Heroku frame becomes one line with its whole text") {
  const std::string body = logplex_frame("paid") + logplex_frame("[7f3a] Started GET\n") +
                           logplex_frame("- one\n  two\n");
  post_options terms = of_type("application/logplex-1");
  terms.labels = {{"host", "shop"}};
  const drained d = drain(body, terms);
  REQUIRE(d.lines == drained_lines{"paid pid=web.1 level=info",
                                   "[7f3a] Started GET pid=web.1 level=info",
                                   "- one\n  two pid=web.1 level=info"});
  CHECK(d.records[0].id.ms() == drained_ms);
  CHECK(d.records[0].labels == "app=app host=shop source=app");
  terms.dates = line_dates::now;
  CHECK(drain(body, terms).records[0].id.ms() == test_now_ms);
  CHECK_THAT(drain(body.substr(0, body.size() - 5), terms).error, Catch::Contains("Logplex"));
  CHECK(drain(body).lines.size() == 3);
}

TEST_CASE("drains: a Heroku syslog message that begins with a bracketed word keeps that word") {
  const auto decode = [](std::string_view message, delivery& to) -> result<> {
    syslog_reader reader;
    reader.begin(to, "10.0.0.1", wall_time());
    reader.read(message);
    return {};
  };
  CHECK(drain_with(decode, "<190>1 - d.9173ea1f-6f14-4976-9cf0-7cd0dafdcdbc app - - [7f3a] paid")
            .lines == drained_lines{"[7f3a] paid level=info"});
}

TEST_CASE("drains: a body is split into the correct frames regardless of the text in them") {
  std::seed_seq seed{5424};
  std::mt19937 random(seed);
  constexpr std::string_view alphabet = "12 <>\n[]-a";
  for (int round = 0; round < 200; ++round) {
    std::string body;
    drained_lines expected;
    for (auto frames = 1 + random() % 5; frames > 0; --frames) {
      std::string text;
      for (auto n = random() % 30; n > 0; --n) text += alphabet[random() % alphabet.size()];
      body += logplex_frame(text + "z");
      expected.push_back(text + "z pid=web.1 level=info");
    }
    REQUIRE(drain(body, of_type("application/logplex-1")).lines == expected);
  }
}

TEST_CASE("drains: Firehose records are decoded, including batches from CloudWatch Logs") {
  const std::string batch =
      R"({"messageType":"DATA_MESSAGE","logGroup":"/aws/lambda/pay","logStream":"s1","logEvents":)"
      R"([{"id":"1","timestamp":1797835507000,"message":"one\ntwo\n"},{"id":"2"}]})";
  const std::string probe =
      R"({"messageType":"CONTROL_MESSAGE","logGroup":"","logEvents":[{"message":"hello"}]})";
  const std::string head = R"({"requestId":"r1","timestamp":1797835509000,"records":[{)";
  const drained d = drain(head + data_member(batch) + "},{" + data_member(probe) + "},{" +
                          data_member("a\nb\n") + "}]}");
  REQUIRE(d.lines == drained_lines{"one\ntwo", "a", "b"});
  CHECK(d.faults == 1);
  CHECK(d.records[0].id.ms() == drained_ms);
  CHECK(d.records[0].labels ==
        "host=10.0.0.1 log_group=/aws/lambda/pay log_stream=s1 source=/aws/lambda/pay");
  CHECK(d.records[1].id.ms() == drained_ms + 2000);
  CHECK(d.records[1].labels == "host=10.0.0.1");
  CHECK_THAT(drain(head + R"("data":"?"}]})").error, Catch::Contains("base64"));
}

TEST_CASE("drains: a Pub/Sub message is stored as a line with its data and attributes") {
  const auto push = [](const std::string& data) {
    return drain(R"({"message":{"attributes":{"env":"prod"},)" + data_member(data) +
                 R"(,"messageId":"7","publishTime":"2026-12-21T06:45:09Z"},)"
                 R"("subscription":"projects/p/subscriptions/s"})");
  };
  const drained text = push("paid\n");
  REQUIRE(text.lines == drained_lines{"paid env=prod"});
  CHECK(text.records[0].id.ms() == drained_ms + 2000);
  CHECK(push(R"({"timestamp":"2026-12-21T06:45:07Z"})").records.at(0).id.ms() == drained_ms);
}

TEST_CASE("drains: lines from Azure, Cloudflare and Cloud Foundry keep their text and time") {
  const std::string azure = R"({"time":"2026-12-21T06:45:07Z","resourceId":"/SUBSCRIPTIONS/1"})";
  CHECK(drain(R"({"records": [)" + azure + ", " + azure + "]}").lines ==
        drained_lines{azure, azure});
  for (const char* line :
       {R"({"ClientIP":"192.0.2.1","EdgeStartTimestamp":1797835507000000000})",
        R"({"ClientIP":"192.0.2.1","EdgeStartTimestamp":"2026-12-21T06:45:07Z"})",
        R"({"Event":{},"EventTimestampMs":1797835507000})",
        "<14>1 2026-12-21T06:45:07+00:00 org.space.shop 9f19 [APP/PROC/WEB/0] - - paid"}) {
    const drained d = drain(line);
    REQUIRE(d.lines == drained_lines{line});
    CHECK(d.records[0].id.ms() == drained_ms);
  }
}

TEST_CASE("drains: a body that only resembles a cloud provider's log format is stored unchanged") {
  for (const char* line :
       {"3 <5 is true", "<14>1 2026-12-21T06:45:07Z web1 shop 7 - - paid",
        R"({"records":[{"id":1}]})", R"({"message":{"data":"eA=="},"subscription":"gold"})",
        R"({"requestId":"r1","timestamp":"soon","records":3})",
        R"({"msg":"sent","streams":[{"values":[]}]})"}) {
    const drained d = drain(line, of_type("application/x-protobuf"));
    REQUIRE(d.lines == drained_lines{line});
    CHECK(d.records[0].id.ms() == test_now_ms);
    CHECK(check_not_envelope(line));
  }
}

TEST_CASE("drains: binary data, form data and requests meant for other endpoints are rejected") {
  CHECK_THAT(drain("\x92\xce\x01\x81", of_type("application/msgpack")).error,
             Catch::Contains("MessagePack"));
  CHECK_THAT(drain("\n\x02\x12\x01", of_type("application/x-protobuf")).error,
             Catch::Contains("/v1/logs"));
  CHECK_THAT(
      drain("--b\r\n\r\npaid\r\n--b--\r\n", of_type("multipart/form-data; boundary=b")).error,
      Catch::Contains("multipart"));
  CHECK_THAT(drain(R"({"streams":[{"stream":{},"values":[["1","a"]]}]})").error,
             Catch::Contains("/loki/api/v1/push"));
  CHECK_THAT(drain(R"({"resourceLogs":[{"scopeLogs":[]}]})").error, Catch::Contains("/v1/logs"));
}

TEST_CASE(
    "drains: a Loki or OTLP request with its lines under an unknown key is rejected rather than "
    "ignored") {
  const auto loki = [](const std::string& stream) {
    const auto decode = [](std::string_view body, delivery& to) {
      return decode_loki(loki_format::json, "", body, to);
    };
    return drain_with(decode, R"({"streams":[)" + stream + "]}").faults;
  };
  for (const char* bad : {R"({"value":[["1","a"]]})", R"({"values":"a"})", R"(["1","a"])"}) {
    CHECK(loki(bad) == 1);
  }
  CHECK(loki(R"({"stream":{"a":"b"},"values":null},{"values":[],"hash":7})") == 0);

  const auto otlp = [](otlp_format format, const std::string& body) {
    return drain_with(
        [format](std::string_view b, delivery& to) { return decode_otlp(format, b, to); }, body);
  };
  const auto resource = [&](const std::string& text) {
    return otlp(otlp_format::json, R"({"resourceLogs":[)" + text + "]}").faults;
  };
  CHECK(resource(R"({"instrumentationLibraryLogs":[{"logs":[{"body":"a"}]}]})") == 1);
  CHECK(resource(R"({"scopeLogs":[{"logs":[{"body":"a"}]}]})") == 1);
  CHECK(resource(R"({"resource":{"attributes":[]}},{"scopeLogs":[{"scope":{"name":"a"}}]})") == 0);
  // This request contains one span, whose trace ID is "x".
  CHECK_THAT(otlp(otlp_format::protobuf, "\x0a\x07\x12\x05\x12\x03\x0a\x01x").error,
             Catch::Contains("traces"));
}

TEST_CASE("drains: a GELF body holds one or more messages") {
  const std::string one = R"({"short_message":"a"})";
  const drained_lines two{"a", "a"};
  CHECK(drain_with(decode_gelf, one + "\r\n" + one + "\n").lines == two);
  CHECK(drain_with(decode_gelf, "[" + one + ",\n" + one + "]").lines == two);
  CHECK(drain_with(decode_gelf, R"({"message":"a"})").faults == 1);
  for (const char* bad : {"", "paid", "\x1e\x0f", "{\"short_message\":"}) {
    CHECK_THAT(drain_with(decode_gelf, bad).error, Catch::Contains("GELF"));
  }
}

TEST_CASE(
    "drains: a body is treated as an Elasticsearch index definition only if its keys are settings, "
    "mappings or aliases") {
  for (const char* body : {"", "{}", R"({"settings":{},"mappings":{},"aliases":{"a":{}}})"}) {
    CHECK(is_index_definition(body));
  }
  for (const char* body : {"paid\n", R"({"settings":{},"msg":"a"})", "{\"index\":{}}\n{}\n"}) {
    CHECK_FALSE(is_index_definition(body));
  }
}

}  // namespace oklog::intake
