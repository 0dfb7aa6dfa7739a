// Tests the IDs of requests whose timestamps are replaced, or do not tell the requests apart.
#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "intake/taken.h"
#include "oklog/intake/lines.h"

namespace oklog::intake {
namespace {

constexpr std::uint64_t this_minute_ms = test_now_ms - 40'000;
constexpr std::uint64_t nine_days_ago_ns = (test_now_ms - 9ULL * 86'400'000) * ns_per_ms;
constexpr std::uint64_t an_hour_ahead_ns = (test_now_ms + 3'600'000) * ns_per_ms;

// A request of equal lines.
struct equal_lines {
  std::vector<std::uint64_t> times_ns;
  std::string chunk = {};
  std::string entry_id = {};

  delivery decode(std::uint64_t later_ms) const {
    delivery_options t = test_terms();
    t.now_ms += later_ms;
    t.salt += later_ms;  // The request may reach another process.
    delivery d(std::move(t), "body");
    d.set_key(chunk);
    for (const std::uint64_t ns : times_ns) d.add("same", ns, entry_id);
    return d;
  }
  std::vector<ulid> ids(std::uint64_t later_ms = 0) const {
    delivery d = decode(later_ms);
    std::vector<ulid> all;
    for (const taken_record& r : take_all(d)) all.push_back(r.id);
    return all;
  }
};

}  // namespace

TEST_CASE("delivery: equal lines in different chunks get different IDs") {
  const std::uint64_t second =
      GENERATE((test_now_ms - 1000) * ns_per_ms, nine_days_ago_ns, std::uint64_t{0});
  const std::size_t lines = GENERATE(1U, 3U);
  std::set<ulid> ids;
  for (int i = 0; i < 20'000; ++i) {
    const equal_lines request{std::vector(lines, second), "chunk " + std::to_string(i)};
    for (const ulid& id : request.ids()) ids.insert(id);
  }
  CHECK(ids.size() == 20'000 * lines);
}

TEST_CASE("delivery: a retry in the same minute gets the same replaced timestamps") {
  const std::uint64_t ns = GENERATE(as<std::uint64_t>(), nine_days_ago_ns, an_hour_ahead_ns, 0);
  const equal_lines request =
      GENERATE_COPY(equal_lines{{ns, ns}, "chunk"}, equal_lines{{ns}, "", "document"},
                    equal_lines{{ns, nine_days_ago_ns + 7}});
  const std::vector<ulid> first = request.ids();
  CHECK(std::set(first.begin(), first.end()).size() == request.times_ns.size());
  for (const ulid& id : first) CHECK(id.ms() == this_minute_ms);
  CHECK(request.ids(19'999) == first);

  delivery late = request.decode(100'000);
  REQUIRE(late.arrival_key());
  CHECK(late.arrival_key() == request.decode(0).arrival_key());
  late.set_first_arrival(test_now_ms);
  CHECK(take_all(late).at(0).id == first[0]);
}

TEST_CASE("delivery: identical requests that may be real repeats get their exact arrival time") {
  const equal_lines request =
      GENERATE(equal_lines{{0, 0}}, equal_lines{{nine_days_ago_ns + 7}},
               equal_lines{{nine_days_ago_ns, nine_days_ago_ns + ns_per_second}},
               equal_lines{{nine_days_ago_ns + 7, nine_days_ago_ns + 7}});
  CHECK(!request.decode(0).arrival_key());
  CHECK(request.ids(1).at(0).ms() == test_now_ms + 1);
}

TEST_CASE("delivery: a sender that asks for the arrival time gets it exactly") {
  delivery d = equal_lines{{0}, "chunk"}.decode(0);
  d.use_exact_arrival_time();
  CHECK(take_all(d).at(0).id.ms() == test_now_ms);
}

TEST_CASE("delivery: requests with replaced timestamps stay in the order of the sender's clock") {
  const std::uint64_t step_ms = GENERATE(2U, 998U, 3'600'002U);
  std::vector<ulid> ids;
  for (std::uint64_t i = 0; i < 100; ++i) {
    const std::uint64_t ns = nine_days_ago_ns + (1 + i * step_ms) * ns_per_ms;
    const equal_lines request{{ns, ns + ns_per_ms, 0, ns}, "chunk " + std::to_string(i)};
    for (const ulid& id : request.ids(i)) ids.push_back(id);
  }
  CHECK(std::ranges::is_sorted(ids));
}

TEST_CASE("delivery: documents with replaced timestamps stay in order, however they are grouped") {
  std::vector<ulid> alone;
  delivery together(test_terms());
  for (std::uint64_t i = 0; i < 200; ++i) {
    const std::uint64_t ns = an_hour_ahead_ns + (1 + i * 250) * ns_per_ms;
    alone.push_back(equal_lines{{ns}, "", std::to_string(i)}.ids().at(0));
    together.add("same", ns, std::to_string(i));
  }
  CHECK(std::ranges::is_sorted(alone));
  CHECK(std::ranges::equal(take_all(together), alone, {}, &taken_record::id));
}

TEST_CASE("delivery: a sender whose clock is wrong reuses the same streams every minute") {
  std::set<std::uint64_t> streams;
  for (std::uint64_t ms = 0; ms < 600'000; ms += 300) {
    const equal_lines request{{an_hour_ahead_ns + ms * ns_per_ms}, std::to_string(ms)};
    streams.insert(request.ids(ms).at(0).stream());
  }
  CHECK(streams.size() == 60);
}

TEST_CASE("delivery: replaced lines follow the request's recent lines, even in the next minute") {
  const std::uint64_t recent_ms = test_now_ms - 123;
  const equal_lines request{{0, recent_ms * ns_per_ms, nine_days_ago_ns}};
  const std::vector<ulid> ids = request.ids();
  CHECK(ids.at(0).ms() == recent_ms + 1);
  CHECK(ids.at(1).ms() == recent_ms);
  CHECK(ids.at(2).ms() == recent_ms + 1);
  CHECK(request.ids(79'999) == ids);

  const equal_lines backlog{{0, (recent_ms - 600'000) * ns_per_ms}};
  CHECK(backlog.ids().at(0).ms() == this_minute_ms);
}

TEST_CASE("lines: a retry gets the same IDs however far its timestamps are in the future") {
  const std::uint64_t ahead_ms = GENERATE(as<std::uint64_t>(), 5'000, 3'600'000, 400'000'000);
  const auto line = [&](std::uint64_t n) {
    return "{\"ts\":" + std::to_string(test_now_ms + ahead_ms + n) + "}\n";
  };
  const std::string body = line(1) + line(2);
  const auto sent = [&](std::uint64_t later_ms) {
    delivery_options t = test_terms();
    t.now_ms += later_ms;
    delivery d(std::move(t), body);
    REQUIRE(decode_lines(body, line_dates::json, d));
    return take_all(d).at(1).id;
  };
  CHECK(sent(0) == sent(10'000));
  CHECK(sent(0).ms() == (ahead_ms == 5'000 ? test_now_ms + 5'002 : this_minute_ms));
}

}  // namespace oklog::intake
