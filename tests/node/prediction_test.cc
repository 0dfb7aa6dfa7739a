// Tests how a node predicts the coverage of query results without running a query.
#include "node/coverage/prediction.h"

#include <catch2/catch.hpp>

#include "node/lettered_ids.h"

using namespace oklog;
using namespace oklog::node;
using namespace std::chrono_literals;

namespace {

struct prediction_world : accounting {
  prediction_world() {
    now = from_unix_ms(1'700'000'000'000);
    boot = boot_time(1h);
    to_ms = 1'700'000'000'000;
    for (const ulid& id : {A, B, C}) joins(id);
  }
  void add(const ulid& id, int host) {
    cluster::member m;
    m.id = id;
    m.data.role = cluster::role::store;
    m.data.api_port = 7650;
    m.data.gossip = *cluster::make_address("10.0.0." + std::to_string(host), 7659);
    m.since = boot_time(50min);
    members.push_back(m);
  }
  void joins(const ulid& id) {
    cluster::store_entry e;
    e.id = id;
    e.factor = e.proved = 2;
    e.admitted = e.introduced = true;
    REQUIRE(roster.put(e));
    add(id, static_cast<int>(id.lo));
  }
  // Makes this node's store record that `id` has been permanently removed.
  void forgets(const ulid& id) {
    cluster::store_entry told = *roster.store(A);
    REQUIRE(told.add_gone({id, 1}));
    ++told.revision;
    REQUIRE(roster.put(told));
  }
  void dies(std::size_t i) { members[i].state = cluster::state::dead; }
};

}  // namespace

TEST_CASE("prediction: query results are expected to be complete if all nodes are up", "[node]") {
  CHECK(predict_coverage(prediction_world()).state == coverage_state::full);
  CHECK(missing_member_notices(prediction_world()).empty());
}

TEST_CASE(
    "prediction: with two replicas, query coverage is `degraded` if one store is down and "
    "`partial` if two are down",
    "[node]") {
  prediction_world w;
  w.dies(1);
  CHECK(predict_coverage(w).state == coverage_state::degraded);
  CHECK(predict_coverage(w).missing.size() == 1);
  w.dies(2);
  CHECK(predict_coverage(w).state == coverage_state::partial);
}

TEST_CASE(
    "prediction: a store that is down is still reported as missing after it leaves the gossip "
    "membership list",
    "[node]") {
  prediction_world w;
  w.members.pop_back();
  const coverage c = predict_coverage(w);
  CHECK(c.state == coverage_state::degraded);
  REQUIRE(c.missing.size() == 1);
  CHECK(c.missing[0].node == format(C));
  const auto said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.find("`oklog forget " + format(C) + "`") != std::string::npos);
}

TEST_CASE("prediction: the notice about a node that is down tells the operator what to do",
          "[node]") {
  prediction_world w;
  w.dies(2);
  auto said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.find("node " + format(C) + " at 10.0.0.3:7650 is down. Restart it") == 0);
  w.add(D, 3);
  said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.find("`oklog forget " + format(C) + "`") != std::string::npos);
  CHECK(said[0].text.find("node " + format(D) + " now uses the address ") == 0);
  w.forgets(C);
  said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.starts_with("the other stores are replacing the replicas that node " +
                                 format(C)));
  REQUIRE(w.roster.retire(C, {1, 0}));
  CHECK(missing_member_notices(w).empty());
}

TEST_CASE(
    "prediction: only a node that stopped cleanly is no longer reported once its lines expire",
    "[node]") {
  prediction_world w;
  cluster::ingester_entry gone;
  gone.stopped = GENERATE(true, false);  // Otherwise it may be cut off, and still accept lines.
  gone.id = D;
  gone.api = "10.0.0.9:7650";
  gone.away_ms = gone.low_water.ms = w.to_ms - window_ms * 24 * 10;
  REQUIRE(w.roster.put(gone));
  CHECK(missing_member_notices(w).size() == 1);
  cluster::store_entry e = *w.roster.store(A);
  e.floor = w.to_ms / window_ms - std::uint64_t{7} * 24;
  ++e.revision;
  REQUIRE(w.roster.put(e));
  CHECK(missing_member_notices(w).empty() == gone.stopped);
}

TEST_CASE(
    "prediction: the notice about a stopped store suggests restarting it or running `oklog forget`",
    "[node]") {
  prediction_world w;
  w.members[2].state = cluster::state::left;
  auto said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.starts_with("node " + format(C) +
                                 " at 10.0.0.3:7650 was stopped. Restart it. If it will not"));
  CHECK(said[0].text.find("`oklog forget " + format(C) + "`") != std::string::npos);
  w.forgets(C);
  said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.starts_with("the other stores are replacing the replicas that node " +
                                 format(C)));
}

