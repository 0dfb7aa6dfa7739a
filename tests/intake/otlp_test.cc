#include "oklog/intake/otlp.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <functional>

#include "intake/protobuf.h"
#include "intake/taken.h"

namespace oklog::intake {
namespace {

using protozero::pbf_writer;
using writing = std::function<void(pbf_writer&)>;

constexpr std::uint64_t logged_ms = 1'797'835'507'123;
constexpr std::uint64_t at_ns = logged_ms * 1'000'000 + 456'789;

struct exported {
  result<> outcome;
  std::vector<fault> faults;
  std::vector<taken_record> records;

  exported(otlp_format format, const std::string& body) {
    delivery to(test_terms(), body);
    outcome = decode_otlp(format, body, to);
    faults = to.faults();
    records = take_all(to);
  }
  std::string why() const { return outcome ? "" : outcome.error().what; }
};

void inside(pbf_writer& of, std::uint32_t tag, const writing& write) {
  pbf_writer w(of, tag);
  write(w);
}

writing text_any(const std::string& value) {
  return [value](pbf_writer& any) { any.add_string(1, value); };
}

void attribute(pbf_writer& of, std::uint32_t tag, const std::string& name, const writing& value) {
  inside(of, tag, [&](pbf_writer& pair) {
    pair.add_string(1, name);
    inside(pair, 2, value);
  });
}

// Returns a request that contains one record.
std::string request_of(const writing& record) {
  std::string out;
  pbf_writer request(out);
  inside(request, 1, [&](pbf_writer& resource) {
    inside(resource, 1, [&](pbf_writer& r) {
      attribute(r, 1, "service.name", text_any("shop"));
      attribute(r, 1, "host.name", text_any("web1"));
      attribute(r, 1, "process.pid", [](pbf_writer& any) { any.add_int64(3, 42); });
    });
    inside(resource, 2, [&](pbf_writer& scope) {
      inside(scope, 1, [](pbf_writer& s) { s.add_string(1, "cart"); });
      inside(scope, 2, record);
    });
  });
  return out;
}

std::string line_of(const writing& record) {
  const exported e(otlp_format::protobuf, request_of(record));
  REQUIRE(e.records.size() == 1);
  return e.records[0].text;
}

// Sends one JSON record and returns the stored text, or "" if the record was rejected.
std::string json_line_of(const std::string& record) {
  const exported e(otlp_format::json,
                   R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[)" + record + "]}]}]}");
  INFO(record << e.why());
  REQUIRE(e.outcome);
  return e.records.empty() ? "" : e.records[0].text;
}

}  // namespace

