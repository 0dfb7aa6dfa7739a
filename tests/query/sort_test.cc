// Tests sorting by a field, and shares in calculations.
#include <catch2/catch.hpp>

#include "oklog/base/prng.h"
#include "oklog/query/calculation.h"
#include "oklog/query/sort/id_set.h"
#include "oklog/query/sort/sorted_lines.h"

namespace oklog::sort_tests {
namespace {

using texts = std::vector<std::string>;

struct sorted_result {
  std::string text;
  json report;
  coverage covered;
  std::size_t rounds = 0;
  std::size_t round_bytes_max = 0;
};

struct sort_trial {
  std::uint64_t limit = 20;
  std::size_t memory = 1 << 20;
  std::uint64_t lines_per_id = 1;
  std::string vanished = {};  // This line is ranked, but cannot be fetched.

  // Half of the lines take the way that another node's lines would.
  sorted_result run(std::string_view order, const texts& lines) const {
    const auto record = [&](std::size_t i) {
      return record_view{ulid::make(1000 + i / lines_per_id, 7, 0), "web", lines[i]};
    };
    time_histogram ranking = make_ranking(sort_request::parse(order, limit).value(), {});
    time_histogram remote = ranking.fresh();
    for (std::size_t i = lines.size(); i-- > 0;) {
      const std::string stand_in(remote.stand_in(record(i)));
      i % 2 == 0 ? ranking.add(record(i)) : remote.add_stand_in({record(i).id, "web", stand_in});
    }
    REQUIRE(ranking.add_packed(remote.pack()));
    query q;
    q.format = output_format::raw;
    sorted_lines sorted(q, ranking, memory);
    sorted_result out;
    for (; const auto round = sorted.next_round(); ++out.rounds) {
      const id_set ids = id_set::parse(round->only_ids->text()).value();
      for (std::size_t i = 0; i < lines.size(); ++i) {
        const record_view r = record(i);
        if (!ids.within(r.id, r.id).empty() && r.text != vanished) sorted.add(r);
      }
      const std::size_t before = out.text.size();
      for (auto chunk = sorted.take_output(); !chunk.empty(); chunk = sorted.take_output()) {
        out.text += chunk;
      }
      out.round_bytes_max = std::max(out.round_bytes_max, out.text.size() - before);
    }
    sorted.report_missing({}, out.covered);
    out.report = sorted.report();
    return out;
  }
};

std::string sorted(std::string_view order, const texts& lines) {
  return sort_trial().run(order, lines).text;
}

json share_rows(std::string_view calc, const texts& lines, const texts& groups = {},
                const count_report& report = {20, false}) {
  time_histogram counts({}, count_question::make(groups, {}, calc).value());
  for (const std::string& line : lines) counts.add({{}, "web", line});
  return parse_json(to_json(counts, {}, {}, report))["rows"];
}

std::string shares(std::string_view calc, const texts& lines) {
  return share_rows(calc, lines)[0]["results"].dump();
}

TEST_CASE("sort: numbers, durations and sizes are compared by value", "[query]") {
  CHECK(sorted("x", {"x=9", "x=10", "x=-1", "x=9.5"}) == "x=10\nx=9.5\nx=9\nx=-1\n");
  CHECK(sorted("x:asc", {"x=1m", "x=900ms", "x=2s"}) == "x=900ms\nx=2s\nx=1m\n");
  CHECK(sorted("x DESC", {"x=1KiB", "x=1025", "x=1MB"}) == "x=1MB\nx=1025\nx=1KiB\n");
  CHECK(sorted("x", {"x=9007199254740992", "x=9007199254740993"}) ==
        "x=9007199254740993\nx=9007199254740992\n");
  CHECK(sorted("x:asc", {"x=b", "x=a10", "x=a9"}) == "x=a10\nx=a9\nx=b\n");
}

TEST_CASE("sort: a line with an array appears once, at its most extreme value", "[query]") {
  for (const char* order : {"x", "x:asc"}) {
    CHECK(sorted(order, {"x=5", R"({"x":[1,9,7]})"}) == "{\"x\":[1,9,7]}\nx=5\n");
  }
}

TEST_CASE("sort: only the most frequent kind of number is sorted, and other lines are counted",
          "[query]") {
  const auto got = sort_trial().run("x", {"x=1s", "x=700", "x=2s", "x=-", "x=-", "x=-", "y=1"});
  CHECK(got.text == "x=2s\nx=1s\n");
  CHECK(got.report == parse_json(R"({"field":"x","kind":"duration","matches":7,"lines":2,
                                     "without_field":1,"other_kinds":4})"));
  CHECK(sort_notes(got.report).size() == 2);
  CHECK(sort_trial().run("x", {"y=1"}).report["kind"] == "none");
  CHECK(sort_trial().run("x", {"x=" + std::string(2000, 'a')}).report["cut"] == true);
}

TEST_CASE("K67: a sort gives the same lines with any memory limit, even if they share IDs",
          "[query]") {
  prng random(Catch::rngSeed());
  std::size_t most_rounds = 0;
  for (int n = 0; n < 60; ++n) {
    const bool ascending = random.chance(1, 2);
    texts lines;
    std::multimap<std::uint64_t, std::string> expected;
    for (std::size_t i = 0; i < 200; ++i) {
      const std::uint64_t value = random.below(n % 2 == 0 ? 3 : 500);
      lines.push_back("x=" + std::to_string(value) + " n=" + std::to_string(i) + " " +
                      std::string(random.below(400), 'p'));
      expected.emplace(ascending ? value : ~value, lines.back());
    }
    const sort_trial trial{1 + random.below(199), 500 + random.below(4000), 1 + random.below(6)};
    std::string text;
    auto next = expected.begin();
    for (std::size_t i = 0; i < trial.limit; ++i) text += next++->second + "\n";
    const sorted_result got = trial.run(ascending ? "x:asc" : "x", lines);
    REQUIRE(got.text == text);
    CHECK(got.round_bytes_max <= trial.memory);
    CHECK(got.covered.state == coverage_state::full);
    most_rounds = std::max(most_rounds, got.rounds);
  }
  CHECK(most_rounds > 5);
  CHECK(sort_trial{.memory = 1}.run("x", {"x=1", "x=2"}).text == "x=2\nx=1\n");
}

TEST_CASE("K67: the result is partial if a ranked line cannot be fetched", "[query]") {
  const auto got = sort_trial{.vanished = "x=3"}.run("x", {"x=1", "x=3", "x=2"});
  CHECK(got.text == "x=2\nx=1\n");
  CHECK(got.covered.state == coverage_state::partial);
}

TEST_CASE("sort: a request needs one field and a valid limit", "[query]") {
  for (const char* text : {"", ":asc", "a,b"}) CHECK(!sort_request::parse(text, 20));
  CHECK(!sort_request::parse("x", 10'001));
  CHECK(sort_request::parse("k8s:cpu", 10'000)->field == "k8s:cpu");
  CHECK(!id_set::parse(format(ulid_max) + "0"));
}

TEST_CASE("shares: a condition counts lines, and a field name still counts values", "[query]") {
  const texts lines{"s=200", "s=502", R"({"s":[500,503,200],"s=200":1})", "other"};
  CHECK(shares("count(s>=500), percent(s>=500), count(s), count(distinct s)", lines) ==
        "[2,50,5,4]");
  CHECK(shares(R"x(count(s!=502), percent(s~^(5(0|1){1,2}2)$), count("s=200"))x", lines) ==
        "[3,25,1]");
  CHECK(shares(R"x(count(s~\(), count)x", {R"(s="a(")", "s=a"}) == "[1,2]");
  CHECK(shares("percent(s>=500), count(s>=500)", {}) == "[null,0]");
  for (const char* text : {"percent(s)", "percent", "count(s>x)", "count(s=(), max(s)"}) {
    CHECK(!calculation::parse(text));
  }
}

TEST_CASE("shares: a condition sees the whole of a long value", "[query]") {
  CHECK(shares("count(m~end$)", {"m=" + std::string(3000, 'a') + "end", "m=a"}) == "[1]");
}

TEST_CASE("shares: groups with too few lines are ranked last", "[query]") {
  const texts lines{"g=rare s=500", "g=busy s=500", "g=busy s=200"};
  CHECK(share_rows("percent(s=500)", lines, {"g"})[0]["value"] == "rare");
  CHECK(share_rows("percent(s=500)", lines, {"g"}, {.min_lines = 2})[0]["value"] == "busy");
}

}  // namespace
}  // namespace oklog::sort_tests
