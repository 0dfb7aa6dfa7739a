// Tests that fleet agents apply the inputs that they receive, and protect their machine.
#include "features/fleet/node/fleet_agent.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

std::string reads(const std::string& path, const std::string& more = "") {
  return R"({"path":[")" + path + R"("],"start":"beginning")" + more + "}";
}

struct small_fleet {
  explicit small_fleet(std::size_t nodes = 1, std::uint64_t seed = 1) : c(nodes, seed) {
    c.start_all();
    REQUIRE(c.all_see(nodes));
  }
  fleet_nodes_of_test c;
  fleet_agent a{c.world, "web7", {"n0"}};
};

}  // namespace

TEST_CASE(
    "fleet: an agent needs only one node's address to fetch its assigned inputs and send their "
    "lines",
    "[node]") {
  small_fleet f(2);
  f.a.write("/var/log/a.log", "one\ntwo\n");
  f.a.start();
  f.c.world.run_for(3s);
  const auto at = f.c.write_input(1, "a", reads("/var/log/a.log"));
  // The agent's own node sees the new state within two seconds. The other node sees it later.
  const auto says = [&f](const std::string fleet::input_report::*member, const std::string& what) {
    return f.c.input_of(0, "web7", "a").*member == what ||
           f.c.input_of(1, "web7", "a").*member == what;
  };
  CHECK(f.c.until([&] { return says(&fleet::input_report::version, format(at)); }, 2s));
  CHECK(f.c.until([&] { return f.c.lines(0) == 2; }, 5s));
  f.a.write("/var/log/a.log", "three\n");
  CHECK(f.c.until([&] { return f.c.lines(0) == 3; }, 5s));

  f.c.write_input(0, "a", reads("/var/log/a.log", R"(,"paused":true)"));
  CHECK(f.c.until([&] { return says(&fleet::input_report::state, "paused"); }, 2s));
  f.a.write("/var/log/a.log", "four\n");
  f.c.world.run_for(5s);
  CHECK(f.c.lines(0) == 3);
  f.c.write_input(0, "a", reads("/var/log/a.log"));
  CHECK(f.c.until([&] { return f.c.lines(0) == 4; }, 5s));

  f.c.delete_input(0, "a");
  f.c.world.run_for(3s);
  f.a.write("/var/log/a.log", "five\n");
  f.c.world.run_for(5s);
  CHECK(f.c.lines(0) == 4);
  CHECK(f.c.input_of(0, "web7", "a").name.empty());
}

TEST_CASE(
    "fleet: an agent keeps running its assigned inputs while all nodes are down, even after a "
    "restart",
    "[node]") {
  small_fleet f;
  f.a.write("/var/log/a.log", "one\n");
  f.a.start();
  f.c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(f.c.until([&] { return f.c.lines(0) == 1; }, 10s));
  f.c.stop(0);
  f.a.stop();
  f.a.start();
  f.a.write("/var/log/a.log", "two\n");
  f.c.world.run_for(1min);
  REQUIRE(f.c.start(0));
  CHECK(f.c.until([&] { return f.c.lines(0) == 2; }, 30s));
}

TEST_CASE(
    "fleet: an agent fetches configuration changes from another node if its usual node goes down",
    "[node]") {
  small_fleet f(3);
  f.a.start();
  const auto at = f.c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(f.c.until([&] { return f.c.input_of(1, "web7", "a").version == format(at); }, 10s));
  f.c.kill(0);  // This is the only node in the agent's configuration.
  f.c.write_input(1, "a", reads("/var/log/a.log", R"(,"paused":true)"));
  CHECK(f.c.until([&] { return f.c.input_of(2, "web7", "a").state == "paused"; }, 15s));
}