TEST_CASE("otlp: a protobuf record is stored with its resource, severity and IDs") {
  const exported e(otlp_format::protobuf, request_of([](pbf_writer& r) {
                     r.add_fixed64(1, at_ns);
                     r.add_enum(2, 17);
                     r.add_string(3, "ERROR");
                     inside(r, 5, text_any("payment failed"));
                     attribute(r, 6, "status", [](pbf_writer& any) { any.add_int64(3, 502); });
                     attribute(r, 6, "took", [](pbf_writer& any) { any.add_double(4, 0.25); });
                     attribute(r, 6, "why", text_any("no \"card\""));
                     r.add_fixed32(8, 1);
                     r.add_bytes(9, std::string("\x4b\xf9\x2f\0\0\0\0\0\0\0\0\0\0\0\0\x36", 16));
                     r.add_bytes(10, std::string("\0\xf0\x67\xaa\x0b\xa9\x02\xb7", 8));
                     r.add_fixed64(11, at_ns + 5'000'000'000);
                   }));
  REQUIRE(e.outcome);
  REQUIRE(e.records.size() == 1);
  CHECK(e.records[0].text ==
        "payment failed level=error status=502 took=0.25 why=\"no \\\"card\\\"\" "
        "trace_id=4bf92f00000000000000000000000036 span_id=00f067aa0ba902b7");
  CHECK(e.records[0].id.ms() == logged_ms);
  CHECK(e.records[0].labels ==
        "host=web1 host.name=web1 otel.scope.name=cart process.pid=42 service.name=shop");
}

TEST_CASE("otlp: the same record is accepted in each JSON variant that senders use") {
  const std::string whole =
      "failed level=error status=502 trace_id=4bf92f00000000000000000000000036 "
      "span_id=00f067aa0ba902b7";
  CHECK(json_line_of(R"({"timeUnixNano":"1797835507123456789","severityNumber":17,)"
                     R"("severityText":"ERROR","body":{"stringValue":"failed"},"attributes":)"
                     R"([{"key":"status","value":{"intValue":"502"}}],"traceId":)"
                     R"("4BF92F00000000000000000000000036","spanId":"00f067aa0ba902b7"})") ==
        whole);
  CHECK(
      json_line_of(R"({"time_unix_nano":1797835507123456789,)"
                   R"("severity_number":"SEVERITY_NUMBER_ERROR","body":{"string_value":"failed"},)"
                   R"("attributes":[{"key":"status","value":{"int_value":502}}],"trace_id":)"
                   R"("S/kvAAAAAAAAAAAAAAAANg==","span_id":"APBnqgupArc="})") ==
      "failed level=ERROR status=502 trace_id=4bf92f00000000000000000000000036 "
      "span_id=00f067aa0ba902b7");
}

TEST_CASE("otlp: record bodies of every type are converted") {
  const auto body = [](const writing& value) {
    return line_of([&](pbf_writer& r) { inside(r, 5, value); });
  };
  const writing map = [](pbf_writer& any) {
    inside(any, 6, [](pbf_writer& list) {
      attribute(list, 1, "event", text_any("sold \"tea\""));
      attribute(list, 1, "ids", [](pbf_writer& ids) {
        inside(ids, 5, [](pbf_writer& values) {
          inside(values, 1, [](pbf_writer& v) { v.add_int64(3, -7); });
          inside(values, 1, [](pbf_writer& v) { v.add_bool(2, true); });
          values.add_bytes(1, "");  // nothing
          inside(values, 1, [](pbf_writer& v) { v.add_bytes(7, "\xff\x01"); });
        });
      });
    });
  };
  CHECK(body(text_any("a\nb\n")) == "a\nb");
  CHECK(body([](pbf_writer& any) { any.add_int64(3, -7); }) == "-7");
  CHECK(body([](pbf_writer& any) { any.add_bytes(7, "\xff\x01"); }) == "\xff\x01");
  CHECK(body(map) == R"({"event":"sold \"tea\"","ids":[-7,true,null,"/wE="]})");
  // The body remains a JSON document when fields are added to the line.
  CHECK(line_of([&](pbf_writer& r) {
          r.add_enum(2, 9);
          inside(r, 5, map);
          attribute(r, 6, "user", [](pbf_writer& any) {
            inside(any, 6, [](pbf_writer& list) { attribute(list, 1, "id", text_any("7")); });
          });
        }) == R"(level=info user.id=7 {"event":"sold \"tea\"","ids":[-7,true,null,"/wE="]})");

  CHECK(json_line_of(R"({"body":{"kvlistValue":{"values":[{"key":"a","value":{"arrayValue":)"
                     R"({"values":[{"intValue":"1"},{"doubleValue":0.5},{}]}}},)"
                     R"({"key":"b","value":{"boolValue":false}}]}}})") ==
        R"({"a":[1,0.5,null],"b":false})");
  CHECK(json_line_of(R"({"body":{"bytesValue":"dGVh"}})") == "tea");
  CHECK(json_line_of(R"({"body":"tea"})") == "tea");
  CHECK(json_line_of(R"({"body":{"intValue":"many"},"attributes":[]})") == "many");
  CHECK(json_line_of(R"({"body":{"arrayValue":{}}})") == "[]");
}

TEST_CASE("otlp: null and unknown JSON members are ignored at every level") {
  const exported e(otlp_format::json, R"({"future":[1],"resource_logs":null,"resourceLogs":[
      {"resource":null,"scopeLogs":null,"future":[1]},
      {"future":{"a":1},"resource":{"future":1,"attributes":[{"future":1,"key":"service.name",
         "value":{"intValue":null,"future":"x","stringValue":"shop"}}]},
       "scopeLogs":[{"scope":null,"logRecords":null,"future":[1]},
         {"scope":{"name":null,"attributes":null},"logRecords":[
           {"body":{"stringValue":null,"intValue":"5"},"timeUnixNano":null,"severityNumber":null,
            "spanId":"00f067aa0ba902b7","span_id":null,"future":{"body":"x"},"attributes":[
              {"key":"a","value":{"doubleValue":null}},{"key":"b","value":null},
              {"key":"c","value":{"future":{},"boolValue":true}},
              {"key":"d","value":{"kvlistValue":{"future":{"key":"x","value":"y"}}}}]}]}]}]})");
  CHECK(e.faults.empty());
  REQUIRE(e.records.size() == 1);
  CHECK(e.records[0].text == "5 c=true span_id=00f067aa0ba902b7");
  CHECK(e.records[0].labels.find("service.name=shop") != std::string::npos);
  CHECK(exported(otlp_format::json, R"({"resourceLogs":null})").outcome);
}

