// Tests how running nodes write manifests, and what happens if the bucket loses data.
#include "features/bucket/node/manifest_cluster.h"

namespace oklog::node_test {

using namespace std::chrono_literals;

TEST_CASE(
    "B5: a manifest is written for each day six hours after the day ends, even if there are no "
    "objects",
    "[node]") {
  manifest_cluster c(2);
  c.start_cluster();
  const std::uint64_t midnight = c.hour();
  c.send_hour(0, midnight - 5, 10);
  c.send_hour(0, midnight - 120, 10);
  REQUIRE(c.soon([&] { return c.listed_objects() == 1; }));
  for (const unsigned hours : {120U, 96U, 72U})
    CHECK(c.keys(c.list_of(midnight - hours)).size() == 1);
  c.idle(5h + 50min);
  CHECK(c.keys(c.list_of(midnight - 5)).empty());
  c.idle(10min);
  CHECK(c.listed_objects() == 2);
  CHECK(c.requests("PUT", c.list_of(midnight - 5)) == 1);
  const bucket::found_objects found = c.found();
  CHECK(found.covered.missing.empty());
  CHECK(found.covered.since == bucket::start_of_window(midnight - 120));
  CHECK(found.until == bucket::start_of_window(midnight));
}

TEST_CASE(
    "B5: late uploads cause a day's manifest to be rewritten at most once per -bucket.hold period",
    "[node]") {
  manifest_cluster c(1);
  c.config[0].st.log.retention.retain = 1000h;
  c.start_cluster();
  const std::uint64_t first = c.hour() - 48;
  const duration began = c.world.elapsed();
  for (std::uint64_t i = 0; i < 12; ++i) {
    c.send_hour(0, first + i, 10);
    c.world.run_for(4s);
  }
  REQUIRE(c.soon([&] { return c.listed_objects() == 12; }));
  const auto holds = static_cast<std::size_t>((c.world.elapsed() - began) / c.hold);
  CHECK(c.requests("PUT", c.list_of(first)) <= holds + 2);
  CHECK(c.keys(c.list_of(first)).size() > 1);
  c.idle(c.day_of_waiting);
  CHECK(c.keys(c.list_of(first)).size() == 1);
  CHECK(c.listed_objects() == 12);
}

TEST_CASE("B5: the first manifest omits partitions that expired before the bucket was configured",
          "[node]") {
  manifest_cluster c(1);
  const bucket::client_options bucket = std::exchange(c.config[0].st.bucket.client, {});
  c.start_cluster();
  const std::uint64_t gone = c.hour() - 46;
  c.send_hour(0, gone, 10);
  c.send_hour(0, gone + 10, 10);
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).size() == 2; }));
  c.skip(4h);
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).size() == 1; }));
  c.config[0].st.bucket.client = bucket;
  c.restart(0);
  // The store distrusts its clock for an hour, because its newest lines are over a day old.
  REQUIRE(c.soon([&] { return !c.keys("days/").empty() && c.listed_objects() == 1; }));
  CHECK(c.found().covered.since == bucket::start_of_window(gone + 1));
  CHECK(c.found().covered.missing.empty());
}

TEST_CASE(
    "B9 history 10: the number of objects does not keep growing if late lines arrive every evening",
    "[node]") {
  manifest_cluster c(1);
  c.config[0].st.log.retention.retain = 1000h;
  c.start_cluster();
  const std::uint64_t window = c.hour() - 100;
  c.upload({window});
  for (std::size_t evening = 1; evening <= 4; ++evening) {
    c.send_hour(0, window, 10);
    c.idle(c.day_of_waiting, 3);
    CHECK(c.requests("PUT", "hours/") == evening + 1);
    CHECK(c.keys("hours/").size() <= 2);
  }
  c.idle(c.day_of_waiting);
  REQUIRE(c.keys("hours/").size() == 1);
  REQUIRE(c.found().objects.size() == 1);
  CHECK(c.found().objects.front()->digest.count == 50);
  CHECK(c.found().covered.missing.empty());
}