TEST_CASE(
    "fleet: when an agent stops, all nodes are notified even if the node that it uses is "
    "unresponsive",
    "[node]") {
  small_fleet f(2);
  const auto stopped = [&f](std::size_t i) {
    const auto a = f.c.seen(i, "web7");
    return a && a->state == api::agent_state::stopped;
  };
  const auto known = [&f] { return f.c.seen(0, "web7") && f.c.seen(1, "web7"); };
  // The agent may be connected to either node, so freeze each node in turn.
  for (std::size_t hangs = 0; hangs < 2; ++hangs) {
    f.a.start();
    REQUIRE(f.c.until(known, 10s));
    f.c.host(hangs).pause();
    f.a.stop();
    CHECK(f.c.until([&] { return stopped(1 - hangs); }, 10s));
    f.c.host(hangs).resume();
    CHECK(f.c.until([&] { return stopped(hangs); }, 10s));
    f.c.world.run_for(10s);
    CHECK(stopped(0));
    CHECK(stopped(1));
  }
  f.a.start();
  REQUIRE(f.c.until([&] { return f.c.seen(0, "web7")->state == api::agent_state::ok; }, 10s));
  for (std::size_t i = 0; i < 2; ++i) f.c.kill(i);
  for (std::size_t i = 0; i < 2; ++i) f.c.begin(i);
  f.a.stop();
  for (std::size_t i = 0; i < 2; ++i) CHECK(f.c.until([&] { return stopped(i); }, 10s));
}

TEST_CASE(
    "fleet: if an agent crashes after an input's configuration changes, it restores the previous "
    "configuration",
    "[node]") {
  small_fleet f;
  f.a.write("/var/log/a.log", "one\n");
  f.a.start();
  const auto good = f.c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(f.c.until([&] { return f.c.lines(0) == 1; }, 10s));
  f.c.world.run_for(70s);
  const auto bad = f.c.write_input(0, "a", reads("/var/log/b.log"));
  for (int crash = 0; crash < 2; ++crash) {
    REQUIRE(f.c.until([&] { return f.c.input_of(0, "web7", "a").version == format(bad); }, 20s));
    f.a.kill();
    f.a.start();
  }
  const auto returned = [&] { return f.c.input_of(0, "web7", "a").state == "returned"; };
  REQUIRE(f.c.until(returned, 20s));
  const auto now = f.c.input_of(0, "web7", "a");
  CHECK(now.version == format(good));
  CHECK(now.refused_version == format(bad));
  f.a.write("/var/log/a.log", "two\n");
  CHECK(f.c.until([&] { return f.c.lines(0) == 2; }, 10s));
}

TEST_CASE(
    "fleet: an agent rejects an input that its local settings forbid, and still runs the other "
    "inputs",
    "[node]") {
  small_fleet f;
  f.a.write("/etc/secret.log", "secret\n");
  f.a.write("/var/log/a.log", "one\n");
  f.a.start();
  f.c.write_input(0, "secret", reads("/etc/*.log"));
  f.c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(f.c.until([&] { return f.c.lines(0) == 1; }, 10s));
  REQUIRE(f.c.until([&] { return f.c.input_of(0, "web7", "secret").state == "refused"; }, 10s));
  const auto refused = f.c.input_of(0, "web7", "secret");
  CHECK(refused.version.empty());
  CHECK(refused.error.find("/etc") != std::string::npos);
  f.c.world.run_for(5s);
  CHECK(f.c.lines(0) == 1);
}

TEST_CASE("fleet: an agent with a full disk reports an error and starts no new inputs", "[node]") {
  small_fleet f;
  f.a.write("/var/log/a.log", "one\n");
  f.a.start();
  REQUIRE(f.c.until([&] { return f.c.seen(0, "web7").has_value(); }, 10s));
  f.a.host.disk().set_out_of_files(true);
  f.c.write_input(0, "a", reads("/var/log/a.log"));
  const auto says_it = [&] { return !f.c.seen(0, "web7")->said.error.empty(); };
  CHECK(f.c.until(says_it, 20s));
  CHECK(f.c.lines(0) == 0);
  f.a.host.disk().set_out_of_files(false);
  CHECK(f.c.until([&] { return f.c.lines(0) == 1; }, 30s));
}

