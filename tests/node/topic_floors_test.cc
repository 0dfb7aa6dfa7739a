// Tests repair, replica checks and coverage on stores whose topics have different retention
// periods, or whose partitions move to a bucket.
#include <nlohmann/json.hpp>

#include "node/coverage/query_floors.h"
#include "node/some_nodes.h"
#include "store/fake_bucket_copies.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

constexpr duration a_day = 24h;
constexpr const char* repaired_segments = "oklog_store_repaired_segments_total";

class keeping_stores : public some_nodes {
 public:
  explicit keeping_stores(std::size_t n)
      : some_nodes(std::vector<cluster::role>(n, cluster::role::store)),
        present(static_cast<std::uint64_t>(unix_ms(client.env().clock.now())) / window_ms) {
    want_copies(*this, 2);
    world.run_for(10s);
  }
  ~keeping_stores() {
    for (std::size_t i = 0; i < size(); ++i) log(i).set_bucket(nullptr);
  }

  store_log& log(std::size_t i) { return (*this)[i].storer->log(); }
  void rule(const keep_rules::by_topic& topics) {
    for (std::size_t i = 0; i < size(); ++i) log(i).set_keep_rules({{7 * a_day, {}}, topics});
  }
  void use_bucket(std::size_t i) { log(i).set_bucket(&bucket, 365 * a_day); }
  // Starts retention and repair on store `i`.
  void look_after(std::size_t i) {
    consume_at(i);
    repair_at(i);
  }
  void look_after_all() {
    for (std::size_t i = 0; i < size(); ++i) look_after(i);
  }
  // Puts ten lines of each topic into each of the given stores.
  void put(const std::vector<std::size_t>& stores, std::uint64_t hours_ago,
           const std::vector<std::string>& topics) {
    test::plain_records all;
    for (const std::string& topic : topics) {
      const auto some = test::lines((present - hours_ago) * window_ms, 0, 10, topic, ++streams_);
      all.insert(all.end(), some.begin(), some.end());
    }
    for (const std::size_t i : stores) put_into_store(i, all);
  }
  bool holds(std::size_t i, std::uint64_t hours_ago) {
    return !log(i).catalogue(present - hours_ago, present - hours_ago).partitions.empty();
  }
  // Returns how many hours back from the start of the test the query's result is complete.
  std::uint64_t complete_for(std::size_t i, const std::string& parameters) {
    const auto said = nlohmann::json::parse(query(i, parameters).trailer("X-Oklog-Summary"));
    const wall_time since = parse_rfc3339(said.at("since").get<std::string>()).value();
    return present - static_cast<std::uint64_t>(unix_ms(since)) / window_ms;
  }

  const std::uint64_t present;
  test::fake_bucket_copies bucket;

 private:
  std::uint64_t streams_ = 0;
};

}  // namespace

TEST_CASE(
    "K12, B7: the retention cutoffs for a query are calculated from the queried topics on all "
    "stores",
    "[node]") {
  cluster::store_entry older;
  older.id = {1, 1};
  older.floor = 5;
  cluster::store_entry newer;
  newer.id = {2, 2};
  newer.removed = {topic_floors(30, {{"audit", 2}, {"debug", 90}}),
                   topic_floors(10, {{"audit", 2}, {"debug", 90}})};
  cluster::roster both;
  REQUIRE((both.put(older) && both.put(newer)));
  const auto floors_of = [&both](std::vector<std::string> topics) {
    query q;
    q.topics = std::move(topics);
    return std::vector{node::off_disk_below(both, &q), node::discarded_below(both, &q),
                       node::moved_below(both, &q), lowest_floor(both.floors().discarded, q)};
  };
  using windows = std::vector<std::uint64_t>;
  CHECK(floors_of({"audit"}) == windows{5, 5, 0, 5});
  CHECK(floors_of({"debug"}) == windows{90, 90, 0, 90});
  CHECK(floors_of({"web"}) == windows{30, 10, 30, 10});
  CHECK(floors_of({}) == windows{90, 90, 30, 5});

  // An older store passes the entry on without the fields that it does not know.
  cluster::store_entry stripped = newer;
  stripped.removed.reset();
  cluster::roster heard;
  REQUIRE(heard.put(stripped));
  CHECK(heard.put(newer));
  CHECK_FALSE(heard.put(stripped));
  CHECK(heard.floors() == newer.floors());
}