TEST_CASE("B9: merging never deletes an object that contains lines found in no other object",
          "[node]") {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t window = c.hour() - 100;
  c.move_to_bucket({window});
  c.config[0].st.log.retention.retain = 1000h;
  c.restart(0);
  c.send_hour(0, window, 30);
  for (int day = 0; day < 3; ++day) c.idle(c.day_of_waiting, 2);
  CHECK(c.listed_objects() == 2);
  CHECK(c.requests("DELETE", "hours/") == 0);
}

TEST_CASE("B9 history 26: an object is not deleted while a current manifest lists it", "[node]") {
  manifest_cluster c(1);
  c.config[0].st.log.retention.retain = 1000h;
  c.start_cluster();
  const std::uint64_t window = c.hour() - 100;
  c.upload({window});
  const std::string older = c.keys("hours/").front();
  bucket::day_manifest rival = *c.contents()->clusters().front().day(bucket::day_of(window))->named;
  c.send_hour(0, window, 10);
  c.idle(c.day_of_waiting, 3);
  REQUIRE(c.keys("hours/").size() == 2);
  REQUIRE(c.found().objects.size() == 1);

  // Shortly before the deletion, a store that has not seen the merge writes a manifest.
  c.idle(c.day_of_waiting - 5 * c.hold, 0);
  rival.origin.first_day -= 1;
  const bucket::packed_manifest packed = bucket::pack_manifest(rival).value();
  const std::string key = bucket::key_of(parse_ulid(c.cluster_id()).value(), packed.name);
  c.s3.objects()["prod/" + key] = {packed.bytes, c.client_env().clock.now()};
  CHECK(c.found().objects.size() == 2);
  c.idle(5 * c.hold, 3);
  CHECK(c.s3.objects().contains(older));
  c.idle(c.day_of_waiting);
  CHECK_FALSE(c.s3.objects().contains(older));
}

TEST_CASE(
    "B5 history 25: if a day has two manifests, both are used until a new manifest replaces them",
    "[node]") {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t window = c.hour() - 70;
  c.move_to_bucket({window, window + 1});
  REQUIRE(c.stop(0) == 0);
  const bucket::stored_cluster before = c.contents()->clusters().front();
  c.erase(c.list_of(window));
  for (const std::size_t i : {0U, 1U}) {
    bucket::day_manifest half = *before.day(bucket::day_of(window))->named;
    half.entries = {half.entries.at(i)};
    const bucket::packed_manifest packed = bucket::pack_manifest(half).value();
    const std::string key = "prod/" + bucket::key_of(before.id, packed.name);
    c.s3.objects()[key] = {packed.bytes, c.client_env().clock.now()};
  }
  CHECK(c.listed_objects() == 2);
  c.erase(c.object_of(window));
  REQUIRE(c.start(0));
  c.idle(c.hold);
  c.idle(c.day_of_waiting);
  CHECK(c.keys(c.list_of(window)).size() == 1);
  CHECK(c.listed_objects() == 1);
  CHECK_THAT(c.found().covered.missing.at(0).text, Catch::Contains(c.object_of(window)));
}

TEST_CASE(
    "B3 history 33: outdated bucket listings neither lose data nor cause data to be reported as "
    "lost",
    "[node]") {
  manifest_cluster c(2);
  c.s3.faults().listing_lag = 2 * c.hold;
  c.start_cluster();
  const std::uint64_t window = c.hour() - 100;
  c.send_hour(0, window, 10);
  // The test deletes the object once a manifest lists it. Bucket listings still show the object for
  // two hold periods.
  REQUIRE(c.soon([&] { return !c.keys(c.list_of(window)).empty(); }, 10min));
  c.world.run_for(c.hold * 5 / 2);
  REQUIRE(c.hours_on_disk(0).size() + c.hours_on_disk(1).size() == 2);
  c.erase("hours/");
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty() && c.hours_on_disk(1).empty(); }, 15min));
  CHECK(c.keys("hours/").size() == 1);
  c.idle(c.day_of_waiting, 3);
  CHECK(c.found().covered.missing.empty());
  CHECK(c.soon_answers("10 full"));
}

