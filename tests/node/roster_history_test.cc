// Histories of stores that join, die and forget, in which an answer would lack records and not say
// so, if it were not for the rule that each names.
#include "node/some_nodes.h"
#include "node/whole_nodes.h"

namespace oklog::node_test {
namespace {

using cluster::role;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

bool soon(whole_nodes& c, const std::function<bool()>& what, duration patience) {
  const duration end = c.world.elapsed() + patience;
  while (!what() && c.world.elapsed() < end) c.world.run_for(seconds(1));
  return what();
}

std::string count_of(whole_nodes& c, std::size_t i) {
  return c.get(i, "/store/query" + always + "&count");
}

// What an answer of it says that it covers: one object of JSON.
nlohmann::json coverage_of(whole_nodes& c, std::size_t i) {
  const std::string lines = c.get(i, "/store/query" + always + "&format=json&summary&q=nothing");
  return nlohmann::json::parse(lines, nullptr, false);
}

}  // namespace

TEST_CASE("K12: what a store of short retention drops is neither copied back nor missed",
          "[node]") {
  some_nodes c({role::store});
  c.st.log.retention.retain = hours(2);
  const std::size_t brief = c.join(role::store);
  want_copies(c, 2);
  // The same on both, of an hour that only one of them is to keep.
  const auto records = old_lines(c, 1, 100);
  c.put_into_store(0, records);
  c.put_into_store(brief, records);
  for (const std::size_t i : {std::size_t{0}, brief}) {
    c.consume_at(i);
    c.repair_at(i);
  }
  const auto dropped = [&] { return digests_of(c, brief).empty(); };
  REQUIRE(c.world.run_until(dropped, hours(1)));
  for (int hour = 0; hour < 2; ++hour) {
    c.world.run_for(hours(1));
    CHECK(digests_of(c, brief).empty());
    CHECK(digests_of(c, 0).size() == 1);
    for (const std::size_t i : {std::size_t{0}, brief}) {
      CHECK(c.number(i, under_replicated) == 0);
      CHECK(c.number(i, "oklog_store_repaired_bytes_total") == 0);
    }
  }
  // The one copy that is left dies with its store: the answer says from when on it holds.
  c.kill(0);
  c[0].member.state = cluster::state::dead;
  c[0].member.since = c.client.env().clock.boot();
  c.tell();
  const answer a = c.query(brief, "");
  CHECK(lines_in(a.body) == 0);
  CHECK(a.trailer("X-Oklog-Coverage") != "full");
  const auto said = nlohmann::json::parse(a.trailer("X-Oklog-Summary"));
  REQUIRE(said.contains("since"));
  CHECK(said["since"].get<std::string>() >
        format_rfc3339(from_unix_ms(static_cast<std::int64_t>(records.back().id.ms()))));
}

// The first node of a cluster has no peers. With a new disk it knows nobody until somebody asks.
TEST_CASE("K8: an ingester that has known two stores hands nothing to one that is new and alone",
          "[node]") {
  whole_nodes c(3);
  for (auto& config : c.config) config.st.replication_factor = 2;
  c.config[0].ingest = c.config[1].ingest = c.config[2].store = false;
  c.config[2].in.log.flush_age = std::chrono::milliseconds(200);
  c.start_all();
  REQUIRE(c.all_see(3));
  // Before the cluster has an id, just as one store draws it, and after all have heard it.
  c.world.run_for(seconds(GENERATE(1, 2, 5)));
  for (const std::size_t i : {0U, 1U, 2U}) c.kill(i);
  c.host(0).lose_disk();
  const bool unreadable = GENERATE(false, true);
  c.host(2).stored().set_unreadable(c.config[2].in.path + "/met-stores", unreadable);
  REQUIRE(c.start(0));
  REQUIRE(c.start(2));
  REQUIRE(c.send(2, "one line\n"));
  c.world.run_for(minutes(1));
  CHECK(c.metric(0, "oklog_store_short_of_stores") == "1");
  CHECK(c.metric(0, "oklog_store_segments") == "0");
  CHECK(c.metric(2, "oklog_ingest_unconsumed_segments") == "1");
  REQUIRE(c.start(1));
  CHECK(soon(
      c, [&] { return c.metric(2, "oklog_ingest_unconsumed_segments") == "0"; }, minutes(1)));
  for (const std::size_t i : {0U, 1U}) CHECK(c.metric(i, "oklog_store_segments") == "1");
}

TEST_CASE("K14: of two sides of a partition neither commits to a store that only it has seen",
          "[node]") {
  whole_nodes c(4);
  for (const std::size_t i : {0U, 1U, 2U}) REQUIRE(c.start(i));
  REQUIRE(soon(
      c, [&] { return c.metric(2, "oklog_store_admitted") == "1"; }, minutes(1)));
  c.world.run_for(seconds(10));
  c.cut({0, 3}, {1, 2});
  REQUIRE(c.start(3));  // it asks n0
  const auto alone = [&] { return c.metric(0, "oklog_store_short_of_stores") == "1"; };
  REQUIRE(soon(c, alone, minutes(2)));
  const std::string before = c.metric(0, "oklog_ingest_committed_segments_total");
  REQUIRE(c.send(0, numbered(0, 50)));
  REQUIRE(c.send(3, numbered(50, 100)));
  c.world.run_for(minutes(5));
  CHECK(c.metric(3, "oklog_store_admitted") == "0");
  CHECK(c.metric(0, "oklog_ingest_committed_segments_total") == before);
  CHECK(c.metric(3, "oklog_ingest_committed_segments_total") == "0");
  for (const std::size_t i : {1U, 2U}) {
    INFO(coverage_of(c, i).dump());
    CHECK(coverage_of(c, i)["coverage"] == "partial");
  }
  c.world.net().heal();
  const auto admitted = [&] { return c.metric(3, "oklog_store_admitted") == "1"; };
  REQUIRE(soon(c, admitted, minutes(2)));
  const auto whole = [&] {
    bool all = true;
    for (std::size_t i = 0; i < 4; ++i) {
      all = all && count_of(c, i) == "100\n" && coverage_of(c, i)["coverage"] == "full";
    }
    return all;
  };
  CHECK(soon(c, whole, minutes(2)));
}

TEST_CASE(
    "K15: a store that is gone is missed while what it held has one holder left, and that dies",
    "[node]") {
  whole_nodes c(3);
  for (auto& config : c.config) config.st.repair_after = minutes(1);
  c.start_all();
  REQUIRE(c.all_see(3));
  for (std::size_t i = 0; i < 3; ++i) {
    REQUIRE(c.send(i, numbered(100 * static_cast<int>(i), 100 * static_cast<int>(i) + 100)));
  }
  c.world.run_for(minutes(1));
  // Of the others one cannot fetch anything, and then its only source dies.
  c.kill(0);
  c.cut({1}, {2});
  c.world.run_for(minutes(3));
  c.kill(1);
  c.world.net().heal();
  for (int minute = 0; minute < 15; ++minute) {
    c.world.run_for(minutes(1));
    const auto said = coverage_of(c, 2);
    INFO(said.dump());
    CHECK(said["coverage"] == "partial");
    CHECK(c.metric(2, "oklog_store_counted_stores") == "3");
  }
  // It comes back with its disk: both copies are made, and the first is missed no more.
  REQUIRE(c.start(1));
  const auto retired = [&] { return c.metric(2, "oklog_store_counted_stores") == "2"; };
  REQUIRE(soon(c, retired, minutes(10)));
  CHECK(count_of(c, 2) == "300\n");
}

TEST_CASE("K19: a new store that has met an ingester alone misses the stores that left before it",
          "[node]") {
  whole_nodes c(4);
  c.config[0].store = false;
  for (const std::size_t i : {1U, 2U, 3U}) c.config[i].ingest = false;
  for (std::size_t i = 0; i < 3; ++i) REQUIRE(c.start(i));
  REQUIRE(c.all_see(3));
  REQUIRE(c.send(0, numbered(0, 100)));
  const auto handed_over = [&] {
    return c.metric(0, "oklog_ingest_committed_segments_total") == "1";
  };
  REQUIRE(soon(c, handed_over, minutes(1)));
  CHECK(c.stop(1) == 0);
  CHECK(c.stop(2) == 0);
  REQUIRE(c.start(3));
  c.world.run_for(minutes(2));
  const auto said = coverage_of(c, 3);
  INFO(said.dump());
  CHECK(said["coverage"] == "partial");
  REQUIRE(c.start(1));
  REQUIRE(c.start(2));
  const auto whole = [&] {
    return coverage_of(c, 3)["coverage"] == "full" && count_of(c, 3) == "100\n";
  };
  CHECK(soon(c, whole, minutes(2)));
}

TEST_CASE("K19: an ingester that was forgotten while it was cut off is missed when it dies later",
          "[node]") {
  whole_nodes c(4);
  c.config[3].store = false;
  c.start_all();
  REQUIRE(c.all_see(4));
  const std::string ingester = c.id(3);
  c.cut({3}, {0, 1, 2});
  const auto dead = [&] { return c.count(0, "dead") == 1; };
  REQUIRE(soon(c, dead, minutes(2)));
  CHECK(c.post(0, "/-/forget?accept-loss&name=" + ingester) == 200);
  c.world.run_for(minutes(1));
  c.world.net().heal();
  REQUIRE(c.all_see(4, "alive", minutes(3)));
  c.world.run_for(minutes(10));  // what was given up then is of another time
  c.world.run_for(seconds(10));
  // It keeps a line that no store may take any more.
  c.cut({3}, {0, 1, 2});
  REQUIRE(c.send(3, "unheard\n"));
  c.kill(3);
  c.world.run_for(seconds(30));
  const auto said = nlohmann::json::parse(
      c.get(0, "/store/query?from=1m&format=json&summary&q=nothing"), nullptr, false);
  INFO(said.dump());
  CHECK(said["coverage"] == "partial");
}

TEST_CASE("K20: a store that is still reading its footers is no store without records", "[node]") {
  whole_nodes c(2);
  for (auto& config : c.config) config.st.replication_factor = 1;
  c.start_all();
  REQUIRE(c.all_see(2));
  REQUIRE(c.send(0, numbered(0, 100)));
  const auto there = [&] { return c.metric(1, "oklog_store_segments") == "1"; };
  // Whoever has it is started anew, on a slow disk.
  const std::size_t holder = soon(c, there, minutes(1)) ? 1 : 0;
  const std::size_t other = 1 - holder;
  REQUIRE(count_of(c, other) == "100\n");
  CHECK(c.stop(holder) == 0);
  c.host(holder).set_pool_delay(seconds(3), seconds(3));
  c.begin(holder);
  std::size_t not_full = 0;
  const auto whole = [&] {
    const bool full = coverage_of(c, other)["coverage"] == "full";
    if (full) CHECK(count_of(c, other) == "100\n");
    not_full += full ? 0 : 1;
    return full && c.ready(holder);
  };
  CHECK(soon(c, whole, minutes(10)));
  CHECK(not_full > 3);
}

TEST_CASE("K16: a store whose disk is sick at its start does not ask it without a pause",
          "[node]") {
  whole_nodes c(2);
  c.start_all();
  c.world.run_for(seconds(5));
  c.kill(1);
  sim::disk& disk = c.host(1).disk();
  disk.fail_syncs(true);
  c.begin(1);
  const std::uint64_t before = disk.operations();
  c.world.run_for(seconds(10));
  CHECK(disk.operations() - before < 1000);
  disk.fail_syncs(false);
  CHECK(soon(
      c, [&] { return count_of(c, 1) == "0\n"; }, seconds(30)));
}

}  // namespace oklog::node_test
