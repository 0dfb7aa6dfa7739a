// Tests the catalogue by day that stores send to the node that coordinates a query.
#include "oklog/store/catalogue_days.h"

#include "oklog/base/window.h"
#include "store/erasing_store.h"

namespace oklog::test {
namespace {

constexpr std::uint64_t first_hour_of_days = first_ms / window_ms;
constexpr std::uint64_t end_of_days = first_hour_of_days + 3 * windows_per_day - 1;

// Holds ten lines in each of the hours 0 and 5 of three days.
struct three_day_store : erasing_store {
  three_day_store() {
    clock.pass(std::chrono::hours(72));
    for (const std::uint64_t hour : {0U, 5U, 24U, 29U, 48U, 53U})
      REQUIRE(consume(in_hour(hour, 1)));
  }
  static plain_records in_hour(std::uint64_t hour, std::uint64_t seq) {
    return lines(first_ms + hour * window_ms + seq, seq, 10);
  }
  // Also checks that the cache gives the same result as the plain catalogue.
  catalogue_days checked_days(std::uint64_t from = first_hour_of_days,
                              std::uint64_t to = end_of_days) {
    catalogue_days days = log().catalogue_by_day(from, to);
    const store_catalogue held = log().catalogue(from, to);
    CHECK(pack_days(days, {}) == pack_days(split_by_day(held, extents_of(log(), held)), {}));
    return days;
  }
};

}  // namespace

TEST_CASE_METHOD(three_day_store, "L12: a store rebuilds only the days whose segments have changed",
                 "[store]") {
  const catalogue_days before = checked_days();
  REQUIRE(before.size() == 3);
  CHECK(checked_days() == before);
  REQUIRE(consume(in_hour(29, 100)));
  const catalogue_days after = checked_days();
  CHECK(after[0] == before[0]);
  CHECK(after[1]->hash != before[1]->hash);
  CHECK(after[2] == before[2]);

  const partition where{first_hour_of_days + 5, 0};
  auto marking = log().begin_mark(where, true);
  REQUIRE(marking);
  marking->run();
  REQUIRE(log().end_mark(std::move(*marking)));
  auto releasing = log().begin_release({log().members(where).front()->name});
  REQUIRE(releasing);
  releasing->run();
  REQUIRE(log().end_release(std::move(*releasing)));
  CHECK(checked_days()[0]->copies.size() == 1);
}

TEST_CASE_METHOD(three_day_store, "L12: a day that is cut by the query's range bypasses the cache",
                 "[store]") {
  for (int pass = 0; pass < 2; ++pass) {
    const catalogue_days cut = checked_days(first_hour_of_days + 1, first_hour_of_days + 50);
    CHECK(join_days("", cut).partitions.size() == 4);
    CHECK(join_days("", checked_days()).partitions.size() == 6);
  }
}

TEST_CASE_METHOD(three_day_store, "L12: a cached day follows erasures and the checks of its files",
                 "[store]") {
  CHECK(checked_days()[0]->copies[0].digests.records.count == 10);
  erasures.erase({in_hour(0, 1).front()});
  CHECK(checked_days()[0]->copies[0].digests.records.count == 10);  // The file is still unchecked.
  REQUIRE(check_all() > 0);
  CHECK(checked_days()[0]->copies[0].digests.records.count == 9);
}

TEST_CASE_METHOD(three_day_store, "L12: a known day is sent as a hash that the receiver must have",
                 "[store]") {
  const catalogue_days days = checked_days();
  const std::string text = pack_days(days, {days[2]->hash, days[0]->hash});
  CHECK(text.size() < pack_days(days, {}).size() / 2);
  const catalogue_days read = parse_days(text, days).value();
  REQUIRE(read.size() == 3);
  CHECK((read[0] == days[0] && read[1] != days[1] && read[2] == days[2]));
  CHECK(read[1]->hash == days[1]->hash);
  CHECK(pack_days(read, {}) == pack_days(days, {}));
  CHECK_FALSE(parse_days(text, {days[0], days[1]}));
  CHECK_FALSE(parse_days(pack_days({days[1], days[0]}, {}), {}));
  CHECK_FALSE(parse_days(pack_days({days[0]}, {}).substr(0, 200), {}));
  CHECK_FALSE(parse_days(",", {}));
  auto two_days = std::make_shared<catalogue_day>(*days[0]);
  two_days->copies.push_back(days[1]->copies[0]);
  CHECK_FALSE(parse_days(pack_days({two_days}, {}), {}));
}

TEST_CASE_METHOD(three_day_store, "day cache: it keeps whole days and evicts the oldest ones first",
                 "[store]") {
  const catalogue_days days = checked_days();
  day_cache cache;
  cache.update("a", first_hour_of_days + 1, end_of_days, days);
  CHECK(cache.find("a", 0, end_of_days) == catalogue_days{days[1], days[2]});
  CHECK(cache.find("a", 0, end_of_days - 1) == catalogue_days{days[1]});
  CHECK(cache.find("b", 0, end_of_days).empty());
  day_cache two_days(cache.bytes());
  cache.update("a", 0, end_of_days, {});
  CHECK(cache.bytes() == 0);

  two_days.update("a", 0, end_of_days, days);
  CHECK(two_days.find("a", 0, end_of_days) == catalogue_days{days[1], days[2]});
  two_days.update("b", 0, end_of_days, {days[2]});
  CHECK(two_days.find("a", 0, end_of_days) == catalogue_days{days[2]});
  CHECK(two_days.find("b", 0, end_of_days) == catalogue_days{days[2]});
}

}  // namespace oklog::test
