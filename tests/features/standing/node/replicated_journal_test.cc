// Tests the replication of job journals, using simulated stores that run only the journal service.
#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "features/standing/node/journal_service.h"
#include "oklog/http/server.h"
#include "testing/sim/world.h"

using namespace oklog;
using namespace oklog::node;
using namespace std::chrono_literals;

namespace {

const document::title noted_title{"transfer", "to-es"};
const ulid journal_born = ulid::make(1'700'000'000'000, 1, 1);

struct note_store {
  note_store(sim::host& at, std::uint64_t number, const std::set<ulid>& gone)
      : host(at), who(ulid::make(1, 1, number)), members(at.env().loop), http_metrics(registry) {
    me.id = who;
    me.data.role = cluster::role::store;
    me.data.gossip = *cluster::make_address(at.ip(), 7659);
    me.data.api_port = 7650;
    cluster::set_documents_known(me.data, 1);
    keeper = std::make_unique<journal_service>(
        at.env(), members, "/data",
        [](const document::title&, const ulid& a, const ulid& b) { return a < b; },
        [&gone](const api::journal_id& n) { return gone.contains(n.born); });
    api::add_journal_routes(routes, *keeper);
    auto listening = at.env().net.listen({at.ip(), 7650});
    REQUIRE(listening);
    listener = std::move(*listening);
    server = std::make_unique<http::server>(at.env(), *listener, routes, limits, http_metrics);
    tasks = std::make_unique<env::task_group>(at.env().loop);
    tasks->spawn(server->run());
    tasks->spawn(keeper->run());
  }

  sim::host& host;
  ulid who;
  cluster::member me;
  membership members;
  metrics_registry registry;
  http::server_metrics http_metrics;
  http::server_limits limits;
  http::router routes;
  std::unique_ptr<journal_service> keeper;
  std::unique_ptr<env::listener> listener;
  std::unique_ptr<http::server> server;
  std::unique_ptr<env::task_group> tasks;
};

struct note_world {
  explicit note_world(std::uint64_t count) : world(7) {
    for (std::uint64_t i = 0; i < count; ++i) {
      hosts.push_back(&world.add_host("s" + std::to_string(i)));
      stores.push_back(nullptr);
      start(i);
    }
    tell();
  }
  ~note_world() {
    for (std::uint64_t i = 0; i < stores.size(); ++i) end(i);
  }

  void start(std::uint64_t i) {
    if (!hosts[i]->alive()) hosts[i]->start();
    stores[i] = std::make_unique<note_store>(*hosts[i], i + 1, gone);
  }
  void end(std::uint64_t i) {
    if (!stores[i]) return;
    stores[i]->tasks->stop();
    world.run(stores[i]->tasks->join());
    stores[i].reset();
  }
  // Simulates a power failure. The other stores learn of it at the next call to tell().
  void crash(std::uint64_t i) {
    hosts[i]->crash();
    end(i);
  }
  // Makes all running stores see each other, except that the stores in `apart` form a separate
  // group.
  void tell(const std::set<std::uint64_t>& apart = {}) {
    for (std::uint64_t i = 0; i < stores.size(); ++i) {
      if (!stores[i]) continue;
      std::vector<cluster::member> all{stores[i]->me};
      for (std::uint64_t j = 0; j < stores.size(); ++j) {
        if (i != j && stores[j] && apart.contains(i) == apart.contains(j)) {
          all.push_back(stores[j]->me);
        }
      }
      stores[i]->members.set(std::move(all));
    }
  }

  std::unique_ptr<state_journal> open(std::uint64_t i, ulid of = journal_born) {
    return stores[i]->keeper->open(noted_title, of);
  }
  std::multiset<std::string> read(state_journal& n) {
    auto pieces = world.run(n.read());
    REQUIRE(pieces);
    return {pieces->begin(), pieces->end()};
  }
  std::multiset<std::string> read_new(state_journal& n) {
    auto pieces = world.run(n.read_new());
    REQUIRE(pieces);
    return {pieces->begin(), pieces->end()};
  }
  bool add(state_journal& n, std::string piece) {
    return world.run(n.add(std::move(piece))).has_value();
  }

  std::set<ulid> gone;  // by `journal_born`
  sim::world world;
  std::vector<sim::host*> hosts;
  std::vector<std::unique_ptr<note_store>> stores;
};

using note_texts = std::multiset<std::string>;

}  // namespace