TEST_CASE(
    "B8 history 23: objects deleted by an S3 lifecycle rule are reported as lost until an admin "
    "accepts the loss",
    "[node]") {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t first = c.hour() - 200;
  c.move_to_bucket({first, first + 48, first + 96});
  c.world.run_for(c.hold);
  REQUIRE(c.soon_answers("30 full"));
  const std::string lost = c.keys(c.object_of(first)).front().substr(sizeof "prod");
  c.erase(c.object_of(first));
  const bool manifests_too = GENERATE(false, true);
  if (manifests_too) {
    c.erase(c.list_of(first));
    c.erase(c.list_of(first + 24));
    c.restart(0);
  }
  c.idle(c.day_of_waiting, 3);
  CHECK(c.says(0, manifests_too ? "has lost the daily object list for 2 days"
                                : "has lost 1 object (" + lost));
  CHECK(c.says(0, "lifecycle rule"));
  CHECK(c.found().covered.state == coverage_state::partial);
  CHECK(c.soon_answers("20 partial"));

  CHECK(c.post(0, "/-/bucket/accept-loss") == 200);
  CHECK_FALSE(c.says(0, "has lost"));
  CHECK(c.found().covered.state == coverage_state::full);
  CHECK(c.found().covered.given_up.size() == 1);
  c.restart(0);
  CHECK(c.soon_answers("20 full"));
}

TEST_CASE("B8: the daily listing of the bucket detects that an object has been modified",
          "[node]") {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t first = c.hour() - 200;
  c.move_to_bucket({first, first + 1});
  sim::s3_object& object = c.s3.objects().at(c.keys(c.object_of(first)).front());
  object.bytes.resize(object.bytes.size() / 2);
  c.idle(c.day_of_waiting);
  CHECK(c.says(0, "1 object in the bucket is damaged"));
  CHECK(nlohmann::json::parse(c.get(0, "/-/bucket"))["losses"]["damaged"]["count"] == 1);
  CHECK(c.post(0, "/-/bucket/accept-loss") == 200);
  CHECK(nlohmann::json::parse(c.get(0, "/-/status"))["attention"].empty());
  CHECK(c.says(0, "damaged objects was accepted"));
  CHECK(c.soon_answers("10 full"));
}

TEST_CASE(
    "B8 history 24: a deleted manifest is recreated unless that would hide the loss of an object",
    "[node]") {
  manifest_cluster c(1);
  const bool on_disk = GENERATE(true, false);
  const bool remembered = GENERATE(true, false);
  INFO("on disk: " << on_disk << ", remembered: " << remembered);
  if (on_disk) c.config[0].st.log.retention.retain = 1000h;
  c.start_cluster();
  const std::uint64_t first = c.hour() - 96;
  if (on_disk) c.upload({first, first + 1});
  if (!on_disk) c.move_to_bucket({first, first + 1});
  c.world.run_for(2 * c.hold);
  if (!remembered) REQUIRE(c.stop(0) == 0);
  c.erase(c.list_of(first));
  c.erase(c.object_of(first));
  CHECK(c.found().covered.state == coverage_state::partial);
  if (!remembered) REQUIRE(c.start(0));
  c.idle(c.day_of_waiting, 3);
  CHECK_FALSE(c.keys(c.list_of(first)).empty());
  CHECK(c.listed_objects() == (on_disk ? 2 : 1));
  CHECK(c.found().covered.state == (on_disk ? coverage_state::full : coverage_state::partial));
}

TEST_CASE("B5: a manifest from a newer version is reported and left unchanged", "[node]") {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t window = c.hour() - 40;
  c.upload({window});
  const std::string text = "{\"version\":3}\n";
  // Builds a zstd frame with one raw block.
  std::string frame("\x28\xb5\x2f\xfd\x20", 5);
  frame += {static_cast<char>(text.size()), static_cast<char>(text.size() << 3 | 1), '\0', '\0'};
  const bucket::manifest_name name{bucket::day_of(window), bucket::name_hash(text)};
  const std::string key = "prod/" + bucket::key_of(parse_ulid(c.cluster_id()).value(), name);
  c.s3.objects()[key] = {frame + text, c.client_env().clock.now()};
  c.s3.requests().clear();
  c.send_hour(0, window + 1, 10);
  c.idle(c.day_of_waiting, 2);
  CHECK(c.says(0, "requires a newer version of oklog"));
  CHECK(c.requests("PUT", "days/") + c.requests("DELETE", "days/") == 0);
}

}  // namespace oklog::node_test
