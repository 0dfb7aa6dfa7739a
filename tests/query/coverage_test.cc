#include "oklog/query/coverage.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace oklog;

TEST_CASE("coverage: of two the worse state, all that is missing, the later floor", "[query]") {
  coverage a;
  a.since = from_unix_ms(1000);
  coverage b;
  b.state = coverage_state::degraded;
  b.since = from_unix_ms(2000);
  b.missing = {{gap_kind::node_failed, "store x does not answer"}};
  a.add(b);
  CHECK(a.state == coverage_state::degraded);
  CHECK(a.since == from_unix_ms(2000));
  a.add_missing(gap_kind::unreadable, "block at 32 of y: hash differs");
  a.add(coverage{});
  CHECK(a.state == coverage_state::partial);
  CHECK(a.missing.size() == 2);
}

TEST_CASE("coverage: its JSON is one line of UTF-8, whatever a file is called", "[query]") {
  coverage c;
  c.add_missing(gap_kind::unreadable, "block at 32 of \xff\n\"x\": torn");
  c.since = from_unix_ms(1000);
  query_stats s;
  s.records_matched = 7;
  query_stats more;
  more.records_matched = 1;
  more.error_count = 2;
  s.add(more);
  const std::string text = to_json(c, s);
  CHECK(text.find('\n') == std::string::npos);
  const auto j = nlohmann::json::parse(text);
  CHECK(j["coverage"] == "partial");
  CHECK(j["missing"][0] == "block at 32 of \\xff\\x0a\"x\": torn");
  CHECK(j["since"] == "1970-01-01T00:00:01Z");
  CHECK(j["records"] == 8);
  CHECK(j["errors"] == 2);
}

TEST_CASE("coverage: thousands of things that are missing fit into a trailer, and are counted",
          "[query]") {
  coverage c;
  for (int i = 0; i < 3000; ++i) {
    c.add_missing(gap_kind::unreadable,
                  "store 1: segment " + std::to_string(i) + " \"is\" damaged");
    c.given_up.push_back({gap_kind::lost, "ingester " + std::to_string(i) + " was forgotten"});
  }
  const std::string text = to_json(c, {});
  CHECK(text.size() < 16 << 10);
  const auto read = parse_summary(text);
  REQUIRE(read);
  CHECK(read->covered.state == coverage_state::partial);
  REQUIRE(read->covered.missing.size() > 50);
  CHECK(read->covered.missing.front().text == "store 1: segment 0 \"is\" damaged");
  const std::size_t left = 3000 - (read->covered.missing.size() - 1);
  CHECK(read->covered.missing.back().text == "and " + std::to_string(left) + " more");
}

TEST_CASE(
    "coverage: what it says of those who write comes through, and a partial one claims nothing",
    "[query]") {
  coverage c;
  const source_coverage said{213,   212,    from_unix_ms(5000),
                             false, true,   {{"web7", 1208, from_unix_ms(1000), true}},
                             2,     {"db1"}};
  c.sources = said;
  CHECK(parse_summary(to_json(c, {}))->covered.sources == said);
  CHECK(parse_summary(to_trailer(c, {}))->covered.sources == said);
  c.add(coverage{});
  CHECK(c.sources == said);
  coverage earlier;
  earlier.sources = said;
  earlier.sources->until = from_unix_ms(4000);
  c.add(earlier);
  CHECK(c.sources->until == from_unix_ms(4000));

  c.add_missing(gap_kind::unreadable, "store x does not answer");
  const auto partial = parse_summary(to_json(c, {}));
  REQUIRE(partial->covered.sources);
  CHECK_FALSE(partial->covered.sources->until);
  CHECK(partial->covered.sources->complete == 0);
  CHECK(partial->covered.sources->late_hosts.empty());
  CHECK(partial->covered.sources->holding == said.holding);

  for (const char* wrong :
       {R"({"coverage":"full","missing":[],"sources":{"holding":[{"lines":1}]}})",
        R"({"coverage":"full","missing":[],"sources":{"complete_until":"soon"}})"}) {
    CHECK_FALSE(parse_summary(wrong));
  }
  CHECK_FALSE(parse_summary(R"({"coverage":"full","missing":[]})")->covered.sources);
}

TEST_CASE("coverage: the longest names of hosts fit into a trailer", "[query]") {
  coverage c;
  c.sources.emplace();
  c.sources->hosts = ~0ULL;
  c.sources->late_hosts.assign(source_coverage::late_hosts_max, std::string(103, '"'));
  for (std::size_t i = 0; i < source_coverage::named_max; ++i) {
    c.sources->holding.push_back({std::string(103, '"'), ~0ULL, from_unix_ms(1001), true});
  }
  CHECK(to_trailer(c, {}).size() <= trailer_bytes_max);
  for (int i = 0; i < 100; ++i)
    c.add_missing(gap_kind::unreadable, "store " + std::to_string(i) + " does not answer");
  CHECK(to_trailer(c, {}).size() <= trailer_bytes_max);
}
