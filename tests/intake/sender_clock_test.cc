#include "oklog/intake/sender_clock.h"

#include <algorithm>
#include <catch2/catch.hpp>

namespace oklog::intake {
namespace {

constexpr std::int64_t clock_now = 1'797'835'600;
constexpr std::int64_t hour = 3600;

}  // namespace

TEST_CASE(
    "sender clock: a timestamp that differs from the current time by a valid UTC offset is treated "
    "as local time") {
  for (const std::int64_t zone :
       {std::int64_t{0}, hour, -5 * hour, 14 * hour, -12 * hour, 5 * hour + hour / 2,
        5 * hour + hour * 3 / 4, -9 * hour - hour / 2}) {
    for (const std::int64_t late : {0, 3, 50, -20}) {
      sender_clock c;
      CHECK(c.to_utc(clock_now + zone - late, clock_now).utc == clock_now - late);
    }
  }
}

TEST_CASE(
    "sender clock: a delayed message uses the time zone inferred from the sender's earlier "
    "messages") {
  sender_clock c;
  REQUIRE(c.to_utc(clock_now + hour, clock_now).utc == clock_now);
  for (const std::int64_t late : {400, 1800, 3600, 7200}) {
    CHECK(c.to_utc(clock_now + hour - late, clock_now).utc == clock_now - late);
  }
}

TEST_CASE(
    "sender clock: the start of daylight saving time is detected immediately, and its end after "
    "five minutes") {
  sender_clock c;
  REQUIRE(c.to_utc(clock_now + hour, clock_now).utc == clock_now);
  CHECK(c.to_utc(clock_now + 2 * hour, clock_now).utc == clock_now);
  std::int64_t at = clock_now;
  while (c.to_utc(at + hour, at).utc != at) ++at;
  CHECK(at == clock_now + 300);
}

TEST_CASE("sender clock: a future timestamp is rejected unless a time zone offset explains it") {
  sender_clock c;
  CHECK_FALSE(c.to_utc(clock_now + 20 * hour, clock_now).utc);
  CHECK_FALSE(c.to_utc(clock_now + 1000, clock_now).utc);
  CHECK(c.to_utc(clock_now - 1000, clock_now).utc == clock_now - 1000);
}

TEST_CASE("sender clock: the zone is inferred although the clock is up to ten minutes off") {
  for (const std::int64_t zone : {-8 * hour, -5 * hour, std::int64_t{0}, 2 * hour}) {
    for (const std::int64_t error : {-600, -450, -120, -70, 70, 120, 450, 600}) {
      CAPTURE(zone, error);
      sender_clock c;
      const auto found = c.to_utc(clock_now + zone + error, clock_now);
      CHECK_FALSE(found.doubtful);
      CHECK(found.utc.value_or(clock_now) == clock_now + std::min<std::int64_t>(error, 0));
    }
  }
}

TEST_CASE("sender clock: a slow clock follows daylight saving time in both directions") {
  sender_clock c;
  REQUIRE(c.to_utc(clock_now - 5 * hour - 200, clock_now).utc == clock_now - 200);
  CHECK(c.to_utc(clock_now - 4 * hour - 200, clock_now).utc == clock_now - 200);
  std::int64_t at = clock_now;
  while (at < clock_now + hour && c.to_utc(at - 5 * hour - 200, at).utc != at - 200) ++at;
  CHECK(at == clock_now + 300);
}

TEST_CASE("sender clock: a backlog that drains slowly does not change a known zone") {
  sender_clock c;
  REQUIRE(c.to_utc(clock_now, clock_now).utc == clock_now);
  for (std::int64_t passed = 0; passed < 4200; passed += 10) {
    const std::int64_t written = clock_now - 4200 + 2 * passed;
    CHECK(c.to_utc(written, clock_now + passed).utc == written);
  }
}

TEST_CASE("sender clock: a zone that one delayed message suggested is given up") {
  sender_clock c;
  (void)c.to_utc(clock_now - 3400, clock_now);
  CHECK(c.to_utc(clock_now - 1500, clock_now).utc == clock_now - 1500);
}

TEST_CASE("sender clock: a time that no zone explains is doubtful, and may use the node's zone") {
  const std::int64_t written = clock_now - 5 * hour - 1500;
  const auto beside_node = sender_clock().to_utc(written, clock_now, -5 * hour);
  CHECK(beside_node.doubtful);
  CHECK(beside_node.utc == clock_now - 1500);
  const auto elsewhere = sender_clock().to_utc(written, clock_now, hour);
  CHECK(elsewhere.doubtful);
  CHECK(elsewhere.utc == written);
}

}  // namespace oklog::intake
