// Tests that coverage gaps keep their data between nodes, and that older nodes are understood.
#include "oklog/query/coverage_gap.h"

#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/query/coverage.h"
#include "oklog/query/older_sentences.h"

namespace oklog::gap_tests {

TEST_CASE("coverage gaps: every kind survives a summary and a trailer, whatever its sentence is",
          "[query]") {
  for (unsigned kind = 0; kind <= static_cast<unsigned>(gap_kind::drop_rule); ++kind) {
    coverage c;
    c.add_missing({static_cast<gap_kind>(kind), "store B left the cluster at noon", 1, 2, "A",
                   "a:1", "ingester", 3});
    c.given_up = c.missing;
    for (const std::string& text : {to_json(c, {}), to_trailer(c, {})}) {
      const coverage read = parse_summary(text).value().covered;
      CHECK(read.missing == c.missing);
      CHECK(read.given_up == c.given_up);
    }
  }
}

TEST_CASE("coverage gaps: a full trailer omits nodes and times before it omits sentences",
          "[query]") {
  coverage c;
  for (int i = 0; i < 30; ++i) {
    c.add_missing(
        {gap_kind::node_down, std::to_string(i), 1, 2, std::string(26, 'A'), "a:1", "store", 3});
  }
  const coverage read = parse_summary(to_trailer(c, {})).value().covered;
  CHECK(read.missing == gaps_of_kind(gap_kind::node_down, gap_sentences(c.missing)));
}

TEST_CASE("coverage gaps: a kind that only a newer version knows keeps its other fields",
          "[query]") {
  const auto read = parse_summary(R"({"coverage":"partial","missing":["x","y"],
      "missing_details":[{"kind":"novel","node":"A"},7]})");
  CHECK(read.value().covered.missing ==
        coverage_gaps{{gap_kind::other, "x", 0, 0, "A"}, {gap_kind::other, "y"}});
}

TEST_CASE("coverage gaps: the sentences of version 0.5.0 are turned into data", "[query]") {
  const coverage_gaps expected{
      {gap_kind::node_down,
       "ingester A (n3) at a:1 has been down since 1970-01-01T00:00:02Z, so lines that it received "
       "between 1970-01-01T00:00:01Z and 1970-01-01T00:00:03Z may be missing",
       1000, 3000, "A", "a:1", "ingester", 2000},
      {gap_kind::node_down,
       "ingester A has not been seen for a day, or since this node started, so lines that it "
       "received up to 1970-01-01T00:00:03Z may be missing",
       0, 3000, "A", "", "ingester"},
      {gap_kind::node_left, "store A left the cluster at 1970-01-01T00:00:02Z", 0, 0, "A", "",
       "store", 2000},
      {gap_kind::other, "store A at a:1: no response", 0, 0, "A", "a:1", "store"},
      {gap_kind::other, "ingester a:1 cannot be reached", 0, 0, "", "a:1", "ingester"},
      {gap_kind::unknown_labels, "lines with unknown labels are left out. These lines were stored"},
      {gap_kind::erasure, "lines were erased during the query, so other matching lines may be"},
      {gap_kind::context_limit, "context: more than fits one answer"},
      {gap_kind::bucket_limit, "the search of the bucket reached its limit (-bucket.query-max)"},
      {gap_kind::drop_rule, "the drop rules that apply include a, b"},
      {gap_kind::lost, "A was declared lost by an operator, so lines that no other node held"},
      {gap_kind::other, "1 damaged file is in the store's quarantine"}};
  for (const coverage_gap& gap : expected) {
    CAPTURE(gap.text);
    const auto read = parse_summary(R"({"coverage":"partial","missing":[")" + gap.text + "\"]}");
    CHECK(read.value().covered.missing == coverage_gaps{gap});
  }
}

TEST_CASE("coverage gaps: any mixture of the older phrases yields a gap that can be passed on",
          "[query]") {
  const std::vector<std::string> parts{"store ",
                                       "ingester ",
                                       "A",
                                       " at ",
                                       "a:1",
                                       ":",
                                       " has been down since ",
                                       " that it received ",
                                       "between ",
                                       " and ",
                                       "up to ",
                                       "1970-01-01T00:00:02Z",
                                       "0001-01-01T00:00:00Z",
                                       "9999-01-01T00:00:00Z",
                                       "\xc3\xa9"};
  prng random(88);
  for (int round = 0; round < 2000; ++round) {
    std::string sentence;
    for (std::uint64_t n = random.below(12); n > 0; --n)
      sentence += parts[random.below(parts.size())];
    CAPTURE(sentence);
    coverage c;
    c.add_missing(older_gap(sentence));
    REQUIRE(c.missing[0].text == sentence);
    REQUIRE(parse_summary(to_json(c, {})).value().covered.missing == c.missing);
  }
}

TEST_CASE("older sentences: the invalid key is found in an older node's message", "[query]") {
  const auto position_in = [](const char* message) {
    const error e = with_older_key(fail(errc::invalid, message));
    CHECK(e.what == message);
    return error_position_of(e);
  };
  CHECK(position_in("more_than: expected a whole number").key == "more_than");
  CHECK(position_in("more_than: expected a whole number").reason == "expected a whole number");
  CHECK(position_in("panel 2: kind: expected bars").key == "panel 2");
  CHECK(position_in("none of these receivers uses the setting x").key == "settings");
  CHECK(position_in("template, line 1, column 5: no such setting").key == "template");
  CHECK(position_in("ftp://a cannot receive alerts").key == "notify");
  CHECK(position_in("this node must be upgraded first").key.empty());
  CHECK(error_position_of(with_older_key(blame_key("notify", fail(errc::invalid, "a: b")))).key ==
        "notify");
}

}  // namespace oklog::gap_tests
