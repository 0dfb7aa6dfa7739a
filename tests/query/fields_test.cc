#include "oklog/query/fields.h"

#include <catch2/catch.hpp>

#include "oklog/query/csv_columns.h"
#include "oklog/query/reading/earlier_rules.h"

using namespace oklog;

namespace {

// Returns the field's values in the form "1|2", or "-" if the field is missing.
std::string value_in(const char* name, std::string_view text) {
  field_reader reader;
  const field_values found = reader.find(field_name(name), {"", nullptr}, text);
  if (found.there != truth::yes) return "-";
  std::string out;
  for (const std::string_view v : found.values) out.append(out.empty() ? "" : "|").append(v);
  return out;
}

std::string fields_in(std::string_view text) {
  field_reader reader;
  std::string out;
  for (const text_field& f : reader.all(text)) {
    out.append(out.empty() ? "" : " ").append(f.name).append("=").append(f.value);
    if (f.type == field_type::number) out += '#';
    if (f.type == field_type::boolean) out += '?';
  }
  return out;
}

}  // namespace

TEST_CASE("The value of a JSON field is returned exactly as it was written") {
  CHECK(value_in("a", R"({"a":5.02e2})") == "5.02e2");
  CHECK(value_in("a", R"({"a":"Zo\u00eb \ud83d\ude00 \"\/"})") == "Zoë 😀 \"/");
  CHECK(value_in("a", R"({"a":true})") == "true");
  CHECK(value_in("a", R"({"a":""})").empty());
  CHECK(value_in("a", R"({"a":null})") == "-");
  CHECK(value_in("a", "{\r\n  \"a\": 1\r\n}") == "1");
  CHECK(value_in("a", R"({"a":1,"a":2})") == "2");
  CHECK(value_in("a", R"({"a":1,"a":null})") == "-");
  CHECK(value_in("Zoë", R"({"Zo\u00eb":1})") == "1");
  CHECK(value_in("a", "{\"a\":\"x\ty\"}") == "x\ty");
}

TEST_CASE("A dotted field name selects a nested key, and an array yields all of its elements") {
  CHECK(value_in("user.id", R"({"user":{"id":7}})") == "7");
  CHECK(value_in("user.id", R"({"user.id":7})") == "7");
  CHECK(value_in("log.level", R"({"log.level":"info","log":{"logger":"x"}})") == "info");
  CHECK(value_in("tags", R"({"tags":["web",null,["db"]]})") == "web|db");
  CHECK(value_in("items.id", R"({"items":[{"id":7},{"id":8},{}]})") == "7|8");
  CHECK(value_in("user", R"({"user":{"id":7}})").empty());
  CHECK(value_in("user.name", R"({"user":{"id":7}})") == "-");
  CHECK(value_in("id", R"({"user":{"id":7}})") == "-");
}

TEST_CASE(
    "Fields are extracted from a JSON array whether it is on one line or has one element per "
    "line") {
  for (const char* line : {"{\"a\":1},", "[{\"a\":1},", " {\"a\":1} , \r", "{\"a\":1}]",
                           "[ {\"a\":1} ]", "{\"a\":1}],", "10:00 INFO done {\"a\":1},"}) {
    INFO(line);
    CHECK(value_in("a", line) == "1");
  }
  const char* all = R"([{"a":1,"level":"error"},{"a":2,"b":{"c":3}},7])";
  CHECK(value_in("a", all) == "1|2");
  CHECK(value_in("b.c", all) == "3");
  CHECK(value_in("d", all) == "-");
  CHECK(fields_in(all) == "a=1# level=error a=2# b.c=3#");
  CHECK(value_in("a", "[1,2]") == "-");
  CHECK(value_in("a", "f(x, {\"a\":1}]") == "-");
}

TEST_CASE("Fields are extracted from access logs even if the server appends extra values") {
  constexpr const char* lines[] = {
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" 404 18 "-" "curl")",
      R"(10.1.1.9  -  ann  [23/May/2026:10:15:17 +0200]  "GET /a HTTP/1.1"  404  18  "-"  "curl")",
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] 18598 "GET /a HTTP/1.1" 404 18 "-" "curl")",
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "shop" "GET /a HTTP/1.1" 404 18 "-" "curl")",
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" 0.004 404 18 "-" "curl")",
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" "shop" 404 18 "-" "curl")",
      R"(10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" 404 18 0.004 "-" "curl")",
      R"(10.1.1.9 - ann 0.004 [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" 404 18 "-" "curl")",
      R"(shop 10.1.1.9 - ann [23/May/2026:10:15:17 +0200] "GET /a HTTP/1.1" 404 18 "-" "curl" 7)"};
  for (const char* line : lines) {
    INFO(line);
    for (const auto& [name, value] :
         {std::pair("client", "10.1.1.9"), std::pair("user", "ann"), std::pair("method", "GET"),
          std::pair("path", "/a"), std::pair("status", "404"), std::pair("bytes", "18"),
          std::pair("agent", "curl"), std::pair("referer", "-")}) {
      CHECK(value_in(name, line) == value);
    }
  }
  CHECK(value_in("status", R"(a b [1 x] said "hello you" often 123 times)") == "-");
  CHECK(value_in("status", R"(a b c [1 x] it said "hello you" 123 times)") == "-");
}

