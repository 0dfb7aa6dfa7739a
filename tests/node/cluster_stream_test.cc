// /store/stream over a cluster: what any ingester takes in, each line once.
#include <algorithm>
#include <catch2/catch.hpp>

#include "node/some_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;
using cluster::role;

namespace {

using seen = std::shared_ptr<std::vector<seen_line>>;

// How often a line has come that ends so.
std::size_t times(const seen& s, const std::string& end) {
  return static_cast<std::size_t>(std::count_if(
      s->begin(), s->end(), [&](const seen_line& l) { return l.line.ends_with(end); }));
}

std::size_t with(const seen& s, const std::string& text) {
  return static_cast<std::size_t>(std::count_if(
      s->begin(), s->end(), [&](const seen_line& l) { return l.line.find(text) != l.line.npos; }));
}

std::size_t count(const seen& s) {
  return s->size() - 1;
}

awaitable<std::string> head(env::environment env, std::string url) {
  http::client asker(env);
  const auto got = co_await asker.get(std::move(url));
  co_return std::string(got ? got->header("X-Oklog-Coverage").value_or("") : "");
}

}  // namespace

TEST_CASE("cluster stream: it shows what every ingester takes in, within 100 ms, from every node",
          "[node][cluster]") {
  some_nodes c({role::ingest, role::ingeststore, role::store});
  const seen a = c.watch(1, "q=");
  const seen b = c.watch(2, "q=");
  c.world.run_for(1s);
  for (int i = 0; i < 20; ++i) {
    const duration sent = c.world.elapsed();
    c.send(static_cast<std::size_t>(i % 2), "line " + std::to_string(i) + "\n");
    const auto both = [&] { return count(a) == std::size_t(i) + 1 && count(b) == count(a); };
    REQUIRE(c.world.run_until(both, 1s));
    CHECK(a->back().at - sent < 100ms);
    CHECK(b->back().at - sent < 100ms);
  }
  c.consume();
  REQUIRE(c.consume_everything());
  CHECK(count(a) == 20);
}

TEST_CASE("cluster stream: only matches cross the network", "[node][cluster]") {
  some_nodes c({role::ingest, role::store});
  const seen s = c.watch(1, "q=this&q=that&invert");
  const seen t = c.watch(1, "q=this");
  c.world.run_for(1s);
  c.send(0, "this\nthat\nother\nthis too\n");
  c.world.run_for(1s);
  CHECK(count(s) == 1);
  CHECK(times(s, " other") == 1);
  CHECK(count(t) == 2);
}

TEST_CASE("cluster stream: with from it begins with the history of all, nothing twice",
          "[node][cluster]") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    some_nodes c(3, seed);
    c.consume();
    int sent = 0;
    const auto more = [&] {
      c.send(c.world.random().below(3), "line " + std::to_string(sent++) + "\n");
      c.world.run_for(std::chrono::milliseconds(c.world.random().below(500)));
    };
    for (int i = 0; i < 20; ++i) more();
    const seen s = c.watch(seed % 3, "q=&from=1h");
    for (int i = 0; i < 20; ++i) more();
    c.world.run_for(1s);
    CHECK(count(s) == 40);
    for (int i = 0; i < sent; ++i) CHECK(times(s, " line " + std::to_string(i)) == 1);
  }
}

TEST_CASE("cluster stream: its head says at once whether its history will lack something",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  const auto ask = [&](const std::string& parameters) {
    return c.world.run(head(c.client.env(), c.url(0) + "/store/stream?" + parameters));
  };
  CHECK(ask("q=&from=1h") == "full");
  c.send(1, "nobody has it yet\n");
  c.world.run_for(1s);
  die(c, 1);
  CHECK(ask("q=&from=1h") == "partial");
  CHECK(ask("q=") == "full");  // of what is to come
}

TEST_CASE("cluster stream: what comes in while the history is being sent is given, however much",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  c.world.net().set_window(8 * 1024);
  c.world.net().set_latency("client", "node0", 10ms, 10ms);
  c.world.net().set_latency("node0", "client", 10ms, 10ms);
  int sent = 0;
  const auto send = [&](std::size_t to, int lines) {
    std::string bytes;
    for (int i = 0; i < lines; ++i) {
      bytes += std::string(4000, 'x') + " line " + std::to_string(sent++) + "\n";
    }
    c.send(to, bytes);
    c.world.run_for(100ms);
  };
  for (int i = 0; i < 10; ++i) send(0, 200);
  const seen s = c.watch(0, "q=&from=1h");
  for (int i = 0; i < 20; ++i) send(static_cast<std::size_t>(i % 2), 200);
  CHECK(count(s) < static_cast<std::size_t>(sent) / 2);
  c.world.run_for(30s);
  INFO(s->back().line.substr(0, 100));
  CHECK(count(s) == static_cast<std::size_t>(sent));
  for (int i = 0; i < sent; i += 50) CHECK(times(s, " line " + std::to_string(i)) == 1);
  CHECK(c.number(0, "oklog_store_slow_streams_total") == 0);
  CHECK(c.number(1, "oklog_store_slow_streams_total") == 0);
}