TEST_CASE("otlp: a list or map is stored as valid JSON whatever its values are") {
  using row = std::pair<std::string, std::string>;
  for (const row& value :
       std::vector<row>{{R"({"doubleValue":null})", "null"},
                        {R"({"boolValue":null})", "null"},
                        {R"({"intValue":{}})", "null"},
                        {R"({"doubleValue":NaN})", R"("NaN")"},
                        {R"({"doubleValue":"Infinity"})", R"("Infinity")"},
                        {"-Infinity", R"("-Infinity")"},
                        {R"({"intValue":"-007"})", R"("-007")"},
                        {R"({"intValue":"0"})", "0"},
                        {R"({"arrayValue":null})", "null"},
                        {R"({"arrayValue":{"values":null}})", "[]"},
                        {R"({"arrayValue":{"future":1}})", "[]"},
                        {R"({"stringValue":[NaN]})", R"("[NaN]")"},
                        {"{\"stringValue\":\"a\xff\"}", "\"a\xef\xbf\xbd\""},
                        {R"({"stringValue":"\u0041\/\\"})", R"("\u0041\/\\")"}}) {
    CHECK(json_line_of(R"({"body":{"arrayValue":{"values":[1,)" + value.first + "]}}}") ==
          "[1," + value.second + "]");
  }
  const writing list = [](pbf_writer& values) {
    inside(values, 1, [](pbf_writer& v) { v.add_double(4, std::nan("")); });
    inside(values, 1, [](pbf_writer& v) { v.add_double(4, -HUGE_VAL); });
  };
  const writing body = [&](pbf_writer& any) { inside(any, 5, list); };
  CHECK(line_of([&](pbf_writer& r) { inside(r, 5, body); }) == R"(["NaN","-Infinity"])");
}

TEST_CASE("otlp: only very large and very small numbers are written with an exponent") {
  using row = std::pair<double, std::string>;
  for (const row& number : {row{1e5, "100000"},
                            {-1.2e7, "-12000000"},
                            {1e-4, "0.0001"},
                            {0, "0"},
                            {1e20, "100000000000000000000"},
                            {1e21, "1e+21"},
                            {1e-7, "1e-07"}}) {
    const writing value = [&](pbf_writer& any) { any.add_double(4, number.first); };
    CHECK(line_of([&](pbf_writer& r) { inside(r, 5, value); }) == number.second);
  }
  CHECK(json_line_of(R"({"body":{"arrayValue":{"values":[{"doubleValue":1.2E7},)"
                     R"({"doubleValue":1.50},{"doubleValue":1E30},{"doubleValue":1e999}]}}})") ==
        "[12000000,1.50,1E30,1e999]");
}

