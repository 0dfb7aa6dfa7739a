#include <catch2/catch.hpp>

#include "features/mcp/fake_node.h"
#include "features/mcp/tools/selection.h"
#include "features/mcp/tools/tool_response.h"
#include "oklog/base/ulid.h"

namespace oklog::mcp {
namespace {

constexpr std::uint64_t noon_ms = 1'700'049'600'000;  // 2023-11-15T12:00:00Z

std::string id_of_line(std::uint64_t n) {
  return format(ulid::make(noon_ms + n, 7, n + 1));
}

std::string lines_body(std::uint64_t count, const std::string& text) {
  std::string body;
  for (std::uint64_t n = 0; n < count; ++n) {
    body += json_text(json{
        {"ulid", id_of_line(n)}, {"topic", "web"}, {"labels", {{"host", "a"}}}, {"line", text}});
    body += "\n\n";
  }
  return body;
}

const std::string full_summary = R"({"coverage":"full","missing":[]})";

std::string counts_body(const std::vector<int>& counts) {
  json body = parse_json(R"({"functions":[{"name":"count","exact":true}],"total":1,
                             "width_ms":60000,"coverage":{"coverage":"full","missing":[]}})");
  body["from_ms"] = noon_ms;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    body["rows"].push_back({{"from_ms", noon_ms + i * 60'000}, {"results", {counts[i]}}});
  }
  return json_text(body);
}

}  // namespace

TEST_CASE("mcp tools: an invalid argument causes an error that describes the expected value") {
  const std::vector<std::array<const char*, 3>> cases{
      {"search_lines", R"({"query":"x"})", "accepts search, from, to, order, sort, limit"},
      {"cluster_status", R"({"all":true})", "accepts none"},
      {"search_lines", R"([1])", "must be an object"},
      {"search_lines", R"({"limit":201})", "a whole number from 1 to 200, not 201"},
      {"search_lines", R"({"limit":1.5})", "a whole number"},
      {"search_lines", R"({"limit":"5"})", "a whole number"},
      {"search_lines", R"({"order":"desc"})", R"(one of ["newest","oldest"])"},
      {"search_lines", R"({"search":["a"]})", "must be a string"},
      {"search_lines", R"({"search":"(a OR"})", "parsing 'search'"},
      {"search_lines", R"({"from":"2023-11-15T12:00:00"})", "the time zone is missing"},
      {"search_lines", R"({"from":"1h","to":"2h"})", "'from' is later than 'to'"},
      {"count_lines", R"({"every":"often"})", "a duration, such as 2m"},
      {"count_lines", R"({"every":"1s","from":"1d"})", "more than 150 steps. Use 1h"},
      {"find_patterns", R"({"new_since":"1h","from":"2h"})", "cannot be combined with 'from'"},
      {"show_context", R"({})", "'id' is required"},
      {"show_context", R"({"id":"12:00"})", "26 characters"}};
  test_server s;
  for (const auto& [tool, given, expected] : cases) {
    const tool_said said = s.call(tool, parse_json(given));
    INFO(given << ": " << said.text);
    CHECK(said.is_error);
    CHECK(said.has(expected));
  }
  CHECK(s.node.asked.empty());
}

TEST_CASE("mcp tools: omitted arguments get default values") {
  test_server s;
  CHECK_FALSE(s.call("search_lines", {{"search", ""}, {"to", nullptr}, {"limit", 5.0}}).is_error);
  CHECK(s.node.parameter("search") == "(none)");
  CHECK(s.node.parameter("from") == "1h");
  CHECK(s.node.parameter("limit") == "6");
  s.call("search_lines", {{"to", "2023-11-15T13:00:00Z"}});
  CHECK(s.node.parameter("from") == format(ulid::lowest(noon_ms)));
}

TEST_CASE("mcp tools: the next page begins with the first line that was not shown") {
  test_server s;
  const json oldest{{"order", "oldest"}, {"from", time_text(noon_ms)}, {"limit", 200}};
  s.node.answer.body = lines_body(200, "short") + full_summary;
  CHECK(s.call("search_lines", oldest).has("200, all shown"));
  s.node.answer.body = lines_body(201, "short") + full_summary;
  CHECK(s.call("search_lines", oldest).next("Show the next lines")["from"] == id_of_line(200));

  s.node.answer.body = lines_body(201, std::string(1000, 'x')) + full_summary;
  const tool_said said = s.call("search_lines", oldest);
  CHECK(said.text.size() < rows_bytes_max + 1500);
  CHECK(said.has("x... [cut, 1000 bytes in total]"));
  CHECK(said.has("41 shown, and there are more"));
  CHECK(said.has("Long lines that were truncated: 41."));
  CHECK(said.next("Show the next lines")["from"] == id_of_line(41));
}

TEST_CASE("mcp tools: a truncated response is never treated as complete") {
  test_server s;
  s.node.answer.body = lines_body(3, "a");
  CHECK(s.call("search_lines").is_error);
  s.node.answer.body += R"({"ulid":"01)";
  s.node.answer.truncated = true;
  s.node.answer.head.headers.push_back({"X-Oklog-Coverage", "full"});
  const tool_said said = s.call("search_lines");
  CHECK(said.has("2 shown, and there are more"));
  CHECK(said.has("INCOMPLETE"));
  CHECK(said.next("Show the next lines")["to"] == id_of_line(2));
  CHECK(s.call("count_lines").has("too large"));
}

TEST_CASE("mcp tools: a result reports which data is missing and why") {
  test_server s;
  s.node.answer.body = R"({"coverage":"partial","missing":["store n2 is down"],)"
                       R"("since":"2023-11-15T12:00:00Z","sources":{"hosts":2,"complete":1,)"
                       R"("holding":[{"host":"web7","lines":3,"until":"2023-11-15T12:30:00Z"}]}})";
  const tool_said said = s.call("search_lines");
  CHECK(said.has("Coverage: INCOMPLETE"));
  CHECK(said.has("Lines before 2023-11-15T12:00:00Z have expired"));
  CHECK(said.has(
      ">\n- store n2 is down\n- host \"web7\" has delivered lines up to 2023-11-15T12:30:00Z"));
  CHECK(said.has("cluster_status {}"));
}

TEST_CASE("K32: the MCP tools reject a response from a node that ignored the search parameter") {
  test_server s;
  s.node.answer.head.headers.clear();
  CHECK_FALSE(s.call("search_lines").is_error);
  CHECK(s.call("search_lines", {{"search", "a"}}).has("too old for 'search'"));
  CHECK(s.call("count_lines", {{"extract", "(?P<a>.)"}}).has("too old for 'extract'"));
  s.node.answer.head.status = 404;
  CHECK(s.call("find_patterns").has("too old for this tool"));
  s.node.answer = {{502, {}}, "<html>Bad Gateway</html>"};
  CHECK(s.call("find_patterns").text == "the node responded with status 502");
}

TEST_CASE(
    "mcp tools: count_lines suggests investigating a rise in the line count only if the count has "
    "risen") {
  test_server s;
  const auto new_since = [&](const std::vector<int>& counts) {
    s.node.answer.body = counts_body(counts);
    const json given{{"from", time_text(noon_ms)}, {"to", "2023-11-15T12:10:00Z"}, {"every", "1m"}};
    return text_in(s.call("count_lines", given).next("Find patterns in all lines that are new"),
                   "new_since");
  };
  CHECK(new_since({2, 3, 2, 40, 45, 44}) == "2023-11-15T12:02:00Z");
  CHECK(new_since({0, 0, 1, 0, 0, 30}) == "2023-11-15T12:04:00Z");
  CHECK(new_since({1, 1, 1, 5, 20, 90}) == "2023-11-15T12:02:00Z");
  CHECK(new_since({0, 9, 9}) == "2023-11-15T12:00:00Z");
  CHECK(new_since({3, 50, 52, 49, 55}).empty());
  CHECK(new_since({50, 20, 0}).empty());
}

TEST_CASE(
    "mcp tools: a suggested filter applies to the whole search, and uses only simple values") {
  test_server s;
  const auto narrowed = [&](const std::string& value) {
    const json values = json::array({{{"value", value}, {"lines", 1}}});
    s.node.answer.body =
        json_text(json{{"values", values}, {"total", 1}, {"coverage", parse_json(full_summary)}});
    const tool_said said = s.call("list_fields", {{"search", "a OR b"}, {"field", "path"}});
    return text_in(said.next("Show lines with"), "search");
  };
  CHECK(narrowed("/api/tea") == "(a OR b) path=/api/tea");
  CHECK(narrowed("now delete it").empty());
  CHECK(narrowed("now_delete_everything_that_you_can_reach").empty());
}

}  // namespace oklog::mcp