TEST_CASE("journal: confirmed entries survive the permanent loss of the store that wrote them",
          "[node]") {
  note_world w(3);
  auto first = w.open(0);
  CHECK(w.read(*first).empty());
  const duration before = w.world.elapsed();
  REQUIRE(w.add(*first, "a"));
  REQUIRE(w.add(*first, "b"));
  CHECK(w.world.elapsed() - before < 1s);
  CHECK(first->loose_bytes() == 2);
  first.reset();
  w.crash(0);
  w.tell();
  auto second = w.open(1);
  CHECK(w.read(*second) == note_texts{"a", "b"});
  REQUIRE(w.add(*second, "c"));
  second.reset();
  w.crash(1);
  w.tell();
  auto third = w.open(2);  // This store received all entries when it became the replica.
  CHECK(w.read(*third) == note_texts{"a", "b", "c"});
  REQUIRE(w.add(*third, "d"));  // alone
}

TEST_CASE(
    "journal: if a store that holds a replica of the journal fails, another store takes its place",
    "[node]") {
  note_world w(3);
  auto journal = w.open(0);
  REQUIRE(w.add(*journal, "a"));
  w.crash(1);
  SECTION("the store's failure has not been detected yet") {
    REQUIRE(w.add(*journal, "b"));
    CHECK(w.world.elapsed() < 10s);
  }
  SECTION("no new journal entries are written after the store fails") {
    w.tell();
    w.world.run_for(10s);
  }
  w.tell();
  journal.reset();
  w.crash(0);
  w.tell();
  auto last = w.open(2);
  CHECK(w.read(*last).count("a") == 1);
}

TEST_CASE("journal: a snapshot replaces all entries, even on a store that was down", "[node]") {
  note_world w(3);
  auto journal = w.open(0);
  REQUIRE(w.add(*journal, "a"));
  w.world.run_for(2min);  // The third store now has the entry too.
  w.crash(2);
  w.tell();
  REQUIRE(w.add(*journal, "b"));
  REQUIRE(w.world.run(journal->replace("ab")));
  CHECK(journal->loose_bytes() == 0);
  REQUIRE(w.add(*journal, "c"));
  w.start(2);
  w.tell();
  journal.reset();
  auto there = w.open(2);
  CHECK(w.read(*there) == note_texts{"ab", "c"});
  CHECK(there->loose_bytes() == 1);
}

TEST_CASE("journal: entries written on both sides of a network split are merged afterwards",
          "[node]") {
  note_world w(4);
  auto left = w.open(0);
  REQUIRE(w.add(*left, "before"));
  w.world.run_for(2min);
  w.tell({2, 3});
  w.world.net().partition({"s2", "s3"});
  auto right = w.open(2);
  CHECK(w.read(*right) == note_texts{"before"});
  REQUIRE(w.add(*left, "left"));
  REQUIRE(w.add(*right, "right"));
  REQUIRE(w.world.run(right->replace("before, right")));
  w.world.net().heal();
  w.tell();
  right.reset();
  CHECK(w.read(*left) == note_texts{"before, right", "left"});
  REQUIRE(w.world.run(left->replace("all")));
  // A snapshot does not replace entries that another store has written in the meantime.
  auto other = w.open(3);
  REQUIRE(w.add(*other, "other"));
  w.world.run_for(2min);
  REQUIRE(w.world.run(left->replace("all again")));
  left.reset();
  for (std::uint64_t i = 0; i < 4; ++i) {
    auto any = w.open(i);
    CHECK(w.read(*any) == note_texts{"all again", "other"});
  }
}

TEST_CASE("journal: a job that is recreated under the same name starts with an empty journal",
          "[node]") {
  note_world w(2);
  auto old = w.open(0);
  REQUIRE(w.add(*old, "a"));
  old.reset();
  const ulid again = ulid::make(1'700'000'000'001, 1, 1);
  auto anew = w.open(1, again);
  CHECK(w.read(*anew).empty());
  REQUIRE(w.add(*anew, "b"));
  w.gone.insert(journal_born);
  w.world.run_for(11min);
  for (sim::host* h : w.hosts) {
    const std::vector<std::string> files = h->disk().files();
    REQUIRE(files.size() == 1);
    CHECK(files[0].find(format(again)) != std::string::npos);
  }
  CHECK(w.read(*anew) == note_texts{"b"});
}

TEST_CASE("K37: a journal survives the loss of the whole site in which its store runs", "[node]") {
  note_world w(3);
  cluster::roster sites;
  for (const auto& s : w.stores) {
    cluster::store_entry e;
    e.id = s->who;
    e.site = s == w.stores.back() ? "far" : "near";
    sites.put(e);
  }
  w.stores[0]->members.set_sites(sites);
  REQUIRE(w.add(*w.open(0), "sent"));
  w.crash(0);
  w.crash(1);
  w.tell();
  CHECK(w.read(*w.open(2)) == note_texts{"sent"});
}

