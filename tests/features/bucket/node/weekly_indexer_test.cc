#include <catch2/catch.hpp>

#include "features/bucket/node/bucket_cluster.h"
#include "features/bucket/weeks/week_plan.h"

namespace oklog::node_test {
namespace {

// This cluster has lines in three hours of the week that ends when simulated time starts.
class cluster_with_last_week : public bucket_cluster {
 public:
  explicit cluster_with_last_week(std::size_t count) : bucket_cluster(count), end(hour()) {
    REQUIRE(end % bucket::windows_in_week == 0);
    start_cluster();
    for (const std::uint64_t ago : {30U, 20U, 10U}) {
      send_hour(0, end - ago, 100, "hour" + std::to_string(ago) + "word");
    }
    REQUIRE(soon([&] { return keys("hours/").size() == 3; }));
  }

  bool has_heads(std::size_t count) {
    return soon([&] { return keys("/head").size() == count; });
  }
  void pass_day_of_waiting() { skip(hold * 24); }

  const std::uint64_t end;
};

}  // namespace

TEST_CASE(
    "weeks: a weekly index is built only once, by one store, after every day of the week has a "
    "manifest") {
  cluster_with_last_week c(2);
  c.skip(std::chrono::hours(5));
  c.world.run_for(2 * c.hold);
  CHECK(c.keys("weeks/").empty());
  c.skip(std::chrono::hours(2));
  REQUIRE(c.has_heads(1));
  c.world.run_for(c.hold);
  c.pass_day_of_waiting();
  c.world.run_for(2 * c.hold);
  CHECK(c.requests("PUT", "weeks/") == 2);
  CHECK(c.requests("DELETE", "weeks/") == 0);
}

TEST_CASE("weeks: a deleted weekly index is rebuilt, even on the day that it was created") {
  cluster_with_last_week c(1);
  c.skip(std::chrono::hours(7));
  REQUIRE(c.has_heads(1));
  c.world.run_for(c.hold);
  for (const std::string& key : c.keys("weeks/")) c.s3.objects().erase(key);
  CHECK(c.has_heads(1));
}

TEST_CASE("B8 history 31: a half-written weekly index is reported, and deleted after a day") {
  cluster_with_last_week c(1);
  bool refuse_heads = true;
  c.s3.on_request([&](const sim::s3_request& r) {
    c.s3.faults().read_only = refuse_heads && r.key.ends_with("/head");
  });
  c.skip(std::chrono::hours(7));
  REQUIRE(c.soon([&] { return c.requests("PUT", "/head") > 0; }));
  const std::string half = c.keys("weeks/").at(0);
  c.send_hour(0, c.end - 5, 100);  // Gives the next index a different name.
  REQUIRE(c.soon([&] { return c.keys("weeks/").size() == 2; }));
  CHECK(!c.says(0, "cannot be combined"));
  c.pass_day_of_waiting();
  CHECK(c.soon([&] { return c.says(0, "week starting 2025-12-25T00:00:00Z cannot be combined"); }));
  CHECK(c.soon([&] { return c.keys(half).empty(); }));

  refuse_heads = false;
  c.pass_day_of_waiting();
  REQUIRE(c.has_heads(1));
  CHECK(c.soon([&] { return !c.says(0, "cannot be combined"); }));
}

TEST_CASE(
    "B2 history 32: an object that is uploaded late can be searched before the weekly index is "
    "rebuilt") {
  cluster_with_last_week c(1);
  c.skip(std::chrono::hours(7));
  REQUIRE(c.has_heads(1));
  const std::string first = c.keys("/head").at(0);
  c.send_hour(0, c.end - 25, 100, "latecomer");
  REQUIRE(c.soon([&] { return c.keys("hours/").size() == 4; }));
  c.world.run_for(2 * c.hold);
  CHECK(c.keys("/head").size() == 1);

  c.s3.on_request([&](const sim::s3_request& r) {
    c.s3.faults().read_only = r.key.find("weeks/") != std::string::npos;
  });
  c.skip(std::chrono::hours(72));
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty(); }));
  const std::string asked = "/store/query?from=2025-12-25T00:00:00Z&q=";
  c.s3.requests().clear();
  CHECK(std::ranges::count(c.get(0, asked + "latecomer"), '\n') == 100);
  CHECK(std::ranges::count(c.get(0, asked + "hour20word"), '\n') == 100);

  c.s3.on_request([&](const sim::s3_request&) { c.s3.faults().read_only = false; });
  c.pass_day_of_waiting();
  REQUIRE(c.has_heads(2));
  c.pass_day_of_waiting();
  REQUIRE(c.has_heads(1));
  CHECK(c.keys(first).empty());
  CHECK(c.soon([&] { return c.keys("weeks/").size() == 2; }));
}

}  // namespace oklog::node_test
