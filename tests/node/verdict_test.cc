#include "node/coverage/verdict.h"

#include <catch2/catch.hpp>

#include "node/lettered_ids.h"
#include "node/query/snapshot_coverage.h"
#include "oklog/segment/store_segment.h"

using namespace oklog;
using namespace oklog::node;
using cluster::role;
using cluster::state;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t now_ms = 1'700'000'000'000;
constexpr std::uint64_t minute_ms = 60'000;

// Three stores with two copies each, and an ingester beside them; all answered.
struct judged_world {
  response_tally called;
  accounting who;

  judged_world() {
    who.now = wall_time(std::chrono::milliseconds(now_ms));
    who.boot = boot_time(1h);
    who.from_ms = now_ms - 60 * minute_ms;
    who.to_ms = now_ms;
    for (const ulid& id : {A, B, C}) {
      add_store(id);
      answers(id);
    }
    cluster::ingester_entry in;
    in.id = I;
    in.starts = 1;
    in.low_water = {1, 1, now_ms - 5 * minute_ms};
    who.roster.put(in);
    add_member(I, role::ingest);
    called.expect_ingester(format(I), "ingester I");
  }

  void add_store(const ulid& id, std::uint8_t proved = 2) {
    cluster::store_entry e;
    e.id = id;
    e.revision = ++revision;
    e.factor = 2;
    e.proved = proved;
    e.admitted = e.introduced = true;
    REQUIRE(who.roster.put(e));
    if (member(id) == nullptr) add_member(id, role::store);
  }
  void add_member(const ulid& id, role r) {
    cluster::member m;
    m.id = id;
    m.data.role = r;
    m.since = boot_time(50min);
    who.members.push_back(m);
  }
  cluster::member* member(const ulid& id) {
    for (auto& m : who.members) {
      if (m.id == id) return &m;
    }
    return nullptr;
  }
  void answers(const ulid& id) { called.expect_store(format(id), "store " + format(id)); }
  void fails(const ulid& id) { called.store_failed(format(id), "refused"); }
  coverage judged() const { return verdict(called, who); }
  coverage_state state_of() const { return judged().state; }
  bool names(const std::string& text) const {
    for (const std::string& s : judged().missing) {
      if (s.find(text) != s.npos) return true;
    }
    return false;
  }
  std::uint64_t revision = 0;
};

}  // namespace

TEST_CASE("K19: full, where every store and every ingester answered") {
  const judged_world w;
  CHECK(w.state_of() == coverage_state::full);
  CHECK(w.judged().missing.empty());
}

TEST_CASE("K19: fewer stores missing than copies is degraded, as many are partial; all are named") {
  judged_world w;
  w.fails(B);
  CHECK(w.state_of() == coverage_state::degraded);
  CHECK(w.names(format(B) + ": refused"));
  w.fails(C);
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names(format(C) + ": refused"));
}

TEST_CASE("K19: a store of the roster that gossip has forgotten is missing all the same") {
  judged_world w;
  w.add_store(D);
  std::erase_if(w.who.members, [](const auto& m) { return m.id == D; });
  CHECK(w.state_of() == coverage_state::degraded);
  CHECK(w.names(format(D) + " has not been seen for a day, or since this node started"));
}

TEST_CASE(
    "K12: what a store has let go of for its age is not covered, also where it says nothing") {
  judged_world w;
  CHECK_FALSE(w.judged().since);
  cluster::store_entry e = *w.who.roster.store(C);
  ++e.revision;
  e.floor = now_ms / window_ms;
  w.who.from_ms = now_ms - 5 * window_ms;
  REQUIRE(w.who.roster.put(e));
  w.fails(C);
  const auto since = w.judged().since;
  REQUIRE(since);
  CHECK(unix_ms(*since) == static_cast<std::int64_t>(e.floor * window_ms));
}

