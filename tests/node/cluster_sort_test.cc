// Tests sorting and shares on three nodes.
#include <catch2/catch.hpp>

#include "node/some_nodes.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/cluster/abilities.h"

namespace oklog::node_test::cluster_sort_tests {
namespace {

using test::plain_records;

struct sorting_nodes : some_nodes {
  explicit sorting_nodes(std::uint64_t seed = 1) : some_nodes(3, seed) {
    for (std::size_t i = 0; i < size(); ++i) set_formats(i, cluster::all_formats);
  }
  void set_formats(std::size_t node, cluster::formats known) {
    cluster::set_abilities((*this)[node].member.data, {known, 0});
    tell();
  }

  plain_records requests(std::uint64_t first, std::uint64_t count) {
    plain_records some;
    for (std::uint64_t n = first; n < first + count; ++n) {
      const std::uint64_t took = n * 37 % 101;
      const std::string text = "took=" + std::to_string(took) + "ms n=" + std::to_string(n);
      some.push_back({ulid::make(begin_ms + 9000 * n, 7, n), "default", text});
      fastest[{took, n}] = text;
    }
    return some;
  }
  void queue(std::size_t node, const plain_records& some) {
    batch block;
    for (const auto& r : some) block.add({r.id, r.topic, r.text, false});
    node::ingester& to = *(*this)[node].ingester;
    to.log().inbox().add_block(std::move(block), "", ingest::modality::fast,
                               host(node).env().clock.boot());
    to.received();
  }

  // Checks the lines of a sorted result, and returns its summary.
  json check_sorted(std::size_t node, std::size_t limit) {
    const answer got = get(node, sorted + "&summary=1&format=json&limit=" + std::to_string(limit));
    std::string expected;
    for (auto line = fastest.begin(); line != fastest.end() && limit-- > 0; ++line) {
      expected += line->second + "\n";
    }
    std::string lines;
    json summary;
    for (const std::string_view text : split(got.body, '\n')) {
      const json row = parse_json(text);
      if (row.contains("coverage")) summary = row;
      if (row.contains("line")) lines.append(text_in(row, "line")).append("\n");
    }
    CHECK(lines == expected);
    return summary;
  }

  const std::string sorted = "/store/sorted" + always + "&sort=took:asc";
  const std::string share = "/store/calc" + always + "&calc=count,count(took%3C30ms)";
  const std::uint64_t begin_ms = old_lines(*this, 0, 1).front().id.ms();
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> fastest;
};

TEST_CASE("K67: sorting and shares use each line once, however the replicas differ", "[node]") {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    INFO("seed " << seed);
    sorting_nodes c(seed);
    prng& random = c.world.random();
    for (int step = 0; step < 12; ++step) {
      const std::uint64_t first = random.below(900);
      const plain_records some = c.requests(first, 1 + random.below(150));
      const std::size_t home = random.below(3);
      const std::size_t replicas = random.below(3);
      for (std::size_t k = 0; k < replicas; ++k) c.put_into_store((home + k) % 3, some);
      if (replicas == 0 || random.chance(1, 5)) c.queue(random.below(3), some);
      const json summary = c.check_sorted(home, step % 2 == 0 ? 20 : 10'000);
      CHECK(summary["coverage"] == "full");
      CHECK(summary["sorted"]["lines"] == c.fastest.size());
      const auto fast = std::distance(c.fastest.begin(), c.fastest.lower_bound({30, 0}));
      CHECK(parse_json(c.get(random.below(3), c.share).body)["rows"][0]["results"] ==
            json::array({c.fastest.size(), fast}));
    }
  }
}

TEST_CASE_METHOD(sorting_nodes, "K67: a sorted result is partial if nodes are down", "[node]") {
  put_into_store(0, requests(0, 50));
  die(*this, 1);
  die(*this, 2);
  CHECK(check_sorted(0, 20)["coverage"] == "partial");
}

TEST_CASE_METHOD(sorting_nodes, "K32: sorting and shares are refused while a node is too old",
                 "[node]") {
  set_formats(2, cluster::all_formats & ~cluster::sorting_format);
  for (const std::string& target : {sorted, share}) {
    const answer refused = get(0, target);
    CHECK(refused.status == 409);
    CHECK(has(refused.body, "older version"));
  }
  CHECK(get(0, "/store/calc?calc=count(took)").status == 200);
}

}  // namespace
}  // namespace oklog::node_test::cluster_sort_tests
