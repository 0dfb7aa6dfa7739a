// Tests how often a store fetches the low-water mark of an idle ingester.
#include "node/store/ingester_watch.h"

#include <catch2/catch.hpp>

#include "node/some_nodes.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

awaitable<void> count_mark(int* marks) {
  ++*marks;
  co_return;
}

}  // namespace

TEST_CASE("A store fetches the first low-water mark at once, and then one per second", "[node]") {
  some_nodes c({cluster::role::store, cluster::role::ingest});
  env::event news(c.world.loop());
  int marks = 0;
  node::ingester_watch watch(c[0].env, c[0].members, "", news,
                             [&marks](auto...) { return count_mark(&marks); });
  env::task_group watching(c.world.loop());
  watching.spawn(watch.run());

  c.world.run_for(100ms);
  CHECK(marks == 1);
  c.world.run_for(5500ms);
  CHECK(marks == 6);

  watching.stop();
  c.world.run(watching.join());
}

}  // namespace oklog::node_test