TEST_CASE("K15: a dead store counts as missing until it is retired") {
  judged_world w;
  w.add_store(D);
  w.member(D)->state = state::dead;
  CHECK(w.state_of() == coverage_state::degraded);
  CHECK(w.names("has been down since "));
  w.who.roster.retire(D, {1, 0});
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K15: where one store has proved one copy only, one that is missing makes it partial") {
  judged_world w;
  w.add_store(A, 1);
  w.fails(B);
  CHECK(w.state_of() == coverage_state::partial);
}

TEST_CASE("K19: an ingester that does not answer makes partial what meets its backlog, no more") {
  judged_world w;
  w.called.ingester_failed(format(I), "refused");
  w.member(I)->state = state::dead;
  w.member(I)->since = w.who.boot - 2min;
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names(
      "refused. Lines that it received between 2023-11-14T22:03:20Z and 2023-11-14T22:16:20Z"));
  w.who.to_ms =
      now_ms - 11 * minute_ms;  // before its low-water mark, even by a clock that has gone back
  CHECK(w.state_of() == coverage_state::full);
  w.who.to_ms = now_ms + 60 * minute_ms;
  w.who.from_ms = now_ms + 4 * minute_ms;  // after its death, clocks allowed for
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K19: a dead ingester whose clock was far ahead makes partial what it may have taken") {
  judged_world w;
  w.called.ingester_failed(format(I), "refused");
  w.member(I)->state = state::dead;
  w.member(I)->since = boot_time(30min);
  w.who.from_ms = now_ms - 2 * minute_ms;
  CHECK(w.state_of() == coverage_state::partial);  // its low-water mark lies in the window
  w.who.from_ms = now_ms + minute_ms;
  w.who.to_ms = now_ms + 2 * minute_ms;
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K19: an ingester that is not asked, since nobody knows where it is, is missed") {
  judged_world w;
  w.called = {};
  for (const ulid& id : {A, B, C}) w.answers(id);
  std::erase_if(w.who.members, [](const auto& m) { return m.id == I; });
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names("ingester " + format(I) +
                " has not been seen for a day, or since this node started"));
}

TEST_CASE("K19: an ingester that left with an empty queue is not missed, one that is given up is") {
  judged_world w;
  w.called = {};
  for (const ulid& id : {A, B, C}) w.answers(id);
  w.member(I)->state = state::left;
  CHECK(w.state_of() == coverage_state::partial);
  cluster::ingester_entry in = w.who.roster.ingesters().at(I);
  const judged_world kept = w;
  in.handed_over = true;
  w.who.roster.put(in);
  CHECK(w.state_of() == coverage_state::full);
  CHECK(w.judged().given_up.empty());
  w = kept;
  in.given_up_ms = now_ms - minute_ms;
  w.who.roster.put(in);
  CHECK(w.state_of() == coverage_state::full);
  REQUIRE(w.judged().given_up.size() == 1);
  CHECK(w.judged().given_up.front().text.starts_with("node " + format(I) +
                                                     " was declared lost by an operator"));
  w.who.to_ms = now_ms - 20 * minute_ms;  // it had handed over what is so old
  CHECK(w.judged().given_up.empty());
}

