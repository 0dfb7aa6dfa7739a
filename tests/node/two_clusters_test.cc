// Tests that different clusters stay separate, and that parts of one cluster merge (see
// cluster/identity.h).
#include <set>

#include "node/cluster/gossip.h"
#include "node/whole_nodes.h"
#include "oklog/env/state_file.h"

namespace oklog::node_test {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

void set_peers(whole_nodes& c, std::size_t i, const std::vector<std::string>& names) {
  c.config[i].gossip.peers.clear();
  for (const std::string& name : names) {
    c.config[i].gossip.peers.push_back({name, 7659, env::lookup_kind::system});
  }
}

nlohmann::json cluster_now(whole_nodes& c, std::size_t i) {
  return nlohmann::json::parse(c.get(i, "/-/cluster"), nullptr, false);
}

std::string cluster_id(whole_nodes& c, std::size_t i) {
  const auto id = cluster_now(c, i)["cluster"]["id"];
  return id.is_string() ? id.get<std::string>() : "";
}

// Returns the cluster IDs of the given nodes. A node without an ID contributes "".
std::set<std::string> cluster_ids(whole_nodes& c, const std::vector<std::size_t>& nodes) {
  std::set<std::string> all;
  for (const std::size_t i : nodes) all.insert(cluster_id(c, i));
  return all;
}

bool one_id(whole_nodes& c, const std::vector<std::size_t>& nodes,
            duration patience = seconds(30)) {
  const duration end = c.world.elapsed() + patience;
  while (c.world.elapsed() < end) {
    const auto ids = cluster_ids(c, nodes);
    if (ids.size() == 1 && !ids.contains("")) return true;
    c.world.run_for(seconds(1));
  }
  return false;
}

void forget_cluster(whole_nodes& c, std::size_t i) {
  for (const std::string& file : c.host(i).disk().files()) {
    if (file.ends_with("/cluster.json")) REQUIRE(c.host(i).disk().remove(file));
  }
}

std::string lines_at(whole_nodes& c, std::size_t i) {
  return c.get(i, "/store/query?from=1h&q=line");
}

}  // namespace

TEST_CASE("identity: cluster.json has the same format as in released versions", "[node]") {
  const std::string released = R"({
  "id": "01MAFNJYAJWN34SQYYEJ5NRQQX",
  "members": [
    {
      "name": "01MAFNJW9804Y9VTPSM55MJGFA",
      "ip": "127.87.74.3",
      "port": 35751
    }
  ]
}
)";
  sim::world world(1);
  auto& host = world.add_host("a");
  host.disk().plant_file("/data/cluster.json", released);
  const auto written = [&] {
    return env::read_state(host.disk(), "/data/cluster.json", 4096).value().json;
  };
  node::cluster_memory memory(host.env());
  world.run(memory.open("/data"));
  const node::cluster_memory::contents read = memory.kept();
  world.run(memory.keep({}));
  CHECK(written() == "{\n  \"members\": []\n}\n");
  world.run(memory.keep(read));
  CHECK(written() == released);
}

TEST_CASE(
    "identity: two clusters do not merge if a peer's address is reassigned to a node of the other "
    "cluster",
    "[node]") {
  for (const bool back_as_new : {false, true}) {
    // Nodes n0 and n1 form one cluster, and n2 and n3 form another. Node n4 starts later.
    whole_nodes c(5);
    auto& names = c.world.net().names().addresses;
    names["a1"] = {c.host(1).ip()};
    set_peers(c, 0, {"a1"});
    set_peers(c, 1, {"n0"});
    set_peers(c, 2, {"n3"});
    set_peers(c, 3, {"n2"});
    set_peers(c, 4, {"n2", "n3"});
    for (std::size_t i = 0; i < 4; ++i) REQUIRE(c.start(i));
    REQUIRE(one_id(c, {0, 1}));
    REQUIRE(one_id(c, {2, 3}));
    CHECK(cluster_ids(c, {0, 1, 2, 3}).size() == 2);
    REQUIRE(c.send(0, "a line of a\n"));
    REQUIRE(c.send(2, "a line of b\n"));
    c.kill(1);
    names["a1"] = {c.host(back_as_new ? 4 : 3).ip()};
    if (back_as_new) {
      REQUIRE(c.start(4));
      CHECK(one_id(c, {2, 3, 4}));
    }
    c.world.run_for(minutes(2));
    CHECK(c.count(0, "alive") == 1);
    CHECK(c.count(2, "alive") == (back_as_new ? 3 : 2));
    CHECK(lines_at(c, 0).find("of b") == std::string::npos);
    CHECK(lines_at(c, 2).find("of a") == std::string::npos);
    // Both clusters log the refusal, and /-/cluster shows the other cluster's ID.
    const std::size_t reached = back_as_new ? 4 : 3;
    CHECK(c.logged(0, "refused a node from another cluster"));
    CHECK(c.logged(reached, "refused a node from another cluster"));
    const auto refused = cluster_now(c, 0)["refused"];
    REQUIRE(refused.size() == 1);
    CHECK(refused[0]["cluster"]["id"] == cluster_id(c, 2));
    CHECK(refused[0]["name"] == c.id(reached));
    CHECK(c.metric(0, "oklog_cluster_strangers_refused_total") != "0");
  }
}

