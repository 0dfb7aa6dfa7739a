// Tests that the status names the links that are broken although gossip works.
#include <catch2/catch.hpp>

#include "node/whole_nodes.h"
#include "oklog/base/json.h"

namespace oklog::node_test::broken_links {
namespace {

using namespace std::chrono_literals;

void start_named(whole_nodes& nodes) {
  for (std::size_t i = 0; i < nodes.config.size(); ++i) {
    nodes.config[i].in.host_name = [i] { return "n" + std::to_string(i); };
  }
  nodes.start_all();
  REQUIRE(nodes.all_see(nodes.config.size()));
  nodes.world.run_for(40s);
}

json verdict_at(whole_nodes& nodes, std::size_t i) {
  return parse_json(nodes.get(i, "/-/status?nodes=1"))["verdict"];
}

std::string link_text(whole_nodes& nodes, const std::string& from, std::size_t to) {
  return from + " cannot reach n" + std::to_string(to) + " at " + nodes.host(to).ip() + ":7650";
}

// The two nodes still hear of each other through the third one.
void cut_first_from_last(whole_nodes& nodes) {
  nodes.cut({0}, {2});
}

}  // namespace

TEST_CASE("R11: the status names a broken link between nodes of any role, until it works again",
          "[node]") {
  whole_nodes nodes(3);
  const std::string role = GENERATE("ingeststore", "ingest", "store");
  CAPTURE(role);
  nodes.config[2].ingest = role != "store";
  nodes.config[2].store = role != "ingest";
  start_named(nodes);
  REQUIRE(verdict_at(nodes, 1)["state"] == "ok");
  cut_first_from_last(nodes);
  nodes.world.run_for(20s);
  REQUIRE(nodes.count(1, "alive") == 3);

  const json verdict = verdict_at(nodes, 1);
  INFO(verdict.dump(2));
  CHECK(verdict["state"] == "problem");
  const std::string problems = verdict["problems"].dump();
  CHECK_THAT(problems, Catch::Contains(link_text(nodes, "n0", 2)));
  CHECK_THAT(problems, Catch::Contains(link_text(nodes, "n2", 0)));
  CHECK_THAT(problems, !Catch::Contains("query results"));
  CHECK(verdict["coverage"] == "partial");
  CHECK_THAT(text_in(verdict, "summary"), Catch::EndsWith("Query results may be incomplete."));
  // The other stores have replicas, but an ingester's queue has none.
  const json own = parse_json(nodes.get(0, "/-/status"));
  CHECK(own["answers"]["coverage"] == (role == "store" ? "degraded" : "partial"));

  nodes.world.net().heal();
  nodes.world.run_for(4s);
  CHECK_THAT(verdict_at(nodes, 1)["problems"].dump(), !Catch::Contains("cannot reach"));
}

TEST_CASE("R11: a port that is closed to all other nodes is one problem", "[node]") {
  whole_nodes nodes(3);
  start_named(nodes);
  nodes.world.net().refuse("n2");
  nodes.world.net().reset("n0", "n2");
  nodes.world.net().reset("n1", "n2");
  nodes.world.run_for(3s);
  const json verdict = verdict_at(nodes, 0);
  INFO(verdict.dump(2));
  REQUIRE(verdict["problems"].size() == 1);
  CHECK_THAT(verdict["problems"].dump(), Catch::Contains(link_text(nodes, "n0, n1", 2)));
}

TEST_CASE("R11: the status agrees with a query that has just found a broken link", "[node]") {
  whole_nodes nodes(3);
  start_named(nodes);
  cut_first_from_last(nodes);
  REQUIRE(parse_json(nodes.get(0, "/store/histogram?from=1h"))["answer"]["coverage"] == "partial");
  nodes.world.run_for(2500ms);
  CHECK(verdict_at(nodes, 1)["coverage"] == "partial");
}

TEST_CASE("R11: a node that has crashed is not also reported as a broken link", "[node]") {
  whole_nodes nodes(3);
  start_named(nodes);
  nodes.kill(2);
  REQUIRE(nodes.all_see(1, "dead"));
  CHECK_THAT(nodes.get(0, "/-/status?nodes=1"), !Catch::Contains("peer_unreachable"));
}

}  // namespace oklog::node_test::broken_links