TEST_CASE("CSV fields are named after the header line") {
  const auto csv = [](const char* name, const char* columns, std::string_view line) -> std::string {
    const label_set labels(std::vector<label>{{"columns", columns}, {"host", "web1"}});
    field_reader reader;
    const field_values found = reader.find(field_name(name), {"", &labels}, line);
    return found.there == truth::yes ? std::string(found.values[0]) : "-";
  };
  CHECK(csv("status", "time,status,path", "10:00,502,/a\r") == "502");
  CHECK(csv("path", "time;status;path", "10:00;502;/a,b") == "/a,b");
  CHECK(csv("b", "a\tb", "1\t2") == "2");
  CHECK(csv("b", "a,b,c", R"("x, ""y"" z","1""2",3)") == "1\"2");
  CHECK(csv("c", "a,\"b, c\",c", R"("x,",2,3)") == "3");
  CHECK(csv("b", "a,b,c", "1,,3") == "-");
  CHECK(csv("c", "a,b,c", "1") == "-");
  CHECK(csv("host", "a,host", "1,x") == "web1");
  CHECK(csv("level", "level,msg", "WARNING,x") == "warn");
  CHECK(csv("k", "a,b", "1,k=2") == "2");
  field_reader reader;
  const label_set labels(std::vector<label>{{"columns", "a,b"}});
  std::string all;
  for (const text_field& f : reader.all("1,x y", &labels))
    all.append(f.name).append("=").append(f.value) += ' ';
  CHECK(all == "a=1 b=x y ");
}

TEST_CASE("Only the first line of a CSV file names its columns") {
  CHECK(csv_columns("/srv/web.csv", "\xef\xbb\xbftime,status\r\n") == "time,status");
  CHECK(csv_columns("/srv/web.CSV.1", "a;b") == "a;b");
  CHECK(csv_columns("web.tsv.gz", "a\tb") == "a\tb");
  for (const char* values : {"2026-12-22,502", "a,a", "a", "", "a,,b", "a,1"}) {
    CHECK(csv_columns("web.csv", values).empty());
  }
  CHECK(csv_columns("/srv/web.log", "a,b").empty());
  CHECK(csv_columns("/srv.csv/web", "a,b").empty());
  std::string many = "c0";
  for (int i = 1; i < 500; ++i) many += ",c" + std::to_string(i);
  const std::string kept = csv_columns("a.csv", many);
  CHECK(kept.size() <= label_value_bytes_max);
  CHECK(many.substr(kept.size(), 1) == ",");
}

TEST_CASE(
    "JSON is parsed after a text prefix, and unrecoverably malformed JSON is treated as text") {
  CHECK(value_in("a", R"(10:00 INFO done {"a":1})") == "1");
  CHECK(value_in("a", R"(10:00 [x] {worker} done {"a":1})") == "1");
  CHECK(value_in("a", "\xef\xbb\xbf{\"a\":1}  \r") == "1");
  CHECK(value_in("b", R"(b=2 {"a":"b=1"})") == "2");
  CHECK(value_in("a", R"(a=2 {"a":1})") == "1");
  for (const char* broken : {R"({"a":1)", R"({"a":1}})", R"({"a" 1})", R"({a:1})", R"([{"a":1} x])",
                             R"({"b":[1,{"c":2]},"a":1})", R"({"a":"1})"}) {
    INFO(broken);
    CHECK(value_in("a", broken) == "-");
  }
}