TEST_CASE(
    "K19: a dead ingester that gossip has forgotten is missed for the time that it was there") {
  judged_world w;
  w.called = {};
  for (const ulid& id : {A, B, C}) w.answers(id);
  std::erase_if(w.who.members, [](const auto& m) { return m.id == I; });
  cluster::ingester_entry in = w.who.roster.ingesters().at(I);
  in.away_ms = now_ms - 30 * minute_ms;
  REQUIRE(w.who.roster.put(in));
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names(format(I) + " has been down since "));
  const coverage_gap gap = w.judged().missing.at(0);
  CHECK(gap.kind == gap_kind::node_down);
  CHECK(gap.node == format(I));
  CHECK(gap.role == "ingester");
  CHECK(gap.down_since_ms == in.away_ms);
  CHECK(gap.from_ms < gap.to_ms);
  CHECK(gap.to_ms > in.away_ms);
  w.who.from_ms = now_ms - 4 * minute_ms;
  // Its last word was later than its death is said to be: the later one holds.
  CHECK(w.state_of() == coverage_state::partial);
  w.who.from_ms = now_ms + minute_ms;
  w.who.to_ms = now_ms + 2 * minute_ms;
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K12: an ingester is missed no more once all that it took is too old") {
  judged_world w;
  w.called.ingester_failed(format(I), "refused");
  w.member(I)->state = state::dead;
  w.member(I)->since = w.who.boot - 2min;
  w.who.from_ms = 0;
  REQUIRE(w.state_of() == coverage_state::partial);
  cluster::store_entry a = *w.who.roster.store(A);
  a.revision = ++w.revision;
  a.floor = now_ms / window_ms;
  REQUIRE(w.who.roster.put(a));
  CHECK(w.state_of() == coverage_state::partial);
  a.revision = ++w.revision;
  ++a.floor;
  REQUIRE(w.who.roster.put(a));
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K17: an ingester that leaves while it answers is missed, whatever it has handed over") {
  judged_world w;
  w.called.ingester_failed(format(I), "its answer broke off");
  w.member(I)->state = state::left;
  cluster::ingester_entry in = w.who.roster.ingesters().at(I);
  in.handed_over = true;
  w.who.roster.put(in);
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names("its answer broke off"));
}

TEST_CASE("K15: a store that dies after another was given up may have had the only copies") {
  judged_world w;
  w.add_store(D);
  w.member(D)->state = state::dead;
  w.who.roster.retire(D, {1, now_ms - 30 * minute_ms});
  w.fails(B);
  CHECK(w.state_of() == coverage_state::partial);
}

TEST_CASE("K19: what stores hold that left before anybody here had met them is missed") {
  judged_world w;
  for (const ulid& id : {A, B, C}) {
    cluster::store_entry e = *w.who.roster.store(id);
    e.introduced = false;
    ++e.epoch;
    w.who.roster.put(e);
  }
  w.add_member(D, role::store);
  w.member(D)->state = state::left;
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names("forget -accept-loss " + format(D)));
}

TEST_CASE("K15: what was given up by hand is said for as long as an answer may lack it") {
  judged_world w;
  w.add_store(D);
  w.member(D)->state = state::dead;
  w.who.roster.retire(D, {1, now_ms - 30 * minute_ms});
  CHECK(w.state_of() == coverage_state::full);
  CHECK(w.judged().given_up.size() == 1);
  w.who.from_ms = now_ms;  // all that it held is older
  CHECK(w.judged().given_up.empty());
}

TEST_CASE("K15: a loss that is accepted is said once, and not where others had a copy") {
  judged_world w;
  w.add_store(D);
  w.add_store(I);
  w.who.roster.retire(D, {1, now_ms, true});
  CHECK(w.judged().given_up.empty());
  w.who.roster.retire(I, {1, now_ms});
  cluster::ingester_entry in = w.who.roster.ingesters().at(I);
  in.handed_over = true;
  in.given_up_ms = now_ms;
  w.who.roster.put(in);
  w.who.roster.retire(C, {1, now_ms});
  REQUIRE(w.judged().given_up.size() == 1);
  CHECK(w.judged().given_up.front().text.starts_with("nodes " + format(C) + ", " + format(I) +
                                                     " were declared lost"));
}

TEST_CASE("K14: a store that is not admitted yet promises nothing") {
  judged_world w;
  cluster::store_entry own = *w.who.roster.store(A);
  own.admitted = false;
  ++own.revision;
  own.epoch = 2;
  w.who.roster.put(own);
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names("has not been admitted"));
}