TEST_CASE("fleet: resetting an input makes the agent reread it from the beginning exactly once",
          "[node]") {
  small_fleet f;
  f.a.write("/var/log/a.log", "one\ntwo\n");
  f.a.start();
  f.c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(f.c.until([&] { return f.c.lines(0) == 2; }, 10s));
  f.c.write_input(0, "a",
                  reads("/var/log/a.log", R"(,"resets":[{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV"}])"));
  CHECK(f.c.until([&] { return f.c.lines(0) == 4; }, 20s));
  f.a.kill();
  f.a.start();
  f.a.write("/var/log/a.log", "three\n");
  CHECK(f.c.until([&] { return f.c.lines(0) == 5; }, 20s));
  f.c.world.run_for(10s);
  CHECK(f.c.lines(0) == 5);
}

TEST_CASE(
    "fleet: an agent switches to a different cluster only if the machine's administrator requests "
    "it",
    "[node]") {
  fleet_nodes_of_test c(4);
  c.config[1].gossip.peers = {{"n0", 7659, env::lookup_kind::system}};
  c.config[2].gossip.peers = {{"n3", 7659, env::lookup_kind::system}};
  c.config[3].gossip.peers = {{"n2", 7659, env::lookup_kind::system}};
  c.start_all();
  c.world.run_for(1min);  // Both clusters now have an ID.
  fleet_agent a(c.world, "web7", {"n0"});
  a.write("/var/log/a.log", "one\n");
  a.start();
  c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(c.until([&] { return c.lines(0) == 1; }, 10s));

  // The agent's configured node now belongs to the other cluster.
  a.stop();
  c.kill(0);
  c.kill(1);
  a.config.fleet.nodes = {{"n2", 7650}};
  a.start();
  c.world.run_for(30s);
  CHECK(a.logged("belongs to another cluster"));
  CHECK_FALSE(c.seen(2, "web7")->said.inputs.empty());
  a.write("/var/log/a.log", "two\n");
  c.world.run_for(30s);
  CHECK(c.lines(2) == 0);

  a.write("/state/adopt", "");
  CHECK(c.until([&] { return c.lines(2) == 1; }, 30s));  // This line was read before the move.
  // The agent stops reading the inputs of the old cluster.
  REQUIRE(c.until([&] { return c.input_of(2, "web7", "a").name.empty(); }, 15s));
  a.write("/var/log/a.log", "three\n");
  c.world.run_for(10s);
  CHECK(c.lines(2) == 1);
  c.write_input(3, "a", reads("/var/log/a.log"));
  CHECK(c.until([&] { return c.lines(2) == 2; }, 30s));
}

TEST_CASE("K85: a fleet agent sends nothing to a new node at its address until it is adopted",
          "[node]") {
  fleet_nodes_of_test c(2);
  c.config[0].gossip.alone_after = 1s;
  c.config[1].gossip.peers.clear();
  c.start_all();
  c.world.run_for(10s);
  c.world.net().names().addresses["log"] = {c.host(0).ip()};
  fleet_agent a(c.world, "web7", {"log"});
  a.config.targets = {{"log", 7652, env::lookup_kind::system}};
  a.write("/var/log/a.log", "one\n");
  a.start();
  c.write_input(0, "a", reads("/var/log/a.log"));
  REQUIRE(c.until([&] { return c.lines(0) == 1; }, 10s));
  c.kill(0);
  c.world.net().names().addresses["log"] = {c.host(1).ip()};
  a.write("/var/log/a.log", "two\n");
  c.world.run_for(30s);
  CHECK(c.lines(1) == 0);
  CHECK_THAT(c.seen(1, "web7").value().said.error, Catch::Contains("another cluster"));
  a.write("/state/adopt", "");
  CHECK(c.until([&] { return c.lines(1) == 1; }, 30s));
}