TEST_CASE(
    "K12, R10: the earliest time that a result covers depends only on the retention of the queried "
    "topics",
    "[node]") {
  keeping_stores c(GENERATE(1U, 2U));
  const std::size_t last = c.size() - 1;
  c.put({0, last}, 300, {"web", "audit"});
  c.put({0, last}, 200, {"web"});
  c.put({0, last}, 30, {"debug"});
  c.rule({{"audit", {90 * a_day, {}}}, {"debug", {a_day, {}}}});
  c.look_after_all();
  c.world.run_for(2min);
  CHECK(c.complete_for(last, "topic=audit") == 90UL * 24);
  CHECK(lines_in(c.same("topic=audit")) == 10);
  CHECK(c.complete_for(last, "topic=web") == 7UL * 24);
  CHECK(c.complete_for(last, "topic=web&topic=audit") == 7UL * 24);
  CHECK(c.complete_for(last, "where=topic!=debug") == 7UL * 24);
  CHECK(c.complete_for(last, "topic=debug") <= 29);
  CHECK(c.complete_for(last, "") <= 29);

  c.rule({{"debug", {30 * a_day, {}}}});
  c.world.run_for(2min);
  CHECK(c.complete_for(last, "topic=debug") == 29);
  CHECK(c.complete_for(last, "topic=audit") < 300);
  CHECK(c.same("topic=audit").empty());
  c.rule({});
  c.world.run_for(2min);
  CHECK(c.complete_for(last, "topic=debug") == 29);
  CHECK(c.complete_for(last, "topic=web") == 7UL * 24);
}

TEST_CASE(
    "K12: an old partition that is kept because one of its topics has longer retention is repaired "
    "exactly once",
    "[node]") {
  keeping_stores c(2);
  c.put({0, 1}, 200, {"web"});
  c.put({0}, 300, {"web", "audit"});
  c.put({0}, 301, {"web"});
  c.put({1}, 302, {"web"});  // Expires, but is copied back with the audit lines.
  c.put({0}, 302, {"web", "audit"});
  c.rule({{"audit", {90 * a_day, {}}}});
  c.look_after_all();
  c.world.run_for(5min);
  CHECK(digests_of(c, 0) == digests_of(c, 1));
  CHECK(digests_of(c, 1).size() == 2);
  const double copied = c.number(0, repaired_segments) + c.number(1, repaired_segments);
  c.world.run_for(5min);
  CHECK(c.number(0, repaired_segments) + c.number(1, repaired_segments) == copied);
  die(c, 0);
  CHECK(lines_in(c.query(1, "topic=audit").body) == 20);
}

TEST_CASE("K12: data that a store deleted because of its size limit is not copied back", "[node]") {
  keeping_stores c(2);
  c.rule({{"debug", {a_day, {}}}});
  c.put({0, 1}, 20, {"debug", "web"});
  c.put({0}, 19, {"debug", "web"});
  c.log(1).remember_removed(c.present - 18, {{"debug"}, false});
  c.log(1).hold_retention(true);  // Only the cutoffs apply, as with a size limit.
  c.look_after_all();
  c.world.run_for(5min);
  CHECK(digests_of(c, 0).size() == 4);
  CHECK(digests_of(c, 1).size() == 3);
  CHECK(c.number(0, "oklog_store_under_replicated_partitions") == 0);
}

TEST_CASE(
    "K1: a line is returned only once, even if two stores keep it with different retention periods",
    "[node]") {
  keeping_stores c(2);
  c.log(1).set_keep_rules({{7 * a_day, {}}, {{"debug", {a_day, {}}}}});
  c.put({0, 1}, 5, {"debug", "web"});
  CHECK(lines_in(c.same("topic=debug")) == 10);
  c.rule({{"debug", {a_day, {}}}});
  c.look_after_all();
  c.world.run_for(10min);
  CHECK(digests_of(c, 0) == digests_of(c, 1));
  CHECK(lines_in(c.same("")) == 20);
  CHECK(c.same("count=1") == "20\n");
}