TEST_CASE("otlp: the text that surplus resource attributes add to a request is limited") {
  std::string body = R"({"resourceLogs":[{"resource":{"attributes":[)";
  for (int i = 0; i < 25; ++i) body += R"({"key":"service.x","value":"a"},)";
  body += R"({"key":"long","value":")" + std::string(8000, 'x');
  body += R"("}]},"scopeLogs":[{"logRecords":[{"body":"a"})";
  for (int i = 0; i < 10'000; ++i) body += R"(,{"body":"a"})";
  body += "]}]}]}";
  delivery to(test_terms(), body);
  REQUIRE(decode_otlp(otlp_format::json, body, to));
  CHECK(to.accepted() == 10'001);
  CHECK(to.bytes() > 60'000'000);
  CHECK(to.bytes() < 68'000'000);
  CHECK(to.cut_labels() == std::vector<std::string>{"long"});
}

TEST_CASE("otlp: severities are mapped to the common log levels") {
  const auto level = [](std::uint32_t number, const std::string& said) {
    return line_of([&](pbf_writer& r) {
      r.add_uint32(2, number);
      r.add_string(3, said);
      inside(r, 5, text_any("a"));
    });
  };
  CHECK(level(1, "") == "a level=trace");
  CHECK(level(8, "DEBUG4") == "a level=debug severity_text=DEBUG4");
  CHECK(level(9, "Information") == "a level=info");
  CHECK(level(13, "warning") == "a level=warn");
  CHECK(level(24, "") == "a level=fatal");
  CHECK(level(0, "notice") == "a level=notice");
  CHECK(level(0, "") == "a");
  CHECK(level(25, "") == "a");
  CHECK(level(9, "Audit") == "a level=info severity_text=Audit");
}

TEST_CASE(
    "otlp: a log file path from a collector is stored as the source label rather than as a field") {
  const std::string file =
      R"({"body":{"stringValue":"a"},"attributes":[{"key":"log.file.name","value":)"
      R"({"stringValue":"a.log"}},{"key":"log.file.path","value":)"
      R"({"stringValue":"/var/log/a.log"}},)"
      R"({"key":"log.iostream","value":{"stringValue":"stderr"}}]})";
  const exported e(otlp_format::json, R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[)" + file +
                                          R"(,{"body":{"stringValue":"b"}}]}]}]})");
  REQUIRE(e.records.size() == 2);
  CHECK(e.records[0].text == "a");
  CHECK(e.records[0].labels == "host=10.0.0.1 source=/var/log/a.log stream=stderr");
  CHECK(e.records[1].labels == "host=10.0.0.1");
}

TEST_CASE("otlp: the most important resource attributes are kept if there are too many") {
  std::string attributes;
  for (int i = 10; i < 60; ++i) {
    attributes += R"({"key":"process.x)" + std::to_string(i) + R"(","value":{"intValue":1}},)";
  }
  const exported e(
      otlp_format::json,
      R"({"resourceLogs":[{"resource":{"attributes":[)" + attributes +
          R"({"key":"service.name","value":{"stringValue":"shop"}}]},"scopeLogs":)"
          R"([{"scope":{"name":"cart"},"logRecords":[{"body":{"stringValue":"a"}}]}]}]})");
  REQUIRE(e.records.size() == 1);
  CHECK(e.records[0].labels.find("service.name=shop") != std::string::npos);
  CHECK(e.records[0].labels.find("otel.scope.name=cart") != std::string::npos);
  CHECK(e.records[0].labels.find("host=10.0.0.1") != std::string::npos);
}

TEST_CASE("otlp: a request is rejected only if it cannot be parsed") {
  CHECK(exported(otlp_format::protobuf, "").outcome);
  CHECK(exported(otlp_format::json, "{}").outcome);
  CHECK(exported(otlp_format::json, "{\"streams\":[]}").why().starts_with("expected a list"));
  CHECK(exported(otlp_format::json, "{").why() == "not valid JSON at byte 2");
  CHECK(exported(otlp_format::protobuf, "{\"resourceLogs\":[]}").why() ==
        "the body is not a valid protobuf ExportLogsServiceRequest");
  const writing broken = [](pbf_writer& r) { r.add_bytes(5, "\x0a\x7f"); };
  const exported e(otlp_format::protobuf, request_of([](pbf_writer& r) {
                                            inside(r, 5, text_any("a"));
                                          }) + request_of(broken));
  CHECK(e.records.size() == 1);
  CHECK(e.faults == std::vector<fault>{{1, "the record is not valid protobuf"}});
  const exported json(otlp_format::json,
                      R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[7,{"body":"a"},{}]}]}]})");
  CHECK(json.records.size() == 1);
  CHECK(json.faults == std::vector<fault>{{0, "a record must be an object"},
                                          {2, "the record has no body, severity or attributes"}});
}

TEST_CASE("otlp: a record that is nested too deeply is rejected without affecting other records") {
  writing deep = text_any("a");
  for (int i = 0; i < 200; ++i) {
    deep = [deep](pbf_writer& any) {
      inside(any, 5, [&](pbf_writer& list) { inside(list, 1, deep); });
    };
  }
  const exported e(otlp_format::protobuf, request_of([&](pbf_writer& r) { inside(r, 5, deep); }));
  CHECK(e.faults == std::vector<fault>{{0, "a value is nested too deeply"}});
}

TEST_CASE("otlp: responses can be encoded as protobuf or as JSON") {
  CHECK(otlp_success(otlp_format::protobuf, 0, "").empty());
  CHECK(otlp_success(otlp_format::json, 0, "") == "{}");
  CHECK(otlp_success(otlp_format::json, 2, "no") ==
        R"({"partialSuccess":{"rejectedLogRecords":"2","errorMessage":"no"}})");
  CHECK(otlp_success(otlp_format::protobuf, 2, "no") == "\x0a\x06\x08\x02\x12\x02no");
  CHECK(otlp_refusal(otlp_format::json, 503, "busy") == R"({"code":14,"message":"busy"})");
  CHECK(otlp_refusal(otlp_format::protobuf, 400, "no") == "\x08\x03\x12\x02no");
}

TEST_CASE("otlp: the severity is kept if the message quotes a JSON object with the same level") {
  const auto error = [](const std::string& body) {
    return line_of([&](pbf_writer& r) {
      r.add_uint32(2, 17);
      inside(r, 5, text_any(body));
    });
  };
  CHECK(error(R"(it said {"level":"error"})") == R"(it said sent_level=error {"level":"error"})");
  CHECK(error(R"(it said {"level":"info"})") == R"(it said level=error {"level":"info"})");
  CHECK(error(R"({"level":"error"})") == R"({"level":"error"})");
}

}  // namespace oklog::intake
