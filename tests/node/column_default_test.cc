// Tests that a cluster created with this version writes columns by default (rule K33).
#include "node/column_cluster.h"

namespace oklog::node_test {

using namespace std::chrono_literals;

TEST_CASE("K33: a new single node uses the columnar format starting with its first merge") {
  column_cluster c(1);
  REQUIRE(c.start(0));
  c.send_json(0);
  CHECK(c.holds_columns(0));
  CHECK(c.formats() == "7");  // With templates, even one service gets a grouped file (L5).
  CHECK(c.said("notes").empty());
  c.start_with(0);
  CHECK(c.writing() == "1");
}

TEST_CASE(
    "K33: a new cluster starts using the columnar format within seconds, and so does a store that "
    "joins later") {
  column_cluster c(4);
  for (node::config& one : c.config) one.st.replication_factor = 2;
  c.config[2].store = false;
  for (std::size_t i = 0; i < 3; ++i) REQUIRE(c.start(i));
  c.world.run_for(5s);
  CHECK(c.writing() == "11--");
  c.start_with(3);
  CHECK(c.writing() == "11-1");
  CHECK(c.formats() == "3333");
}

TEST_CASE(
    "K33: a new store started without -peer can still be joined by a cluster that runs an older "
    "version") {
  column_cluster c(3);
  c.start_older();
  c.lose(0);
  c.world.run_for(20s);
  c.start_with(0);
  c.world.run_for(1min);
  CHECK(c.formats() == "222");
  CHECK(c.found(0) == 1000);
  CHECK(c.said("attention").empty());
}

TEST_CASE(
    "K33: if the ingesters run an older version, a new store uses the text format until the "
    "operator enables the columnar format") {
  column_cluster c(2);
  c.config[0].store = false;
  for (node::config& one : c.config) one.st.replication_factor = 1;
  c.config[0].reads = cluster::labels_format;
  REQUIRE(c.start(0));
  c.start_with(1);
  c.start_with(0);
  c.send_json(0);
  CHECK(c.writing() == "-0");
  CHECK(has(c.said("notes"), "would save"));
}

}  // namespace oklog::node_test