TEST_CASE("cluster stream: an ingester that joins is followed, with what it took in before",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  c[1].member.state = cluster::state::left;
  c.tell();
  const seen s = c.watch(0, "q=");
  c.send(1, "before it was known\n");
  c.world.run_for(1s);
  CHECK(count(s) == 0);
  c[1].member.state = cluster::state::alive;
  c.tell();
  c.world.run_for(1s);
  c.send(1, "after\n");
  c.world.run_for(1s);
  CHECK(count(s) == 2);
  CHECK(times(s, "before it was known") == 1);
  CHECK(times(s, "after") == 1);
}

TEST_CASE("cluster stream: one that dies or leaves is dropped, and the log says so",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest, role::ingest});
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  c[1].member.state = cluster::state::left;
  c.tell();
  c.world.run_for(1s);
  CHECK(c.logged(0, "stopped following an ingester that has left"));
  c.send(1, "not followed\n");
  c.send(2, "followed\n");
  c.world.run_for(1s);
  CHECK(count(s) == 1);
  c.kill(2);
  c.world.run_for(10s);
  CHECK(c.logged(0, "lost its connection to an ingester"));
  CHECK(s->back().line.ends_with("followed"));
}

TEST_CASE("cluster stream: it says whom it does not hear, and when it does again",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  const seen s = c.watch(0, "q=&format=json&summary");
  c.world.run_for(10s);
  CHECK(with(s, "coverage") == 0);
  c.world.net().block("node0", "node1");
  c.world.net().reset("node0", "node1");
  c.world.run_for(10s);
  CHECK(with(s, "cannot be reached") == 1);
  CHECK(with(s, "\"coverage\":\"partial\"") == 1);
  c.send(1, "meanwhile\n");
  c.world.net().unblock("node0", "node1");
  c.world.run_for(20s);
  CHECK(with(s, "\"coverage\":\"full\"") == 1);
  CHECK(with(s, "meanwhile") == 1);
  c.kill(1);
  c[1].member.state = cluster::state::dead;
  c.tell();
  c.world.run_for(20s);
  CHECK(with(s, "cannot be reached") == 2);
  CHECK(with(s, "\"coverage\":\"full\"") == 1);  // it may live behind a cut
}

TEST_CASE(
    "cluster stream: a connection that breaks loses nothing that is not consumed, and doubles "
    "nothing",
    "[node][cluster]") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    some_nodes c({role::store, role::ingest}, seed);
    const seen s = c.watch(0, "q=");
    c.world.run_for(1s);
    for (int i = 0; i < 60; ++i) {
      if (i % 20 == 10) c.world.net().reset("node0", "node1");
      c.send(1, "line " + std::to_string(i) + "\n");
      c.world.run_for(std::chrono::milliseconds(c.world.random().below(60)));
    }
    c.world.run_for(10s);
    CHECK(count(s) == 60);
    for (int i = 0; i < 60; ++i) CHECK(times(s, " line " + std::to_string(i)) == 1);
  }
}

TEST_CASE("cluster stream: what stores take from an ingester while it is not heard comes later",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest, role::store});
  c.world.run_for(1min);
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  c.consume_at(2);
  c.send(1, numbered(0, 5));
  c.world.run_for(1s);
  REQUIRE(count(s) == 5);
  c.world.net().reset("node0", "node1");
  c.world.net().block("node0", "node1");
  c.world.net().block("node1", "node0");
  c.send(1, numbered(5, 10));
  REQUIRE(c.consume_everything());
  CHECK(count(s) == 5);
  c.world.net().heal();
  c.world.run_for(10s);
  c.send(1, numbered(10, 12));
  c.world.run_for(1s);
  CHECK(count(s) == 12);
  for (int i = 0; i < 12; ++i) CHECK(times(s, " line " + std::to_string(i)) == 1);
}

