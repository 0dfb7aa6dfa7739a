#include "intake/timed_sequences.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "intake/taken.h"

namespace oklog::intake {
namespace {

constexpr std::uint64_t burst_ns = (test_now_ms - 1000) * ns_per_ms;

// Sends lines in batches and returns their IDs. `times` is in nanoseconds after a whole second.
std::vector<ulid> ids_in_batches(const std::vector<std::uint64_t>& times, std::size_t batch_size,
                                 std::string_view text = "x") {
  std::atomic<std::uint64_t> numbered;
  delivery_options exact = test_terms();
  exact.exact = true;
  exact.numbered = &numbered;
  exact.line_bytes_max = 4;
  std::vector<ulid> ids;
  for (std::size_t begin = 0; begin < times.size(); begin += batch_size) {
    const std::string body = std::to_string(begin);
    delivery d(exact, body);
    d.keep_fine_times();
    for (std::size_t i = begin; i < std::min(begin + batch_size, times.size()); ++i) {
      d.add(text, burst_ns + times[i]);
    }
    for (const taken_record& r : take_all(d)) ids.push_back(r.id);
  }
  return ids;
}

std::uint64_t shown_ns(const ulid& id) {
  return id.ms() * ns_per_ms + id.seq() % (1U << place_bits) % ns_per_ms - burst_ns;
}

}  // namespace

TEST_CASE(
    "delivery: lines sent in a burst of requests stay in order, regardless of timestamp "
    "precision") {
  struct sender_clock_row {
    const char* name;
    std::uint64_t between_bursts;
    std::uint64_t between_lines;
    std::size_t batch_size;
  };
  for (const sender_clock_row& row : {sender_clock_row{"nanoseconds", 3'333'337, 1, 130},
                                      {"microseconds", 3'333'000, 10'000, 130},
                                      {"several batches in a millisecond", 3'333'000, 10'000, 4},
                                      {"single lines", 3'333'001, 10'000, 1},
                                      {"one fine time for a burst", 3'333'337, 0, 130},
                                      {"milliseconds", 3'000'000, 0, 130},
                                      {"milliseconds, single lines", 3'000'000, 0, 1},
                                      {"seconds", ns_per_second, 0, 7}}) {
    INFO(row.name);
    std::vector<std::uint64_t> times;
    for (std::uint64_t i = 20; i < 1020; ++i) {
      times.push_back(i / 20 * row.between_bursts + i % 20 * row.between_lines);
    }
    const std::vector<ulid> ids = ids_in_batches(times, row.batch_size);
    CHECK(std::ranges::adjacent_find(ids, std::greater_equal()) == ids.end());
    CHECK(std::ranges::adjacent_find(ids, std::greater_equal(), shown_ns) == ids.end());
    if (row.between_lines > 0) CHECK(std::ranges::equal(ids, times, {}, shown_ns));
  }
}

TEST_CASE("delivery: the parts of a long line stay consecutive and within the same millisecond") {
  const std::vector<ulid> ids = ids_in_batches({999'998, 999'999, 999'999}, 3, "0123456789");
  REQUIRE(ids.size() == 9);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    CHECK(ids[i].seq() == ids[0].seq() + i);
    CHECK(shown_ns(ids[i]) == 999'991 + i);
  }
}

TEST_CASE(
    "delivery: identical lines with the same timestamp are not deduplicated if they come from "
    "different requests") {
  for (const std::uint64_t time : {0U, 5'000'000U, 5'000'123U}) {
    const std::vector<ulid> ids = ids_in_batches(std::vector(600, time), 10);
    CHECK(std::set(ids.begin(), ids.end()).size() == 600);
  }
}

TEST_CASE(
    "delivery: after a stream's first millisecond, the sequence numbers in its record IDs always "
    "increase") {
  const auto ids = ids_in_batches({1, 1'900'000, 2'500'000, 3'100'000, 4'100'000}, 5);
  CHECK(std::ranges::adjacent_find(ids.begin() + 1, ids.end(), std::greater_equal(), &ulid::seq) ==
        ids.end());
}

}  // namespace oklog::intake
