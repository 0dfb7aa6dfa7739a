// Tests that the clock of a store that has left the cluster no longer matters.
#include <catch2/catch.hpp>

#include "node/whole_nodes.h"
#include "oklog/base/json.h"

namespace oklog::node_test::removed_store_clock {

using namespace std::chrono_literals;

TEST_CASE("R11: the status does not compare clocks with a store that was removed", "[node]") {
  const std::uint64_t seed = GENERATE(1U, 2U);
  CAPTURE(seed);
  whole_nodes nodes(4, seed);
  nodes.start_all();
  REQUIRE(nodes.all_see(4));
  nodes.world.run_for(40s);
  const std::string forget = "/-/forget?accept-loss&name=" + nodes.id(3);
  // The store is removed while the others are still waiting for its responses.
  nodes.host(3).pause();
  for (int tries = 0; nodes.post(0, forget) != 200; ++tries) {
    REQUIRE(tries < 600);
    nodes.world.run_for(100ms);
  }
  nodes.world.run_for(30s);
  nodes.kill(3);

  for (std::size_t i = 0; i < 3; ++i) nodes.host(i).step_wall_clock(10min);
  nodes.world.run_for(2min);
  for (std::size_t i = 0; i < 3; ++i) {
    const json status = parse_json(nodes.get(i, "/-/status"));
    CHECK_THAT(status.at("attention").dump(), !Catch::Contains("clock"));
  }
}

}  // namespace oklog::node_test::removed_store_clock
