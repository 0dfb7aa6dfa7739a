// Tests the parts of a distributed query that do no I/O.
#include "node/query/request_planner.h"

#include <catch2/catch.hpp>

#include "node/query/result_source.h"
#include "oklog/base/window.h"
#include "oklog/query/fields.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t planned_hour = 480'000;

ulid start_of_planned(std::uint64_t hour) {
  return ulid::lowest((planned_hour + hour) * window_ms);
}
ulid end_of_planned(std::uint64_t hour) {
  return ulid::highest((planned_hour + hour + 1) * window_ms - 1);
}

// Each inner list names the hours that one store holds. All replicas of an hour are equal.
query_plan plan_of_hours(const std::vector<std::vector<std::uint64_t>>& stores) {
  std::vector<listed_store> listed;
  for (const std::vector<std::uint64_t>& hours : stores) {
    store_catalogue held;
    for (const std::uint64_t hour : hours) {
      catalogue_partition& p = held.partitions.emplace_back();
      p.where = {planned_hour + hour, 0};
      p.digest = {1, {hour, hour}};
      p.bytes = 1000;
    }
    listed.push_back({"store" + std::to_string(listed.size()), split_by_day(held)});
  }
  return query_plan(listed);
}

query planned_query(output_order order) {
  query q;
  q.from = ulid_min;
  q.to = ulid_max;
  q.order = order;
  return q;
}

api::part_ask ask_with(const parameters& params) {
  api::part_ask ask;
  ask.q = parse_query(params, from_unix_ms(planned_hour * window_ms)).value();
  return ask;
}

using copy_numbers = std::vector<std::size_t>;

}  // namespace

TEST_CASE("request planner: a request starts at its first partition in the query's order",
          "[node]") {
  query_plan plan = plan_of_hours({{0, 2}, {1, 3}});
  const auto up = request_planner(plan, planned_query(output_order::ascending)).first_requests();
  REQUIRE(up.size() == 2);
  CHECK(up[1].copies == copy_numbers{1, 3});
  CHECK(up[1].start == start_of_planned(1));
  const auto down = request_planner(plan, planned_query(output_order::descending)).first_requests();
  REQUIRE(down.size() == 2);
  CHECK(down[0].start == end_of_planned(2));
}

TEST_CASE("L13: all partitions are deferred except for the first one in the query's range",
          "[node]") {
  query_plan plan = plan_of_hours({{0, 2, 4}, {1, 3, 5}});
  const auto read_at_once = [&](const query& q) {
    copy_numbers urgent;
    for (const store_request& r : request_planner(plan, q).first_requests(true)) {
      if (!r.deferred) urgent.insert(urgent.end(), r.copies.begin(), r.copies.end());
    }
    return urgent;
  };
  CHECK(read_at_once(planned_query(output_order::ascending)) == copy_numbers{0});
  query q = planned_query(output_order::descending);
  CHECK(read_at_once(q) == copy_numbers{5});
  q.to = start_of_planned(4);
  CHECK(read_at_once(q) == copy_numbers{4});
  plan = plan_of_hours({{0, 1, 2}});  // A single store has to read something anyway.
  CHECK(read_at_once(q) == copy_numbers{0, 1, 2});
}

TEST_CASE("K20: a replacement reads only what the failed store had not sent yet", "[node]") {
  const bool descending = GENERATE(false, true);
  query_plan plan = plan_of_hours({{0, 1, 2, 3, 4}, {0, 2, 4}});
  request_planner planner(
      plan, planned_query(descending ? output_order::descending : output_order::ascending));
  const ulid at = ulid::lowest(start_of_planned(2).ms() + 5);
  const request_planner::takeover instead =
      planner.replace(0, trouble::failed, {0, 1, 2, 3, 4}, at);
  CHECK(instead.left == copy_numbers{descending ? 1U : 3U});
  REQUIRE(instead.requests.size() == 1);
  const store_request& r = instead.requests.front();
  CHECK(r.store == 1);
  CHECK(r.copies == (descending ? copy_numbers{0, 2} : copy_numbers{2, 4}));
  CHECK(r.start == at);
  CHECK(r.range == (descending ? id_stretch{ulid_min, at} : id_stretch{at, ulid_max}));
}

TEST_CASE("L10: a replacement sends hashes even if the failed store was asked for sums", "[node]") {
  query_plan plan = plan_of_hours({{0}, {0}});
  plan.plan_sums({ulid_min, ulid_max}, {});
  request_planner planner(plan, planned_query(output_order::ascending));
  const store_request first = planner.first_requests().at(0);
  CHECK(first.sums);
  CHECK_FALSE(
      planner.replace(first.store, trouble::failed, first.copies, ulid_min).requests.at(0).sums);
}

TEST_CASE("stall detector: it reports a stall after five checks without progress", "[node]") {
  stall_detector detector;
  for (int i = 0; i < 5; ++i) {
    detector.check(7);
    CHECK_FALSE(detector.stalled());
  }
  detector.check(7);
  CHECK(detector.stalled());
  detector.check(8);
  CHECK_FALSE(detector.stalled());
}

TEST_CASE("buffer share: open sources share the memory, within fixed limits", "[node]") {
  CHECK(buffer_share(1 << 20, 4) == 256 << 10);
  CHECK(buffer_share(1 << 20, 1000) == 64 << 10);
  CHECK(buffer_share(1 << 30, 0) == 1 << 20);
}

TEST_CASE("K32: records from a node that ignores a condition are filtered, which needs their text",
          "[node]") {
  api::part_ask ask = ask_with({{"where", "host=web1"}});
  ask.hashes = true;
  answer_summary said = first_word(ask.q, {});
  const api::peer_compatibility current = api::negotiate(ask, said, false, "").value();
  CHECK_FALSE((current.outdated || current.must_filter || current.retry));

  said.where = 0;
  const api::peer_compatibility older = api::negotiate(ask, said, false, "").value();
  CHECK((older.outdated && older.must_filter));
  CHECK_FALSE(older.retry.value().hashes);
  ask.hashes = false;
  CHECK_FALSE(api::negotiate(ask, said, false, "").value().retry);
}

TEST_CASE("K32: a node that parses fields by other rules is sent a broader query", "[node]") {
  const api::part_ask ask = ask_with({{"search", "status>=500 OR fatal"}, {"limit", "5"}});
  answer_summary said = first_word(ask.q, {});
  said.field_rules = field_rules - 1;
  const api::peer_compatibility terms = api::negotiate(ask, said, false, "").value();
  CHECK((terms.must_filter && !terms.outdated));
  CHECK(terms.retry.value().q.limit == no_limit);
}

TEST_CASE("E5: a node that knows other erasures is asked again without the limit", "[node]") {
  const api::part_ask ask = ask_with({{"limit", "5"}});
  const api::peer_compatibility terms =
      api::negotiate(ask, first_word(ask.q, {}), false, "ab").value();
  CHECK((terms.must_filter && !terms.outdated));
  CHECK(terms.retry.value().q.limit == no_limit);
}

}  // namespace oklog::node