TEST_CASE(
    "identity: nodes that start simultaneously form one cluster, regardless of the order in which "
    "they connect",
    "[node]") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    whole_nodes c(4, seed);
    for (std::size_t i = 0; i < 4; ++i) {
      set_peers(c, i, {"n" + std::to_string(i ^ 1), "n" + std::to_string(i ^ 2)});
    }
    for (std::size_t i = 0; i < 4; ++i) c.begin(i);
    REQUIRE(c.world.run_until([&] { return c.ready(0) && c.ready(1) && c.ready(2) && c.ready(3); },
                              minutes(1)));
    CHECK(c.all_see(4));
    CHECK(one_id(c, {0, 1, 2, 3}));
  }
}

TEST_CASE(
    "identity: parts of a cluster that chose different cluster IDs during a network split merge "
    "afterwards",
    "[node]") {
  whole_nodes c(4);
  c.start_all();
  REQUIRE(c.all_see(4));
  REQUIRE(one_id(c, {0, 1, 2, 3}));
  const std::string before = cluster_id(c, 0);
  // Simulate an upgrade from a version that has no cluster IDs.
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(c.stop(i) == 0);
    forget_cluster(c, i);
  }
  set_peers(c, 3, {"n2"});
  c.cut({0, 1}, {2, 3});
  for (std::size_t i = 0; i < 4; ++i) REQUIRE(c.start(i));
  REQUIRE(one_id(c, {0, 1}, minutes(1)));
  REQUIRE(one_id(c, {2, 3}, minutes(1)));
  CHECK(cluster_ids(c, {0, 1, 2, 3}).size() == 2);
  CHECK_FALSE(cluster_ids(c, {0, 1, 2, 3}).contains(before));
  c.world.net().heal();
  CHECK(c.all_see(4, "alive", minutes(2)));
  CHECK(one_id(c, {0, 1, 2, 3}));
}

TEST_CASE("identity: the cluster ID survives restarts, and a node with an empty disk adopts it",
          "[node]") {
  whole_nodes c(3);
  c.start_all();
  REQUIRE(one_id(c, {0, 1, 2}));
  const std::string id = cluster_id(c, 0);
  c.world.run_for(seconds(5));
  for (std::size_t i = 0; i < 3; ++i) CHECK(c.stop(i) == 0);
  c.host(2).kill();
  c.host(2).lose_disk();
  c.start_all();
  CHECK(one_id(c, {0, 1, 2}));
  CHECK(cluster_id(c, 0) == id);
  // Node 0 has no -peer, so it waits for the other nodes to contact it.
  c.kill(0);
  c.host(0).lose_disk();
  REQUIRE(c.start(0));
  CHECK(one_id(c, {0, 1, 2}));
  CHECK(cluster_id(c, 0) == id);
  CHECK(c.all_see(3));
}

TEST_CASE("identity: a node with an empty disk can still join after it restarts", "[node]") {
  // With some seeds, the other new node declares the restarting node down.
  whole_nodes c(3, GENERATE(range<std::uint64_t>(1, 9)));
  for (std::size_t i = 0; i < 3; ++i) set_peers(c, i, {"n0"});
  c.start_all();
  REQUIRE(one_id(c, {0, 1, 2}, minutes(1)));
  const std::string id = cluster_id(c, 2);
  c.cut({0, 1}, {2});
  for (const std::size_t i : {0U, 1U}) {
    c.kill(i);
    c.host(i).lose_disk();
  }
  for (const std::size_t i : {0U, 1U}) REQUIRE(c.start(i));
  c.world.run_for(seconds(5));
  for (const std::size_t i : {0U, 1U}) {
    c.kill(i);
    REQUIRE(c.start(i));
  }
  c.world.net().heal();
  CHECK(one_id(c, {0, 1, 2}, minutes(1)));
  CHECK(cluster_id(c, 0) == id);
}