TEST_CASE("K19: new stores that have met each other alone promise nothing") {
  judged_world w;
  for (const ulid& id : {A, B, C}) {
    cluster::store_entry e = *w.who.roster.store(id);
    e.introduced = false;
    ++e.epoch;
    w.who.roster.put(e);
  }
  CHECK(w.state_of() == coverage_state::partial);
  CHECK(w.names("has not discovered all other nodes"));
  w.who.unmet_peers = {"n4:7659", "n5:7659"};
  CHECK(w.names("-peer n4:7659, n5:7659 has never been reached"));
  cluster::store_entry knows = *w.who.roster.store(C);
  knows.introduced = true;
  ++knows.epoch;
  w.who.roster.put(knows);
  CHECK(w.state_of() == coverage_state::full);
}

TEST_CASE("K19: a doubt, and a store that nobody lists and that fails, make it partial") {
  judged_world doubtful;
  doubtful.called.doubt(gap_kind::unknown_nodes, "no peer has answered");
  CHECK(doubtful.state_of() == coverage_state::partial);
  judged_world w;
  w.called.expect_store(format(D), "store D");
  CHECK(w.state_of() == coverage_state::full);
  w.fails(D);
  w.fails(C);
  CHECK(w.state_of() == coverage_state::partial);
}

TEST_CASE("K38: a missing site is degraded, unless one of its nodes answered without its store") {
  judged_world w;
  w.add_store(D);
  for (const ulid& id : {C, D}) {
    cluster::store_entry e = *w.who.roster.store(id);
    e.site = "far";
    e.spread = cluster::site_proof::given;
    w.who.roster.put(e);
    w.fails(id);
  }
  CHECK(w.state_of() == coverage_state::degraded);
  w.called.expect_ingester(format(C), "ingester C");
  CHECK(w.state_of() == coverage_state::partial);
}

namespace {

snapshot_coverage snapshots_of(const judged_world& w, const std::vector<ulid>& ingesters,
                               const std::vector<ulid>& stores) {
  snapshot_holders holders;
  for (const ulid& id : ingesters) holders.ingesters.insert(format(id));
  for (const ulid& id : stores) holders.stores.insert(format(id));
  return {w.who, w.who.roster, holders, w.called, nullptr};
}

}  // namespace

TEST_CASE("K43: a store without a snapshot stays missing if it responds later") {
  judged_world w;
  w.called = {};
  w.called.expect_ingester(format(I), "ingester I");
  w.answers(A);
  w.answers(B);
  const snapshot_coverage covered = snapshots_of(w, {I}, {A, B});
  CHECK(covered.current().state == coverage_state::degraded);
  w.answers(C);
  CHECK(covered.current().state == coverage_state::degraded);
  w.fails(B);
  CHECK(covered.current().state == coverage_state::partial);
}

TEST_CASE("K43: an ingester that responded only to an abandoned attempt is missing") {
  const judged_world w;
  CHECK(snapshots_of(w, {I}, {A, B, C}).current().state == coverage_state::full);
  CHECK(snapshots_of(w, {}, {A, B, C}).current().state == coverage_state::partial);
}

TEST_CASE("K43: a low-water mark from after the snapshots does not hide an ingester's queue") {
  judged_world w;
  w.who.to_ms = now_ms - 30 * minute_ms;
  w.called.ingester_failed(format(I), "refused");
  // According to the stores' rosters, the queue has only recent lines.
  REQUIRE(snapshots_of(w, {I}, {A, B, C}).current().state == coverage_state::full);
  w.who.marks[I] = {1, 1, now_ms - 45 * minute_ms};
  CHECK(snapshots_of(w, {I}, {A, B, C}).current().state == coverage_state::partial);
}

TEST_CASE("K43: a retention cutoff that is reported later does not improve the coverage") {
  judged_world w;
  w.called.ingester_failed(format(I), "refused");
  const snapshot_coverage covered = snapshots_of(w, {I}, {A, B, C});
  coverage expired;
  expired.since = w.who.now + 1h;
  w.called.store_said(format(A), expired);
  REQUIRE(w.state_of() == coverage_state::full);
  CHECK(covered.current().state == coverage_state::partial);
  CHECK_FALSE(covered.current().missing.empty());
}