TEST_CASE("cluster stream: what was missed for so long that it does not come is said for good",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  const seen s = c.watch(0, "q=&format=json&summary");
  c.world.run_for(10s);
  for (const auto away : {5min, 30min}) {
    c.world.net().block("node0", "node1");
    c.world.net().reset("node0", "node1");
    c.world.run_for(away);
    c.world.net().unblock("node0", "node1");
    c.world.run_for(20s);
    CHECK(with(s, "Query that time range") == (away > 10min ? 1 : 0));
  }
  CHECK(s->back().line.find("\"coverage\":\"full\"") == std::string::npos);
}

TEST_CASE("cluster stream: one that was thought dead when it began is heard in full later",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest, role::store});
  c.world.run_for(1min);
  std::vector<cluster::member> known = c[0].members.all();
  known[1].state = cluster::state::dead;  // as this one alone sees it
  c[0].members.set(known);
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  c.send(1, numbered(0, 5));
  c.consume_at(2);
  REQUIRE(c.consume_everything());
  c.tell();
  c.world.run_for(10s);
  CHECK(count(s) == 5);
}

TEST_CASE("cluster stream: an ingester whose clock is behind loses nothing when it is asked again",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  c.host(1).step_wall_clock(-2min);
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  c.world.net().reset("node0", "node1");
  c.send(1, numbered(0, 5));
  c.world.run_for(2s);
  CHECK(count(s) == 5);
  c.host(1).step_wall_clock(-2min);
  c.send(1, numbered(5, 8));
  c.world.run_for(1s);
  c.world.net().reset("node0", "node1");
  c.send(1, numbered(8, 10));
  c.world.run_for(2s);
  CHECK(count(s) == 10);
  // The connection breaks before the stream has seen the new time.
  c.host(1).step_wall_clock(-2min);
  c.world.net().reset("node0", "node1");
  c.send(1, numbered(10, 12));
  c.world.run_for(2s);
  CHECK(count(s) == 12);
}

TEST_CASE("cluster stream: nothing is lost if an ingester's clock goes back during a long break",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest, role::store});
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  std::vector<cluster::member> known = c[0].members.all();
  known[1].state = cluster::state::dead;
  c[0].members.set(known);
  c.world.run_for(1s);
  c.host(1).step_wall_clock(-2min);
  c.send(1, numbered(0, 5));
  c.world.run_for(30s);
  SECTION("the ingester still has the lines") {}
  SECTION("a store has them") {
    c.consume_at(2);
    REQUIRE(c.consume_everything());
  }
  REQUIRE(count(s) == 0);
  c.tell();
  c.world.run_for(10s);
  CHECK(count(s) == 5);
}

TEST_CASE("cluster stream: one that was taken for dead and comes back shows nothing twice",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  c.send(1, numbered(0, 5));
  c.world.run_for(10s);  // longer than the stream looks for doubles
  REQUIRE(count(s) == 5);
  c[1].member.state = cluster::state::dead;
  c.tell();
  c.world.run_for(1s);
  c.send(1, numbered(5, 8));
  c.world.run_for(5s);
  REQUIRE(count(s) == 5);
  c[1].member.state = cluster::state::alive;
  c.tell();
  c.world.run_for(5s);
  CHECK(count(s) == 8);
  for (int i = 0; i < 8; ++i) CHECK(times(s, " line " + std::to_string(i)) == 1);
}

TEST_CASE("cluster stream: one that is idle is not given up, nor does a client that leaves stay",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  {
    env::task_group group(c.world.loop());
    std::optional<answer> got;
    c.ask_later(0, "/store/stream?q=", got, &group);
    c.world.run_for(3min);
    CHECK(c.world.net().connections("node1") == 1);
    CHECK(!c.logged(0, "lost its connection to an ingester"));
    group.stop();
    REQUIRE(c.world.run_until([&] { return group.size() == 0; }, 1s));
  }
  c.world.run_for(1s);
  CHECK(c.world.net().connections("node1") == 0);
  CHECK(c.number(0, "oklog_store_streams") == 0);
}

