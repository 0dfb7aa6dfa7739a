// Tests rule B10. Objects are deleted from the bucket when they expire, and a single wrong clock or
// flag does not delete them early.
#include "features/bucket/node/manifest_cluster.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

// The bucket retention is ten days. One object will expire in four hours, and another in four days.
struct expiring_cluster : manifest_cluster {
  explicit expiring_cluster(std::size_t count = 1) : manifest_cluster(count) {
    keep_in_bucket(240h);
    start_cluster();
    old = hour() - 237;
    young = hour() - 140;
    move_to_bucket({old, young});
  }
  bool has(std::uint64_t window) { return !keys(object_of(window)).empty(); }

  std::uint64_t old = 0;
  std::uint64_t young = 0;
};

}  // namespace

TEST_CASE("B10 history 22: an object that has expired is not reported as lost", "[node]") {
  expiring_cluster c(2);
  c.idle(3h, 2);
  CHECK(c.listed_objects() == 2);
  c.skip(1h);
  REQUIRE(c.soon([&] { return c.listed_objects() == 1; }));
  // Queries that may still be reading the object get one hold period to finish.
  const duration marked = c.world.elapsed();
  REQUIRE(c.soon([&] {
    CHECK_THAT(c.lines_and_coverage(1), Catch::EndsWith("0 full"));
    return !c.has(c.old);
  }));
  CHECK(c.world.elapsed() - marked >= c.hold - 3s);
  CHECK(c.has(c.young));
  CHECK(c.found().covered.missing.empty());
  CHECK(c.found().covered.since == bucket::start_of_window(c.old + 1));
  CHECK(c.lines_and_coverage(0) == "10 full");
}

TEST_CASE(
    "B10: manifests and indexes expire after their objects, so raising retention later does not "
    "report those objects as lost",
    "[node]") {
  expiring_cluster c;
  const bucket::week_name week{bucket::week_of(bucket::day_of(c.old)), 0, {1, 1}};
  REQUIRE(week.week != bucket::week_of(bucket::day_of(c.young)));
  const std::string folder = "prod/" + bucket::folder_of(parse_ulid(c.cluster_id()).value(), week);
  for (const char* part : {"00", "head"}) {
    c.s3.objects()[folder + part] = {"bytes", c.client_env().clock.now()};
  }
  c.idle(50h, 6);
  CHECK(c.keys(folder).empty());
  CHECK(c.keys(c.list_of(c.old)).empty());
  CHECK(c.keys(c.list_of(c.old + 24)).empty());
  c.keep_in_bucket(8760h);
  c.restart(0);
  c.idle(c.day_of_waiting, 3);
  CHECK(c.keys(c.list_of(c.old)).empty());
  CHECK(c.found().covered.missing.empty());
  CHECK(c.found().covered.since == bucket::start_of_window(c.old + 45));
  CHECK_FALSE(c.says(0, "lost"));
  CHECK(c.soon_answers("10 full"));
}

TEST_CASE("B10 history 27: no objects are deleted just because one clock is a year ahead",
          "[node]") {
  expiring_cluster c;
  c.idle(c.day_of_waiting);
  const std::size_t manifests = c.keys("days/").size();
  REQUIRE(c.stop(0) == 0);
  sim::host& wrong = GENERATE(true, false) ? c.host(0) : c.s3.host();
  wrong.step_wall_clock(8760h);
  REQUIRE(c.start(0));
  c.idle(c.day_of_waiting, 3);
  c.idle(c.day_of_waiting, 3);
  CHECK(c.keys("hours/").size() == 2);
  CHECK(c.keys("days/").size() == manifests);
  // The store trusts its clock again a day after the jump.
  c.idle(25h, 3);
  CHECK(c.has(c.young));
  CHECK(c.keys("days/").size() < manifests + 5);
}

