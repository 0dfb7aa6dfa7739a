// Tests rule B11, which covers clusters that share a prefix and clusters that adopt another's data.
#include "features/bucket/node/manifest_cluster.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

// Each node forms a separate cluster.
struct separate_clusters : manifest_cluster {
  explicit separate_clusters(std::size_t count) : manifest_cluster(count) {
    for (node::config& c : config) {
      c.gossip.peers.clear();
      c.gossip.alone_after = 1s;
      c.st.replication_factor = 1;
    }
  }
  void start_one(std::size_t i) {
    REQUIRE(start(i));
    world.run_for(10s);
  }
};

unsigned adopt_at(manifest_cluster& c, std::size_t i, const std::string& id) {
  return c.post(i, "/-/bucket/adopt?id=" + id);
}

}  // namespace

TEST_CASE("B11 history 29: objects that belong to another cluster are reported but never changed",
          "[node]") {
  separate_clusters c(2);
  c.config[1].st.bucket.keep = 1h;
  c.start_one(0);
  const std::string production = c.cluster_id(0);
  c.move_to_bucket({c.hour() - 100});
  c.start_one(1);
  c.upload({c.hour() - 40}, 1);
  CHECK(c.says(1, "1 other cluster (" + production + ")"));
  c.idle(10h, 2);
  c.idle(c.day_of_waiting, 3);
  CHECK(c.keys(c.cluster_id(1) + "/hours/").empty());
  CHECK(c.listed_objects(production) == 1);
  for (const sim::s3_request& r : c.s3.requests()) {
    if (r.from == c.host(1).ip() && r.method != "LIST")
      REQUIRE(r.key.find(production) == r.key.npos);
  }
  CHECK(c.lines_and_coverage(1) == "0 full");

  CHECK(adopt_at(c, 1, production) == 409);
  CHECK(adopt_at(c, 1, c.cluster_id(1)) == 409);
  CHECK(adopt_at(c, 1, format(ulid{1, 1})) == 404);
  CHECK(adopt_at(c, 1, "prod") == 400);
  CHECK(c.keys("lives/").empty());
}

TEST_CASE("K33: a cluster that is recovered from its bucket keeps its -store.columns setting",
          "[node]") {
  const std::string setting = GENERATE("all", "on", "off", "from version 0.5.0");
  CAPTURE(setting);
  manifest_cluster c(2);
  if (setting == "on" || setting == "off") c.config[0].st.columns = setting == "on";
  c.start_cluster();
  const std::string first = c.cluster_id();
  c.move_to_bucket({c.hour() - 100});
  c.config[0].st.columns.reset();
  c.burn();
  if (setting == "from version 0.5.0") {
    c.s3.objects().at(c.keys(first + "/alive").at(0)).bytes = "this cluster is running\n";
  }
  const auto writing = [&c](std::size_t i) {
    return c.metric(i, "oklog_store_writes_columns") + c.metric(i, "oklog_store_writes_templates");
  };
  REQUIRE(c.soon([&] { return writing(0) == "11"; }));
  REQUIRE(c.soon([&] { return adopt_at(c, 0, first) == 200; }));
  c.world.run_for(20s);
  const std::string expected = setting == "all" ? "11" : setting == "off" ? "00" : "10";
  CHECK(writing(0) == expected);
  CHECK(writing(1) == expected);
}

TEST_CASE("B11: after all nodes are lost, new nodes can search everything that was uploaded",
          "[node]") {
  manifest_cluster c(2);
  c.start_cluster();
  const std::string first = c.cluster_id();
  const std::uint64_t midnight = c.hour();
  c.move_to_bucket({midnight - 100});
  c.send_hour(0, midnight - 4, 10);  // This day has no manifest yet.
  c.send_hour(0, midnight - 1, 10);  // These lines are too recent to be uploaded.
  REQUIRE(c.soon([&] { return c.keys("hours/").size() == 2; }));
  c.burn();
  CHECK(c.soon([&] { return c.says(0, "1 other cluster (" + first + ")"); }));
  CHECK(c.soon_answers("0 full"));

  REQUIRE(adopt_at(c, 0, first) == 200);
  CHECK(c.lines_and_coverage(0) == "20 full");
  CHECK(c.soon_answers("20 full", 1));
  CHECK_FALSE(c.says(1, "other cluster"));
  CHECK(c.soon([&] { return c.listed_objects() == 2; }));
  CHECK_THAT(c.found().covered.given_up.at(0).text,
             Catch::Contains("ends at 2025-12-31T21:00:00Z"));
  CHECK(adopt_at(c, 1, first) == 200);

  // The second cluster is lost too, and a third one adopts its data.
  const std::string second = c.cluster_id();
  c.upload({midnight - 40});
  c.burn();
  CHECK(adopt_at(c, 0, first) == 409);
  REQUIRE(adopt_at(c, 0, second) == 200);
  CHECK(c.soon_answers("30 full", 1));
  CHECK(nlohmann::json::parse(c.get(1, "/-/bucket"))["lives"].size() == 3);
}