TEST_CASE("K52: plain `oklog forget` is suggested only if no lines can be lost", "[node]") {
  prediction_world w;
  w.dies(2);
  const std::string accept_loss = "`oklog forget -accept-loss " + format(C) + "`";
  CHECK(missing_member_notices(w).at(0).values.at("command") == "`oklog forget " + format(C) + "`");
  SECTION("the node may have queued lines") {
    cluster::ingester_entry queue;
    queue.id = C;
    REQUIRE(w.roster.put(queue));
    CHECK(missing_member_notices(w).at(0).values.at("command") == accept_loss);
  }
  SECTION("the other replica is down too") {
    w.members[1].state = cluster::state::left;
    const auto notices = missing_member_notices(w);
    std::vector<std::string> codes;
    codes.reserve(notices.size());
    for (const api::notice& n : notices) codes.push_back(n.code);
    // Older commands show only the first notice about each node.
    REQUIRE(codes == std::vector<std::string>{"member_needed", "member_stopped", "member_needed",
                                              "member_dead"});
    CHECK(notices[2].values.at("command") == accept_loss);
    CHECK(notices[3].values.at("covered_by") == "member_needed");
    CHECK(notices[3].text == notices[2].text);
  }
}

TEST_CASE("K52: a new store does not cause a second command after `oklog forget`", "[node]") {
  prediction_world w;
  w.members[2].state = cluster::state::left;
  w.forgets(C);
  cluster::store_entry newcomer;
  newcomer.id = D;
  newcomer.factor = 2;
  newcomer.admitted = GENERATE(false, true);
  std::string expected = "only_copy_missing";
  SECTION("the other stores hold all lines") {
    expected = "replacing_copies";
  }
  SECTION("the store is not new, but has lost its roster") {
    newcomer.epoch = 2;
  }
  SECTION("the other replica is down too") {
    w.dies(1);
  }
  SECTION("the forgotten store had lines without a second replica") {
    cluster::store_entry forgotten = *w.roster.store(C);
    forgotten.proved = 1;
    ++forgotten.revision;
    REQUIRE(w.roster.put(forgotten));
  }
  REQUIRE(w.roster.put(newcomer));
  w.add(D, 4);
  const auto notices = missing_member_notices(w);
  const auto is_about_c = [](const api::notice& n) { return n.values.at("id") == format(C); };
  const auto notice = std::ranges::find_if(notices, is_about_c);
  REQUIRE(notice != notices.end());
  CHECK(notice->code == expected);
}

TEST_CASE("prediction: if replicas cannot be replaced, the notice gives the reason and a remedy",
          "[node]") {
  prediction_world w;
  w.members[1].state = w.members[2].state = cluster::state::left;
  w.forgets(C);
  prediction_world two_stores = w;
  REQUIRE(two_stores.roster.retire(B, {1, 0}));
  auto said = missing_member_notices(two_stores);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.find(
            "because the replication factor is 2 but only 1 store is running. Add a store") !=
        std::string::npos);
  w.joins(D);
  w.forgets(B);
  said = missing_member_notices(w);
  REQUIRE(said.size() == 2);
  CHECK(said[0].text.starts_with("node " + format(B) +
                                 " may hold the only replica of some lines, because 2"));
  CHECK(said[0].text.find("`oklog forget -accept-loss " + format(B) + "`") != std::string::npos);
}

TEST_CASE(
    "prediction: if a node restarts with a different queue directory, the status reports this and "
    "suggests a fix",
    "[node]") {
  prediction_world w;
  cluster::ingester_entry queue;
  queue.id = D;
  queue.api = "10.0.0.2:7650";
  queue.away_ms = queue.low_water.ms = w.to_ms;
  queue.queue_starts = 3;
  REQUIRE(w.roster.put(queue));
  auto said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.starts_with("node " + format(B) +
                                 " at 10.0.0.2:7650 was started with a different -ingest.path"));
  CHECK(said[0].text.find("`oklog forget -accept-loss " + format(D) + "`") != std::string::npos);
  queue.handed_over = true;
  ++queue.incarnation;
  REQUIRE(w.roster.put(queue));
  CHECK(missing_member_notices(w).empty());
}

TEST_CASE(
    "prediction: if a node stopped with lines still in its queue, the status reports this and "
    "suggests a fix",
    "[node]") {
  prediction_world w;
  w.members[2].state = cluster::state::left;
  w.members[2].data.kept_records = true;
  const auto said = missing_member_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said[0].text.find(
            "was stopped before all its queued lines had been moved to the stores. Restart it") !=
        std::string::npos);
}

TEST_CASE(
    "prediction: the status reports when the store with the highest replication factor is down",
    "[node]") {
  prediction_world w;
  CHECK(absent_factor_notices(w).empty());
  cluster::store_entry eager = *w.roster.store(B);
  eager.factor = 3;
  ++eager.revision;
  REQUIRE(w.roster.put(eager));
  CHECK(absent_factor_notices(w).empty());
  w.dies(1);
  const auto said = absent_factor_notices(w);
  REQUIRE(said.size() == 1);
  CHECK(said.front().text.starts_with("the replication factor is 3 because of store " + format(B)));
  CHECK(said.front().text.find("oklog forget -accept-loss " + format(B)) != std::string::npos);
}
