#include "node/query/given_records.h"

#include <catch2/catch.hpp>

using namespace oklog;

TEST_CASE("K46: a stream's memory is exact up to its limit, and then knows what it has forgotten",
          "[node]") {
  const std::uint64_t limit = GENERATE(1, 5, 1000);
  node::given_records given(limit);
  const auto id = [](std::uint64_t ms) { return ulid::make(ms, 1, 1); };
  for (std::uint64_t ms = 1; ms <= limit; ++ms) REQUIRE(given.add(id(ms), "x"));
  CHECK_FALSE(given.forgotten_to());
  const std::uint64_t last = 100 * limit;
  for (std::uint64_t ms = limit + 1; ms <= last; ++ms) REQUIRE(given.add(id(ms), "x"));
  REQUIRE(given.forgotten_to());
  const std::uint64_t forgotten = given.forgotten_to()->ms();
  CHECK(last - forgotten >= limit);
  CHECK(last - forgotten <= limit + limit / 10 + 32);
  CHECK(given.may_have_forgotten(id(forgotten)));
  for (std::uint64_t ms = forgotten + 1; ms <= last; ++ms) {
    REQUIRE_FALSE(given.may_have_forgotten(id(ms)));
    REQUIRE_FALSE(given.add(id(ms), "x"));
  }
}

TEST_CASE("given records: K1: two records of one id are two", "[node]") {
  node::given_records given(64);
  const ulid id = ulid::make(1, 1, 1);
  CHECK(given.add(id, "x"));
  CHECK(given.add(id, "y"));
  CHECK_FALSE(given.add(id, "x"));
}

TEST_CASE("K46: short, similar lines with consecutive IDs are not mistaken for duplicates",
          "[node]") {
  const std::uint64_t first = GENERATE(0, 10'000, 10'000'000, 1'000'000'000'000);
  node::given_records given(1'000'000);
  std::uint64_t mistaken = 0;
  for (std::uint64_t i = 0; i < 2000; ++i) {
    if (!given.add(ulid::make(1, 1, i + 1), std::to_string(first + i))) ++mistaken;
  }
  CHECK(mistaken == 0);
}