TEST_CASE(
    "B10: objects adopted from another cluster keep their retention period, regardless of the new "
    "cluster's flags",
    "[node]") {
  manifest_cluster c(1);
  c.keep_in_bucket(240h);
  c.start_cluster();
  const std::string old = c.cluster_id();
  const std::uint64_t window = c.hour() - 200;
  c.move_to_bucket({window, window + 100});
  c.keep_in_bucket(72h);
  c.burn();
  REQUIRE(adopt_at(c, 0, old) == 200);
  c.idle(c.day_of_waiting, 3);
  c.idle(c.day_of_waiting, 3);
  CHECK(c.listed_objects() == 2);
  c.idle(42h, 3);
  CHECK(c.keys("hours/").size() == 1);
  CHECK(c.soon_answers("10 full"));
}

TEST_CASE("B11: objects adopted from a cluster that is still running are treated as read-only",
          "[node]") {
  separate_clusters c(2);
  c.start_one(0);
  const std::string old = c.cluster_id(0);
  c.move_to_bucket({c.hour() - 100});
  c.host(0).pause();
  c.world.run_for(5s);
  c.start_one(1);
  REQUIRE(adopt_at(c, 1, old) == 200);
  c.host(0).resume();
  CHECK(c.soon([&] { return c.says(1, old + ", but that cluster is still writing"); }));
  c.s3.requests().clear();
  // This day is not yet due for a manifest. If the adopted cluster had stopped, the new cluster
  // would write that manifest immediately.
  c.send_hour(0, c.hour() - 4, 10);
  REQUIRE(c.soon([&] { return c.keys("hours/").size() == 2; }));
  c.world.run_for(2 * c.hold);
  CHECK(c.lines_and_coverage(1) == "20 full");
  for (const sim::s3_request& r : c.s3.requests()) {
    const bool changes = r.method == "PUT" || r.method == "DELETE";
    if (r.from == c.host(1).ip() && changes) REQUIRE(r.key.find(old) == r.key.npos);
  }
}

TEST_CASE(
    "B11: when two halves of a cluster merge, the half with the older cluster ID adopts the other "
    "half's objects",
    "[node]") {
  manifest_cluster c(4);
  c.start_cluster();
  for (std::size_t i = 0; i < 4; ++i) {
    REQUIRE(c.stop(i) == 0);
    for (const std::string& file : c.host(i).disk().files()) {
      if (file.ends_with("/cluster.json")) REQUIRE(c.host(i).disk().remove(file));
    }
  }
  c.config[3].gossip.peers = {{"n2", 7659, env::lookup_kind::system}};
  c.cut({0, 1}, {2, 3});
  c.start_all();
  const auto writes = [&](std::size_t i) { return !c.keys(c.cluster_id(i) + "/alive").empty(); };
  REQUIRE(c.soon([&] { return !c.cluster_id(0).empty() && !c.cluster_id(2).empty(); }));
  REQUIRE(c.soon([&] { return writes(0) && writes(2); }));
  const std::string younger = std::max(c.cluster_id(0), c.cluster_id(2));
  const std::string older = std::min(c.cluster_id(0), c.cluster_id(2));
  REQUIRE(older != younger);
  c.world.net().heal();
  CHECK(c.soon([&] { return c.keys("lives/").size() == 1; }));
  CHECK(c.s3.objects().contains("prod/" + older + "/lives/" + younger));
  c.world.run_for(2 * c.hold);
  CHECK_FALSE(c.says(0, younger));
}

}  // namespace oklog::node_test