TEST_CASE(
    "cluster stream: while nodes join and leave and all is consumed, each record comes once, in "
    "every stream",
    "[node][cluster]") {
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    some_nodes c({role::ingeststore, role::store, role::ingest}, seed);
    want_copies(c, 2);
    c.world.run_for(1min);
    c.consume();
    std::vector<seen> streams = {c.watch(0, "q="), c.watch(1, "q=")};
    c.world.run_for(1s);
    int sent = 0;
    const auto send = [&](std::size_t to, int count) {
      for (int i = 0; i < count; ++i) {
        c.send(to, "line " + std::to_string(sent++) + "\n");
        c.world.run_for(std::chrono::milliseconds(c.world.random().below(400)));
      }
    };
    send(0, 10);
    send(2, 10);
    const std::size_t late = c.join(role::ingest);
    c.send(late, "line " + std::to_string(sent++) + "\n");  // before anybody knows it
    want_copies(c, 2);
    streams.push_back(c.watch(1, "q=&from=1h"));
    send(late, 10);
    // Away and back, as far as the others know, and it takes lines in all the while.
    c[2].member.state = cluster::state::dead;
    c.tell();
    send(2, 5);
    send(0, 5);
    c[2].member.state = cluster::state::alive;
    c.tell();
    send(2, 10);
    // It hands over all that it has, and leaves.
    REQUIRE(c.consume_everything());
    c.world.run_for(1s);
    c[late].member.state = cluster::state::left;
    c.tell();
    send(0, 10);
    c.world.run_for(10s);
    for (const seen& s : streams) {
      INFO("seed " << seed);
      CHECK(count(s) == static_cast<std::size_t>(sent));
      for (int i = 0; i < sent; ++i) {
        INFO("line " << i);
        CHECK(times(s, " line " + std::to_string(i)) == 1);
      }
    }
  }
}

TEST_CASE("K45: a stream reports a partial history for as long as it cannot read it again",
          "[node][cluster]") {
  some_nodes c({role::store, role::store});
  want_copies(c, 1);
  c.world.run_for(1min);
  c.put_into_store(1, old_lines(c, 1, 10));
  c.world.net().block("node0", "node1");
  c.world.net().reset("node0", "node1");
  const seen s = c.watch(0, "q=&from=24h&format=json&summary");
  c.world.run_for(5min);
  CHECK(with(s, "has not been able to read all stored lines") > 0);
  CHECK(with(s, "\"coverage\":\"full\"") == 0);
  CHECK(with(s, "\"ulid\"") == 0);
  c.world.net().heal();
  c.world.run_for(10min);
  CHECK(with(s, "\"ulid\"") == 10);
  CHECK(with(s, "\"coverage\":\"full\"") == 1);
}

TEST_CASE("K46: beyond its memory, a stream reports a time range instead of repeating lines",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  c.memory.stream_memory = 32;
  const std::size_t reader = c.join(role::ingeststore);
  c.tell();
  c.world.run_for(1min);
  const seen s = c.watch(reader, "q=&format=json&summary");
  c.world.run_for(1s);
  c[1].member.state = cluster::state::dead;
  c.tell();
  const int sent = GENERATE(32, 200);
  c.send(reader, numbered(0, sent));
  c.world.run_for(20s);
  c[1].member.state = cluster::state::alive;
  c.tell();
  c.world.run_for(20s);
  CHECK(with(s, "\"ulid\"") == static_cast<std::size_t>(sent));
  CHECK((with(s, "may be missing or repeated") > 0) == (sent > 32));
}

TEST_CASE("cluster stream: a new ingester's first lines are shown even if a store already has them",
          "[node][cluster]") {
  some_nodes c({role::store, role::store});
  c.world.run_for(1min);
  const seen s = c.watch(0, "q=");
  c.world.run_for(1s);
  const std::vector<cluster::member> known = c[0].members.all();
  const std::size_t late = c.join(role::ingest);
  c.tell();
  c[0].members.set(known);
  c.send(late, numbered(0, 5));
  c.consume_at(1);
  REQUIRE(c.consume_everything());
  REQUIRE(count(s) == 0);
  c.tell();
  c.world.run_for(10s);
  CHECK(count(s) == 5);
}

TEST_CASE("cluster stream: _stream and _query leave out what other nodes have", "[node][cluster]") {
  some_nodes c(2);
  c.send(0, "old here\n");
  c.send(1, "old there\n");
  c.world.run_for(1s);
  const seen s = std::make_shared<std::vector<seen_line>>();
  c.tasks.spawn(read_stream(c.world, c.client.env(), c.url(0) + "/store/_stream?from=1h", s));
  c.world.run_for(1s);
  c.send(0, "new here\n");
  c.send(1, "new there\n");
  c.world.run_for(1s);
  CHECK(count(s) == 2);
  CHECK(times(s, " old here") == 1);
  CHECK(times(s, " new here") == 1);
  CHECK(lines_in(c.get(0, "/store/_query?from=1h").body) == 2);
  CHECK(lines_in(c.get(0, "/store/query?from=1h").body) == 4);
}