TEST_CASE("Deeply nested JSON is treated as text and does not cause a crash") {
  const auto nested = [](std::size_t n) {
    return "{\"a\":1,\"b\":" + std::string(n, '[') + std::string(n, ']') + "}";
  };
  CHECK(value_in("a", nested(100)) == "1");
  CHECK(value_in("a", nested(100'000)) == "-");
}

TEST_CASE("Fields are extracted from key=value pairs") {
  CHECK(value_in("took", "done took=5ms, ok") == "5ms");
  CHECK(value_in("a", R"(a="x \"y\" z" b=1)") == "x \"y\" z");
  CHECK(value_in("b", R"(a="x b=2" b=1)") == "1");
  CHECK(value_in("a", "a=1 a=2") == "2");
  CHECK(value_in("a", "[a=1]") == "1");
  CHECK(value_in("a", "call(a=f(x))") == "f(x))");
  CHECK(value_in("b", "a=1,b=2;c=3") == "2");
  CHECK(value_in("tags", "tags=x,y,z") == "x,y,z");
  CHECK(value_in("a", "a= b").empty());
  CHECK(value_in("status", "\x1b[36mstatus=\x1b[0m502") == "502");
  for (const char* none :
       {"GET /x?a=1", "GET /x?b=1&a=1", "a == 1", "a==1", "a=>1", "x'a=1", "a = 1"}) {
    INFO(none);
    CHECK(value_in("a", none) == "-");
  }
}

TEST_CASE("Fields are extracted from access logs") {
  constexpr const char* line =
      "1.2.3.4 - ann [20/Dec/2026:10:00:00 +0000] \"GET /a b?c=1 HTTP/1.1\" 200 2326 \"-\" "
      "\"Mozilla/5.0 (X11)\" rt=0.5";
  CHECK(
      fields_in(line) ==
      "client=1.2.3.4 user=ann method=GET path=/a b?c=1 protocol=HTTP/1.1 status=200# bytes=2326# "
      "agent=Mozilla/5.0 (X11) rt=0.5# url_path=/a b");
  CHECK(value_in("referer", line) == "-");
  CHECK(value_in("status", "1.2.3.4 - - [20/Dec/2026:10:00:00 +0000] \"-\" 408 -") == "408");
  CHECK(value_in("status", "a [b] \"c\" 200") == "-");
}

TEST_CASE("Fields are extracted from syslog lines") {
  CHECK(fields_in("Dec 20 10:00:00 web1 sshd[3]: session opened") == "host=web1 app=sshd pid=3#");
  CHECK(value_in("app", "2026-12-20T10:00:00.5+01:00 web1 nginx: x") == "nginx");
  CHECK(value_in("host", "2026-12-20T10:00:00Z WARN shop: slow") == "-");
  CHECK(value_in("host", "Dec 20 10:00:00 it was quiet") == "-");
  constexpr const char* data =
      R"(<165>1 2026-12-20T10:00:00Z web1 shop - ID47 [x@1 a="b\]\"c" d="e"][y z="1"] done)";
  CHECK(value_in("app", data) == "shop");
  CHECK(value_in("pid", data) == "-");
  CHECK(value_in("x@1.a", data) == "b]\"c");
  CHECK(value_in("y.z", data) == "1");
}

TEST_CASE("Listing the fields of a line returns each name once") {
  CHECK(fields_in(R"({"a":1,"b":{"c":"x","d":[1,true]},"a":2,"e":null,"f":{}})") ==
        "b.c=x b.d=1# b.d=true? a=2#");
  CHECK(fields_in(R"(a=1 b="2" {"a":3})") == "b=2 a=3#");
  CHECK(fields_in(R"({"level":30,"a":1})") == "level=info a=1#");
  CHECK(fields_in("WARN full") == "level=warn");
  CHECK(fields_in("").empty());
}

TEST_CASE("The number of fields in a line is limited, however they are nested") {
  std::string many = "{\"a\":0";
  for (std::size_t i = 0; i < 2 * fields_max; ++i) many += ",\"" + std::to_string(i) + "\":1";
  field_reader reader;
  CHECK(reader.all(many + "}").size() == fields_max);
  CHECK(value_in("19999", many + "}") == "1");
  CHECK(fields_in("{\"" + std::string(field_name_bytes_max, 'x') + "\":1,\"a\":2}") == "a=2#");
}

TEST_CASE("The client of an access log line is the first address in its X-Forwarded-For list") {
  field_reader reader;
  const auto client_of = [&](const std::string& line) {
    const field_values found = reader.find(field_name("text.client"), {}, line);
    return std::string(found.values.empty() ? "" : found.values.front());
  };
  const std::string rest = R"( - - [30/Dec/2026:12:00:01 +0000] "GET /a HTTP/1.1" 200 5)";
  for (const char* const front :
       {"1.1.1.1", "1.1.1.1, 2.2.2.2, 3.3.3.3", "1.1.1.1,2.2.2.2", R"("1.1.1.1, 2.2.2.2")",
        "1.1.1.1, 2.2.2.2 3.3.3.3", "3.3.3.3 (1.1.1.1, 2.2.2.2)", "unknown, 1.1.1.1, 2.2.2.2",
        "1.1.1.1, unknown, 2.2.2.2", "1.1.1.1:5120, 2.2.2.2:80", "shop.example:443 1.1.1.1, ::1",
        "Dec 30 12:00:01 web1 nginx: 1.1.1.1, 2.2.2.2", "12:00:01, 1.1.1.1", "a, b 1.1.1.1",
        "3.3.3.3 (1.1.1.1)", "1.1.1.1 (-)", R"("1.1.1.1")"}) {
    INFO(front);
    CHECK(client_of(front + rest) == "1.1.1.1");
  }
  CHECK(client_of("2001:db8::7, 2.2.2.2" + rest) == "2001:db8::7");
  CHECK(client_of("[2001:db8::7]:5120, 2.2.2.2" + rest) == "2001:db8::7");
  CHECK(client_of(R"([2026-04-15T20:17:00.310Z] "GET /a HTTP/2" 204 - 154 0 226 100 )"
                  R"("1.1.1.1,2.2.2.2" "curl" "cc21" "shop" "10.0.2.1:80")") == "1.1.1.1");
  const auto read = [&] { return client_of("1.1.1.1, 2.2.2.2" + rest); };
  CHECK(added_formats::with_and_without(read, 4).second == "2.2.2.2");
  const auto read_one = [&] { return client_of("2.2.2.2 (1.1.1.1)" + rest); };
  CHECK(added_formats::with_and_without(read_one, 4).second == "(1.1.1.1)");
}