TEST_CASE("B4: other stores learn the new retention cutoff before a partition is deleted from disk",
          "[node]") {
  keeping_stores c(2);
  c.use_bucket(0);
  c.put({0}, 200, {"web"});
  c.bucket.upload(c.log(0), c.present - 200);
  c.stop_rosters();
  c.world.net().block("node0", "node1");
  c.consume_at(0);
  c.world.run_for(3min);
  CHECK(c.holds(0, 200));
  CHECK(c.logged(0, "cannot notify another store"));
  SECTION("the other store becomes reachable again") {
    c.world.net().heal();
    REQUIRE(c.world.run_until([&] { return !c.holds(0, 200); }, 3min));
    const removal_floors known = c[1].storer->roster().roster().floors();
    CHECK(known.off_disk.of("web") == c.present - 199);
    CHECK(known.discarded.of("web") < c.present - 200);
  }
  SECTION("the store stops waiting for the other store after a timeout") {
    CHECK(c.world.run_until([&] { return !c.holds(0, 200); }, 12min));
  }
}

TEST_CASE(
    "B4: replica repair ignores data older than the retention cutoff only if that data is in the "
    "bucket",
    "[node]") {
  keeping_stores c(2);
  for (const std::size_t i : {0U, 1U}) c.use_bucket(i);
  c.put({0, 1}, 200, {"web"});
  c.bucket.upload(c.log(0), c.present - 200);
  c.consume_at(1);
  REQUIRE(c.world.run_until([&] { return !c.holds(1, 200); }, 3min));
  c.put({0}, 250, {"late"});
  c.repair_at(0);
  c.world.run_for(3min);
  CHECK(c.number(0, "oklog_store_under_replicated_partitions") == 1);
  CHECK(c[0].storer->roster().self().proved == 1);

  c.repair_at(1);
  c.world.run_for(5min);
  CHECK(c.holds(1, 250));
  CHECK_FALSE(c.holds(1, 200));
  CHECK(c.number(1, repaired_segments) == 1);
  CHECK(c[0].storer->roster().self().proved == 2);
}

TEST_CASE("B4: a store without a bucket does not copy data that another store has yet to upload",
          "[node]") {
  keeping_stores c(2);
  c.use_bucket(0);
  c.put({0, 1}, 200, {"web"});
  c.look_after_all();
  c.world.run_for(10min);
  CHECK(c.holds(0, 200));
  CHECK_FALSE(c.holds(1, 200));
  CHECK(c.number(1, repaired_segments) == 0);
}

TEST_CASE("B4, K13: a draining store keeps data that is neither in the bucket nor on other stores",
          "[node]") {
  keeping_stores c(3);
  c.use_bucket(0);
  c.put({0}, 200, {"web"});
  REQUIRE(c.world.run(c[0].storer->roster().set_draining(true)));
  c.look_after_all();
  c.release_at(0);
  c.world.run_for(10min);
  CHECK(c.holds(0, 200));
}

TEST_CASE("K13: a surplus replica is deleted if the home stores keep theirs despite their cutoffs",
          "[node]") {
  keeping_stores c(3);
  c.put({0, 1, 2}, 200, {"audit"});
  // A store that has lost its roster derives one cutoff for all topics from its trash.
  for (std::size_t i = 0; i < c.size(); ++i) c.log(i).remember_removed(c.present - 199);
  c.rule({{"audit", {30 * a_day, {}}}});
  c.look_after_all();
  for (std::size_t i = 0; i < c.size(); ++i) c.release_at(i);
  c.world.run_for(10min);
  std::size_t replicas = 0;
  for (std::size_t i = 0; i < c.size(); ++i) replicas += c.holds(i, 200) ? 1 : 0;
  CHECK(replicas == 2);
}

TEST_CASE("K13: a drain finishes even if a topic's partition has expired on the other stores",
          "[node]") {
  keeping_stores c(3);
  c.put({0, 1, 2}, 30, {"debug"});
  c.rule({{"debug", {a_day, {}}}});
  c.log(0).set_keep_rules({{7 * a_day, {}}, {{"debug", {2 * a_day, {}}}}});
  REQUIRE(c.world.run(c[0].storer->roster().set_draining(true)));
  c.look_after_all();
  c.release_at(0);
  CHECK(c.world.run_until([&] { return !c.holds(0, 30); }, 20min));
  CHECK(c.log(0).removed().discarded.of("debug") == c.present - 29);
  CHECK(c.log(0).removed().discarded.of("web") == 0);
}

}  // namespace oklog::node_test