TEST_CASE(
    "identity: a single node joins another cluster only if its own -peer flag names a node of that "
    "cluster",
    "[node]") {
  whole_nodes c(3);
  set_peers(c, 1, {"n2"});
  set_peers(c, 2, {"n1"});
  c.start_all();
  REQUIRE(one_id(c, {1, 2}));
  REQUIRE(one_id(c, {0}, minutes(15)));
  REQUIRE(cluster_ids(c, {0, 1}).size() == 2);
  // A node of the other cluster lists the single node as a peer.
  CHECK(c.stop(2) == 0);
  set_peers(c, 2, {"n1", "n0"});
  REQUIRE(c.start(2));
  c.world.run_for(minutes(1));
  CHECK(c.count(0, "alive") == 1);
  CHECK(c.logged(0, "refused a node from another cluster"));
  CHECK(c.stop(0) == 0);
  set_peers(c, 0, {"n1"});
  REQUIRE(c.start(0));
  CHECK(c.all_see(3));
  CHECK(one_id(c, {0, 1, 2}));
}

TEST_CASE("K47: a lone node keeps its cluster ID when new nodes are added in any order", "[node]") {
  using peer_lists = std::vector<std::vector<std::string>>;
  // In the last three layouts, one of the new nodes can reach all of its peers without n0.
  const peer_lists layouts[] = {{{"n0", "n1"}, {"n0", "n1"}, {"n0", "n1"}},
                                {{"n1", "n2"}, {"n0"}, {"n0"}},
                                {{}, {"n0"}, {"n1"}},
                                {{}, {"n0", "n2"}, {"n1"}},
                                {{"n1"}, {}, {"n0", "n1"}}};
  const std::size_t layout = GENERATE(range<std::size_t>(0, 5));
  const bool lone_first = GENERATE(false, true);
  CAPTURE(layout, lone_first);
  whole_nodes c(3);
  c.config[0].gossip.alone_after = seconds(1);
  REQUIRE(c.start(0));
  REQUIRE(one_id(c, {0}));
  const std::string id = cluster_id(c, 0);
  c.world.run_for(seconds(5));
  CHECK(c.stop(0) == 0);
  for (std::size_t i = 0; i < 3; ++i) set_peers(c, i, layouts[layout][i]);
  if (lone_first) {
    REQUIRE(c.start(0));
    c.world.run_for(minutes(2));
    CHECK(cluster_id(c, 0) == id);
  }
  REQUIRE(c.start(1));
  REQUIRE(c.start(2));
  if (!lone_first) {
    c.world.run_for(minutes(2));
    REQUIRE(c.start(0));
  }
  CHECK(c.all_see(3));
  CHECK(one_id(c, {0, 1, 2}, minutes(1)));
  CHECK(cluster_id(c, 2) == id);
}

TEST_CASE("K47: a cluster keeps its ID when a lone node with an older ID joins it", "[node]") {
  whole_nodes c(3);
  c.config[0].gossip.alone_after = seconds(1);
  REQUIRE(c.start(0));
  REQUIRE(one_id(c, {0}));
  set_peers(c, 1, {"n2"});
  set_peers(c, 2, {"n1"});
  REQUIRE(c.start(1));
  REQUIRE(c.start(2));
  REQUIRE(one_id(c, {1, 2}));
  const std::string id = cluster_id(c, 1);
  CHECK(c.stop(0) == 0);
  set_peers(c, 0, {"n1"});
  REQUIRE(c.start(0));
  CHECK(c.all_see(3));
  CHECK(cluster_ids(c, {0, 1, 2}) == std::set<std::string>{id});
}

TEST_CASE("K47: a peer that never responds delays a new cluster's ID for ten minutes", "[node]") {
  whole_nodes c(3);
  set_peers(c, 1, {"n0", "n2"});
  REQUIRE(c.start(0));
  REQUIRE(c.start(1));
  c.world.run_for(minutes(9));
  CHECK(cluster_ids(c, {0, 1}) == std::set<std::string>{""});
  CHECK(one_id(c, {0, 1}, minutes(2)));
}

TEST_CASE(
    "identity: clusters with different names stay separate, even if some nodes have no cluster "
    "name set",
    "[node]") {
  whole_nodes c(4);
  c.config[0].gossip.name = "prod";
  c.config[2].gossip.name = "prod";
  c.config[3].gossip.name = "test";
  c.start_all();
  c.world.run_for(minutes(1));
  CHECK(c.count(0, "alive") == 3);
  CHECK(c.count(3, "alive") == 1);
  CHECK(cluster_now(c, 0)["cluster"]["name"] == "prod");
  CHECK(cluster_now(c, 1)["cluster"]["name"].is_null());
  CHECK(c.logged(3, "refused a node from another cluster"));
}

}  // namespace oklog::node_test
