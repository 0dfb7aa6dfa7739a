// Tests that a damaged roster or documents file is replaced or reported, and never spreads.
#include "node/whole_nodes.h"
#include "oklog/api/roster_api.h"

namespace oklog::node_test::damaged_state_tests {
namespace {

using namespace std::chrono_literals;

const std::string roster_path = "data/store/roster.json";

bool warns(whole_nodes& c, std::size_t node, const std::string& text) {
  return nlohmann::json::parse(c.get(node, "/-/status"))["attention"].dump().find(text) !=
         std::string::npos;
}

cluster::roster saved_roster(whole_nodes& c, std::size_t node) {
  return api::parse_roster(c.host(node).disk().contents(roster_path).value()).value();
}

void settle(whole_nodes& c) {
  c.start_all();
  REQUIRE(c.all_see(c.config.size()));
  c.world.run_for(20s);
}

TEST_CASE("damaged state: a roster is a problem until another store has replaced it", "[node]") {
  whole_nodes c(2);
  settle(c);
  REQUIRE(c.stop(1) == 0);
  REQUIRE(c.stop(0) == 0);
  const std::string text = *c.host(0).disk().contents(roster_path);
  c.host(0).disk().bit_flip(roster_path, text.find("\"floor\":0") + 8);
  for (int start = 0; start < 2; ++start) {
    if (start > 0) REQUIRE(c.stop(0) == 0);
    REQUIRE(c.start(0));
    c.world.run_for(2min);
    CHECK(warns(c, 0, "roster.json was damaged"));
    CHECK_THAT(
        c.get(0,
              "/store/"
              "query?format=json&summary&q=x&from=2026-01-01T00:00:00Z&to=2026-01-02T00:00:00Z"),
        Catch::Contains("partial"));
  }
  REQUIRE(c.start(1));
  c.world.run_for(30s);
  CHECK_FALSE(warns(c, 0, "roster.json was damaged"));
  CHECK(saved_roster(c, 0).counted().size() == 2);
  for (const std::size_t node : {0U, 1U}) {
    CHECK(saved_roster(c, node).floors().discarded.highest() == 0);
  }
}

TEST_CASE("damaged state: a missing roster is a problem only in a cluster", "[node]") {
  const std::size_t nodes = GENERATE(1U, 2U);
  whole_nodes c(nodes);
  settle(c);
  REQUIRE(c.send(0, "tea\n"));
  c.world.run_for(1min);
  for (std::size_t i = nodes; i-- > 0;) REQUIRE(c.stop(i) == 0);
  REQUIRE(c.host(0).disk().remove(roster_path));
  REQUIRE(c.start(0));
  c.world.run_for(1min);
  CHECK(warns(c, 0, "roster.json was damaged") == (nodes == 2));
  if (nodes == 2) REQUIRE(c.start(1));
  c.world.run_for(30s);
  CHECK_FALSE(warns(c, 0, "roster.json was damaged"));
}

TEST_CASE("damaged state: a store that restarts before its roster is replaced keeps its ID",
          "[node]") {
  whole_nodes c(2);
  settle(c);
  // After a restart, the revision of a store's entry is far above that of a new entry.
  REQUIRE(c.stop(0) == 0);
  REQUIRE(c.start(0));
  REQUIRE(c.send(0, "tea\n"));
  c.world.run_for(1min);
  const std::string id = c.id(0);
  for (const std::size_t node : {1U, 0U}) REQUIRE(c.stop(node) == 0);
  REQUIRE(c.host(0).disk().remove(roster_path));
  REQUIRE(c.start(0));
  c.world.run_for(2s);
  REQUIRE(warns(c, 0, "roster.json was damaged"));
  REQUIRE(c.stop(0) == 0);
  REQUIRE(c.start(1));
  REQUIRE(c.start(0));
  c.world.run_for(1min);
  REQUIRE(c.all_see(2));
  CHECK(c.id(0) == id);
  CHECK_FALSE(warns(c, 0, "roster.json was damaged"));
  CHECK(saved_roster(c, 1).store(parse_ulid(id).value())->epoch == 2);
  CHECK(saved_roster(c, 1).counted().size() == 2);
}

TEST_CASE("damaged state: a cutoff in the future is neither loaded nor accepted", "[node]") {
  whole_nodes c(2);
  settle(c);
  const ulid id = parse_ulid(c.id(0)).value();
  REQUIRE(c.stop(0) == 0);
  const auto now = static_cast<std::uint64_t>(unix_ms(c.host(1).env().clock.now())) / window_ms;
  cluster::roster damaged = saved_roster(c, 0);
  cluster::store_entry own = *damaged.store(id);
  ++own.revision;
  own.floor = now + 100'000;
  own.removed = {topic_floors(now + 100'000), topic_floors(5, {{"web", now + 100'000}})};
  REQUIRE(damaged.put(own));
  c.host(0).disk().plant_file(roster_path, api::to_json(damaged));  // It has no checksum.
  REQUIRE(c.post(1, "/store/_roster", api::to_json(damaged)) == 200);
  const auto is_sound = [&](std::size_t node) {
    const removal_floors all = saved_roster(c, node).floors();
    return all.off_disk.highest() == 0 && all.discarded.highest() == 5;
  };
  CHECK(is_sound(1));
  REQUIRE(c.start(0));
  c.world.run_for(20s);
  CHECK(is_sound(0));
  CHECK(is_sound(1));
}

TEST_CASE("damaged state: a new node does not count as a replacement for the documents", "[node]") {
  whole_nodes c(2);
  c.host(0).disk().plant_file("data/store/documents.json", std::string(100, '\0'));
  REQUIRE(c.start(0));
  REQUIRE(c.start(1));
  REQUIRE(c.all_see(2));
  c.world.run_for(1min);
  CHECK(warns(c, 0, "documents.json was damaged"));
}

}  // namespace
}  // namespace oklog::node_test::damaged_state_tests
