#include "features/standing/alert_window.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "oklog/base/prng.h"

using namespace oklog;
using namespace oklog::standing;

namespace {

ulid match_at(std::int64_t ms, std::uint64_t number) {
  return ulid::make(static_cast<std::uint64_t>(ms), 7, number + 1);
}

// Counts the matches in (at - over, at] by brute force.
std::uint64_t in_window(const std::vector<ulid>& all, std::int64_t at, const window_options& t) {
  return static_cast<std::uint64_t>(std::count_if(all.begin(), all.end(), [&](const ulid& id) {
    const auto ms = static_cast<std::int64_t>(id.ms());
    return ms > at - t.over_ms && ms <= at;
  }));
}

bool holds(const time_range_set& spans, std::int64_t at) {
  return std::any_of(spans.all().begin(), spans.all().end(),
                     [at](const time_range_ms& s) { return s.begin <= at && at < s.end; });
}

}  // namespace

TEST_CASE(
    "alert window: threshold checks agree with a brute-force count, regardless of the order in "
    "which lines arrive",
    "[standing]") {
  prng random(1);
  for (int round = 0; round < 300; ++round) {
    const window_options t{1 + static_cast<std::int64_t>(random.below(40)), 1 + random.below(6)};
    const std::int64_t begin = 1000;
    const std::int64_t length = 1 + static_cast<std::int64_t>(random.below(200));
    std::vector<ulid> all;
    for (std::uint64_t i = 0; i < random.below(400); ++i) {
      const auto ms =
          begin + static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(length)));
      all.push_back(match_at(ms, i));
    }
    alert_window w;
    time_range_set crowded;
    for (const ulid& id : all) {
      w.add(id, t, &crowded);
      if (random.below(4) == 0) w.add(all[random.below(all.size())], t, &crowded);
    }
    for (const ulid& id : all) w.add(id, t, &crowded);
    time_range_set sparse;
    w.find_sparse(begin, begin + 300, t, sparse);
    for (std::int64_t at = begin; at < begin + 300; ++at) {
      INFO("round " << round << " at " << at);
      const std::uint64_t count = in_window(all, at, t);
      REQUIRE(holds(crowded, at) == (count >= t.decisive));
      REQUIRE(holds(sparse, at) == (count < t.decisive));
      REQUIRE(std::min(w.count(at, t), t.decisive) == std::min(count, t.decisive));
    }
  }
}

TEST_CASE(
    "alert window: memory use depends on the alert's threshold, not on the number of matching "
    "lines",
    "[standing]") {
  const window_options t{1000, 4};
  alert_window w;
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    w.add(match_at(10'000 + static_cast<std::int64_t>(i / 100), i), t, nullptr);
  }
  CHECK(w.size() < 100);
  CHECK(w.count(10'999, t) == 100'000);
  CHECK(std::abs(static_cast<double>(w.count(11'499, t)) - 50'000) < 1000);
  CHECK(w.newest() == 10'999);
  w.forget_before(11'000);
  CHECK(w.empty());
}

TEST_CASE("alert spans: adjacent time ranges are merged, in any order", "[standing]") {
  time_range_set a;
  a.add({10, 20});
  a.add({30, 40});
  a.add({5, 5});
  CHECK(a.all() == std::vector<time_range_ms>{{10, 20}, {30, 40}});
  a.add({20, 30});
  CHECK(a.all() == std::vector<time_range_ms>{{10, 40}});
  a.add({1, 2});
  a.forget_before(3);
  CHECK(a.last() == time_range_ms{10, 40});
}