TEST_CASE("A2: a running job receives the entries from the other side of a split", "[node]") {
  note_world w(3);
  auto survivor = w.open(0);
  CHECK(w.read(*survivor).empty());
  REQUIRE(w.add(*survivor, "before"));
  w.world.run_for(2min);
  CHECK(w.read_new(*survivor).empty());
  w.tell({0});
  w.world.net().partition({"s0"});
  auto other = w.open(2);
  CHECK(w.read(*other) == note_texts{"before"});
  REQUIRE(w.add(*other, "other"));
  w.world.run_for(2min);
  SECTION("the other job writes its last entry long after the split has healed") {
    w.world.net().heal();
    w.tell();
    w.world.run_for(10s);
    CHECK(w.read_new(*survivor) == note_texts{"other"});
    w.world.run_for(1min);
    REQUIRE(w.add(*other, "last"));
    other.reset();
    w.world.run_for(10s);
    CHECK(w.read_new(*survivor) == note_texts{"last"});
  }
  SECTION("the other job's store is lost, so its replica passes the entries on") {
    other.reset();
    w.crash(2);
    w.world.net().heal();
    w.tell();
    w.world.run_for(10s);
    CHECK(w.read_new(*survivor) == note_texts{"other"});
  }
  SECTION("the other stores return from a crash after the journal was compacted") {
    other.reset();
    w.crash(1);
    w.crash(2);
    w.world.net().heal();
    REQUIRE(w.world.run(survivor->replace("compacted")));
    w.world.run_for(1h);
    w.start(2);
    w.tell();
    w.world.run_for(10s);
    CHECK(w.read_new(*survivor) == note_texts{"other"});
  }
  CHECK(w.read_new(*survivor).empty());
}

TEST_CASE("journal: a snapshot replaces another job's entries only after they were read",
          "[node]") {
  note_world w(2);
  auto mine = w.open(0);
  REQUIRE(w.add(*mine, "a"));
  REQUIRE(w.add(*w.open(1), "b"));
  REQUIRE(w.world.run(mine->replace("A")));
  CHECK(w.read_new(*mine) == note_texts{"b"});
  REQUIRE(w.world.run(mine->replace("AB")));
  CHECK(w.read(*w.open(1)) == note_texts{"AB"});
}

TEST_CASE("journal: checking for new entries needs no I/O while there are none", "[node]") {
  note_world w(3);
  auto journal = w.open(0);
  CHECK(w.read(*journal).empty());
  REQUIRE(w.add(*journal, "a"));
  w.world.run_for(2min);
  const std::uint64_t operations = w.hosts[0]->disk().operations();
  for (int i = 0; i < 60; ++i) {
    CHECK(w.read_new(*journal).empty());
    w.world.run_for(5s);
  }
  CHECK(w.hosts[0]->disk().operations() == operations);
}

TEST_CASE("A6: the journal of a job that does not run survives the replacement of every store",
          "[node]") {
  note_world w(6);
  for (std::uint64_t i = 3; i < 6; ++i) w.end(i);
  w.tell();
  REQUIRE(w.add(*w.open(0), "position"));
  for (std::uint64_t i = 0; i < 3; ++i) {
    w.start(i + 3);
    w.tell();
    w.world.run_for(10s);
    w.crash(i);
    w.tell();
  }
  CHECK(w.read(*w.open(5)) == note_texts{"position"});
}

TEST_CASE("A6: a drain is pending until two other stores have each journal", "[node]") {
  note_world w(3);
  journal_service& leaving = *w.stores[0]->keeper;
  REQUIRE(w.add(*w.open(0), "position"));
  CHECK(leaving.pending_journals() == 0);
  w.world.net().partition({"s2"});
  leaving.use_drains([&w](const ulid& id) { return id == w.stores[0]->who; });
  CHECK(leaving.pending_journals() == 1);
  w.world.run_for(1min);
  CHECK(leaving.pending_journals() == 1);
  w.world.net().heal();
  w.world.run_for(30s);
  CHECK(leaving.pending_journals() == 0);
}

TEST_CASE("A6: a store that stops passes on the entries whose replica has just left", "[node]") {
  note_world w(3);
  REQUIRE(w.add(*w.open(0), "position"));
  w.end(1);
  w.tell();
  w.world.run(w.stores[0]->keeper->hand_over(2s));
  w.end(0);
  w.tell();
  CHECK(w.world.elapsed() < 1s);
  CHECK(w.read(*w.open(2)) == note_texts{"position"});
}