TEST_CASE("B10: a store that distrusts its clock does not upload an expired object again",
          "[node]") {
  manifest_cluster c(2);
  c.keep_in_bucket(52h);
  c.start_cluster();
  const std::uint64_t window = c.hour() - 45;
  c.send_hour(0, window, 10);
  c.send_hour(0, c.hour() - 1, 10);
  REQUIRE(c.soon([&] { return !c.keys(c.list_of(window)).empty(); }));
  // After a restart, the store cannot tell that its clock has been corrected.
  c.host(1).step_wall_clock(2h);
  c.world.run_for(2min);
  REQUIRE(c.stop(1) == 0);
  c.host(1).step_wall_clock(-2h);
  REQUIRE(c.start(1));
  c.idle(4h, 6);
  c.idle(6h, 10);
  REQUIRE(c.hours_on_disk(1).contains(window));
  const std::size_t uploads = c.requests("PUT", c.object_of(window));
  c.world.run_for(6 * c.hold);
  CHECK(c.requests("PUT", c.object_of(window)) == uploads);
  CHECK(c.keys(c.object_of(window)).empty());
}

TEST_CASE(
    "B10: objects still expire on time after the S3 server's clock was temporarily set to the "
    "future",
    "[node]") {
  manifest_cluster c(1);
  c.keep_in_bucket(240h);
  c.s3.host().step_wall_clock(8760h);
  c.start_cluster();
  const std::uint64_t window = c.hour() - 237;
  c.move_to_bucket({window + 2});
  c.s3.host().step_wall_clock(-8760h);
  c.move_to_bucket({window});
  c.idle(4h, 3);
  CHECK(c.keys(c.object_of(window)).empty());
}

TEST_CASE(
    "B10 history 28: lowering -bucket.keep causes a warning for one day, even if the node restarts",
    "[node]") {
  expiring_cluster c;
  c.idle(c.day_of_waiting);
  c.keep_in_bucket(1h);
  c.restart(0);
  c.world.run_for(c.hold);
  CHECK(c.says(0, "bucket retention will be shortened from 10d to 2d"));
  CHECK(c.says(0, "at 2026-01-01T00:"));
  CHECK(c.says(0, "and 2 objects will be permanently deleted"));
  c.idle(c.day_of_waiting / 2);
  c.restart(0);
  c.idle(c.day_of_waiting / 4);
  CHECK(c.says(0, "will be shortened from 10d to 2d"));
  CHECK(c.listed_objects() == 2);

  SECTION("the shorter bucket retention takes effect after the one-day warning") {
    c.idle(c.day_of_waiting / 4, 3);
    CHECK(c.keys("hours/").empty());
    CHECK_FALSE(c.says(0, "will be shortened"));
    CHECK(c.keys("keep/").size() == 1);
    CHECK(c.found().covered.missing.empty());
  }
  SECTION("shortening the retention again restarts the one-day warning") {
    c.keep_in_bucket(240h);
    c.restart(0);
    c.idle(c.day_of_waiting / 2);
    CHECK_FALSE(c.says(0, "will be shortened"));
    c.keep_in_bucket(1h);
    c.restart(0);
    c.idle(c.day_of_waiting / 2, 3);
    CHECK(c.listed_objects() == 2);
  }
}

TEST_CASE("B10: lowering -bucket.keep on only one of two stores has no effect", "[node]") {
  expiring_cluster c(2);
  c.config[1].st.bucket.keep = 1h;
  c.restart(1);
  for (int i = 0; i < 5; ++i) c.idle(c.day_of_waiting / 2);
  CHECK(c.listed_objects() == 2);
}

TEST_CASE("B10: a deletion that the bucket rejects is reported and retried daily", "[node]") {
  expiring_cluster c;
  sim::s3_object& object = c.s3.objects().at(c.keys(c.object_of(c.old)).front());
  object.locked = true;
  c.idle(4h, 5);
  CHECK(c.requests("DELETE", "hours/") == 1);
  CHECK(c.says(0, "1 expired object could not be deleted"));
  object.locked = false;
  c.idle(c.day_of_waiting);
  CHECK_FALSE(c.has(c.old));
  CHECK_FALSE(c.says(0, "could not be deleted"));
}

}  // namespace oklog::node_test
