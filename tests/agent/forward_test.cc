// A forwarder of standard input: whom it finds, and links that are slow.
#include <catch2/catch.hpp>

#include "node/whole_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

using lines = std::vector<std::string>;

}  // namespace

TEST_CASE("forward: an HTTP port takes no lines, and where there is no other it ends with 1",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const auto all = n.forward("one\ntwo\n", true, "tcp://node:7650");
  const auto slow = n.forward("one\n", false, "tcp://node:7650");
  n.world.run_for(1s);
  slow->type("two\n");
  REQUIRE(n.world.run_until([&] { return all->code && slow->code; }, 30s));
  CHECK(all->code == 1);
  CHECK(slow->code == 1);
}

TEST_CASE("D7: what a stopping ingester did not wait for goes to it again", "[node]") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    REQUIRE(n.start());
    lines all;
    for (int i = 0; i < 500; ++i) all.push_back(std::to_string(i) + std::string(95, '.'));
    const auto f = n.forward(joined({all.begin(), all.begin() + 100}), false);
    n.world.run_for(1s);
    // The kernel takes them, and the way is blocked for longer than the node waits.
    n.world.net().clog("client", "node", std::chrono::seconds(1 + seed));
    f->type(joined({all.begin() + 100, all.end()}));
    f->end();
    n.world.run_for(100ms);
    CHECK(n.stop() == 0);
    REQUIRE(n.start());
    REQUIRE(n.world.run_until([&] { return f->code.has_value(); }, 2min));
    CHECK(f->code == 0);
    CHECK((n.lines() == all));
  }
}

TEST_CASE("forward: dead addresses cost 0.3 s each, not 5", "[node]") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    REQUIRE(n.start());
    n.world.run_for(5s);  // it begins with sessions a moment after its first start
    auto& names = n.world.net().names().addresses;
    node::forward_config config;
    for (const char* dead : {"d0", "d1", "d2", "d3"}) {
      n.world.add_host(dead).crash();
      names["all"].push_back(names[dead].front());
      config.targets.push_back({dead, 7651, env::lookup_kind::system});
    }
    names["all"].push_back(n.host.ip());
    // As targets of their own, and as addresses of one name.
    auto one_name = config;
    one_name.targets.assign(1, {"all", 7651, env::lookup_kind::system});
    config.targets.push_back({"node", 7651, env::lookup_kind::system});
    for (const auto& c : {config, one_name}) {
      const auto input = std::make_shared<typed_input::text>(n.world.loop());
      input->bytes = "a line\n";
      input->ended = true;
      node::forwarder f(n.client.env(), c, std::make_unique<typed_input>(input));
      const duration before = n.world.elapsed();
      CHECK(n.world.run(f.run()) == 0);
      CHECK(n.world.elapsed() - before < 1500ms);
    }
  }
}

TEST_CASE("forward: a name is resolved again while its old address says nothing", "[node]") {
  one_node n;
  REQUIRE(n.start());
  n.world.add_host("old").crash();
  auto& names = n.world.net().names().addresses;
  names["ingester"] = names["old"];
  const auto f = n.forward("a line\n", true, "tcp://ingester:7651");
  n.world.run_for(1s);
  CHECK_FALSE(f->code);
  names["ingester"] = {n.host.ip()};
  REQUIRE(n.world.run_until([&] { return f->code.has_value(); }, 2s));
  CHECK(f->code == 0);
}

TEST_CASE("forward: one that cannot say where it listens ends with 1", "[node]") {
  sim::world world(1);
  sim::host& host = world.add_host("sender");
  node::forward_config config;
  config.targets.push_back({"nobody", 7652, env::lookup_kind::system});
  config.api = env::endpoint{"0.0.0.0", 7650};
  config.addr_file = "/no/such/directory/addresses";
  const auto input = std::make_shared<typed_input::text>(world.loop());
  node::forwarder f(host.env(), config, std::make_unique<typed_input>(input));
  CHECK(world.run(f.run()) == 1);
}

TEST_CASE("D7: over a slow link, too, a restart loses and doubles nothing", "[node]") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    n.world.net().set_window(4096);
    n.world.net().set_latency(300ms, 300ms);  // 14 KB a second at most
    REQUIRE(n.start());
    lines all;
    for (int i = 0; i < 4000; ++i) {
      all.push_back(std::to_string(i) + " ");
      all.back().resize(99, '.');
    }
    const auto f = n.forward(joined(all), true);
    n.world.run_for(std::chrono::milliseconds(3000 + n.world.random().below(5000)));
    CHECK(n.stop() == 0);
    REQUIRE(n.start());
    REQUIRE(n.world.run_until([&] { return f->code.has_value(); }, 2min));
    CHECK(f->code == 0);
    n.world.net().set_latency(1ms, 1ms);
    CHECK((n.lines() == all));
  }
}
