// Tests acknowledged sessions against a complete node.
#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "node/one_node.h"
#include "node/session_peer.h"
#include "node/whole_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

std::uint64_t wall_ms(one_node& n) {
  return static_cast<std::uint64_t>(unix_ms(n.host.env().clock.now()));
}

bool greeted(session_peer& p, std::string_view greeting = greet_with_blocks) {
  return p.say(std::string(greeting)) && p.hears("\n") && p.heard().starts_with("OK ");
}

// The stream of one session, and the number of its blocks that were acknowledged as durable.
struct bringing {
  std::uint64_t stream;
  std::uint64_t acknowledged = 0;
};

std::uint64_t last_ack(const std::string& heard) {
  const std::size_t at = heard.rfind("ACK ");
  return at == heard.npos ? 0 : std::strtoull(heard.c_str() + at + 4, nullptr, 10);
}

}  // namespace

TEST_CASE("session: plain text lines are acknowledged with the number of lines received",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  for (const env::endpoint& port : {n.fast(), n.durable()}) {
    session_peer p(n.world, n.client.env(), port);
    REQUIRE(p.say("OKLOG/2 ack=durable\none\n\nOKLOG/2 three"));
    CHECK(p.hears("ACK 2\n"));
    p.end();
    CHECK(p.closes());
    CHECK(p.heard().starts_with("OK window="));
    CHECK(p.heard().ends_with("ACK 3\n"));
  }
  CHECK(n.lines() ==
        std::vector<std::string>{"one", "", "OKLOG/2 three", "one", "", "OKLOG/2 three"});
  CHECK(n.number("oklog_ingest_sessions") == 0);
}

TEST_CASE("session: the client's first message is recognised even if it arrives in two pieces",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(p.say("OKL"));
  n.world.run_for(100ms);
  REQUIRE(p.say("OG/2 ack=fast topic=web\nx\n"));
  CHECK(p.hears("ACK 1\n"));
  CHECK(n.lines("topic=web") == std::vector<std::string>{"x"});
}

TEST_CASE("session: a block that is sent again on another port appears once in the results",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::uint64_t ms = wall_ms(n);
  const std::string small = as_block(numbered_lines(ms, 7, 1, 3));
  const std::string large = as_block(numbered_lines(ms, 7, 4, 700, 200));
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  REQUIRE(p.say(announced(7) + small + large));
  CHECK(p.hears("ACK 2\n"));
  p.reset();
  session_peer again(n.world, n.client.env(), n.fast());
  REQUIRE(greeted(again));
  REQUIRE(again.say(announced(7) + as_block(numbered_lines(ms, 7, 1, 3), true) +
                    as_block(numbered_lines(ms, 7, 4, 700, 200), true)));
  CHECK(again.hears("ACK 2\n"));
  again.end();
  CHECK(again.closes());
  CHECK(n.lines("topic=web").size() == 703);
  n.consume_everything();
  CHECK(n.lines("topic=web").size() == 703);
  CHECK(n.number("oklog_ingest_session_replayed_blocks_total") == 2);
}

TEST_CASE(
    "K5: a block of lines is refused as a whole, and the NAK is sent before the ACK for any later "
    "block",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::uint64_t ms = wall_ms(n);
  batch ahead = numbered_lines(ms, 7, 10, 2);
  ahead.add(ulid::make(ms + 400'000, 7, 12), 0, "from the future");
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  REQUIRE(p.say(announced(7) + as_block(numbered_lines(ms, 7, 1, 2)) + as_block(ahead) +
                as_block(numbered_lines(ms, 8, 1, 2)) + as_block(numbered_lines(ms, 7, 20, 2))));
  CHECK(p.hears("ACK 4\n"));
  const std::string& heard = p.heard();
  CHECK(heard.find("NAK 2 410 since=") != heard.npos);
  CHECK(heard.find("NAK 3 422 the block uses a stream that was not announced") != heard.npos);
  CHECK(heard.find("NAK 3") < heard.find("ACK 4"));
  CHECK(heard.find("NAK 2") < std::min(heard.find("ACK 3"), heard.find("ACK 2")));
  CHECK(n.lines() == std::vector<std::string>{"7 1", "7 2", "7 20", "7 21"});
}

TEST_CASE(
    "K5: a resent block is accepted as long as the original could still be within the retention "
    "period",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  const std::uint64_t hour = 3'600'000;
  const std::uint64_t oldest_ms = wall_ms(n) - 168 * hour;
  const batch last = numbered_lines(oldest_ms + hour / 3, 7, 1, 2);
  REQUIRE(p.say(announced(7) + as_block(last)));
  CHECK(p.hears("NAK 1 410 since="));
  REQUIRE(p.say(as_block(last, true)));
  CHECK(p.hears("ACK 2\n"));
  REQUIRE(p.say(as_block(numbered_lines(oldest_ms - 2 * hour, 7, 3, 2), true)));
  CHECK(p.hears("NAK 3 410 since="));
}

TEST_CASE("K5: unexpired lines are accepted just after the node's clock has been set back",
          "[node]") {
  const bool is_resent = GENERATE(false, true);
  const std::chrono::hours step = GENERATE(100h, 365 * 24h);
  CAPTURE(is_resent, step.count());
  constexpr std::uint64_t hour = 3'600'000;
  one_node n;
  n.host.step_wall_clock(step);
  REQUIRE(n.start());
  n.world.run_for(10'300ms);  // Stop between two computations of the cutoff.
  n.host.step_wall_clock(-step);
  const std::uint64_t ms = wall_ms(n) - 100 * hour;
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  const std::size_t cutoff_at = p.heard().find("since=");
  REQUIRE(cutoff_at != std::string::npos);
  CHECK(std::stoull(p.heard().substr(cutoff_at + 6)) < ms);
  REQUIRE(p.say(announced(7) + as_block(numbered_lines(ms, 7, 1, 2), is_resent)));
  CHECK(p.hears("ACK 1\n"));
  CHECK(p.heard().find("NAK") == std::string::npos);
  // Expired lines are still refused, once the cutoff has been recomputed.
  REQUIRE(p.say(as_block(numbered_lines(ms - 100 * hour, 7, 3, 2), is_resent)));
  n.world.run_for(30s);
  CHECK(p.hears("NAK 2 410 since="));
}

TEST_CASE(
    "K27: records that are an hour old are acknowledged only after the stores have been notified "
    "to expect them",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  const std::uint64_t old_ms = wall_ms(n) - 3'500'000;
  REQUIRE(p.say(announced(7) + as_block(numbered_lines(old_ms, 7, 1, 2))));
  CHECK(p.hears("ACK 1\n"));
  REQUIRE(p.say(as_block(numbered_lines(old_ms - 30ULL * 24 * 3'600'000, 7, 3, 2))));
  CHECK(p.hears("NAK 2 410 since="));
  CHECK(n.lines() == std::vector<std::string>{"7 1", "7 2"});
}

TEST_CASE("K24: a damaged block ends the session after the earlier blocks are acknowledged",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::uint64_t ms = wall_ms(n);
  std::string bad = as_block(numbered_lines(ms, 7, 3, 2));
  bad.back() = static_cast<char>(bad.back() ^ 1);
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  REQUIRE(p.say(announced(7) + as_block(numbered_lines(ms, 7, 1, 2)) + bad +
                as_block(numbered_lines(ms, 7, 5, 2))));
  CHECK(p.closes());
  CHECK(p.heard().find("ACK 1\nERR 460 block=2 ") != std::string::npos);
  CHECK(n.lines() == std::vector<std::string>{"7 1", "7 2"});
  session_peer odd(n.world, n.client.env(), n.durable());
  REQUIRE(odd.say("OKLOG/2 enc=xml\n"));
  CHECK(odd.closes());
  CHECK(odd.heard() == "ERR 400 enc must be lines or blocks\n");
}

TEST_CASE("K3: blocks that were acknowledged as durable survive a power failure", "[node]") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    n.config.drain_timeout = 1s;
    REQUIRE(n.start());
    const std::uint64_t ms = wall_ms(n);
    std::vector<bringing> all;
    {
      std::vector<std::unique_ptr<session_peer>> peers;
      for (std::uint64_t s = 1; s <= 3; ++s) {
        peers.push_back(std::make_unique<session_peer>(n.world, n.client.env(), n.durable()));
        REQUIRE(greeted(*peers.back()));
        std::string blocks = announced(s);
        for (std::uint64_t b = 0; b < 20; ++b) {
          const std::size_t padding = n.world.random().chance(1, 4) ? 8000 : 5;
          blocks += as_block(numbered_lines(ms, s, 1 + 10 * b, 10, padding));
        }
        const auto said = peers.back()->say(std::move(blocks));
        REQUIRE(said);
        all.push_back({s});
      }
      n.world.run_for(std::chrono::microseconds(n.world.random().below(60'000)));
      n.crash();
      for (std::size_t i = 0; i < peers.size(); ++i)
        all[i].acknowledged = last_ack(peers[i]->heard());
    }
    REQUIRE(n.start());
    const std::vector<std::string> got = n.lines();
    std::set<std::string> found;
    for (const std::string& l : got) found.insert(l.substr(0, l.find_last_not_of(' ') + 1));
    CHECK(found.size() == got.size());
    for (const bringing& b : all) {
      for (std::uint64_t i = 1; i <= 10 * b.acknowledged; ++i) {
        REQUIRE(found.contains(std::to_string(b.stream) + " " + std::to_string(i)));
      }
    }
  }
}

TEST_CASE("session: a stopping node sends BYE and acknowledges everything that it has received",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::uint64_t ms = wall_ms(n);
  session_peer idle(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(idle));
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  n.begin_stop();
  CHECK(p.hears("BYE\n"));
  CHECK(idle.hears("BYE\n"));
  REQUIRE(p.say(announced(7) + as_block(numbered_lines(ms, 7, 1, 2))));
  CHECK(p.hears("ACK 1\n"));
  CHECK(p.closes());
  CHECK(idle.closes());
  CHECK(n.stop() == 0);
  REQUIRE(n.start());
  CHECK(n.lines().size() == 2);
}

TEST_CASE("session: a full disk causes BUSY, and blocks are acknowledged once space is free",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::uint64_t ms = wall_ms(n);
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(p));
  REQUIRE(p.say(announced(7)));
  // First a failed write detects the full disk. Then the disk monitor does, which stops all
  // reading.
  for (const auto& [capacity, patience] : {std::pair(1, 0s), std::pair(100'000, 3s)}) {
    n.host.disk().set_capacity(static_cast<std::uint64_t>(capacity));
    n.world.run_for(patience);
    const std::size_t before = p.heard().size();
    const std::uint64_t seq = 1 + 10 * before;
    REQUIRE(p.say(as_block(numbered_lines(ms, 7, seq, 2))));
    const auto told = [&] { return p.heard().find("BUSY 1000\n", before) != std::string::npos; };
    CHECK(n.world.run_until(told, 1min));
    CHECK(p.heard().find("ACK", before) == std::string::npos);
    n.host.disk().set_capacity(1ULL << 33);
    const auto answered = [&] { return p.heard().find("ACK ", before) != std::string::npos; };
    CHECK(n.world.run_until(answered, 1min));
  }
}

TEST_CASE("session: a session that sends no lines is no longer counted after it closes", "[node]") {
  one_node n;
  REQUIRE(n.start());
  session_peer stays(n.world, n.client.env(), n.durable());
  REQUIRE(greeted(stays));
  {
    session_peer asks(n.world, n.client.env(), n.durable());
    REQUIRE(greeted(asks));
    CHECK(asks.heard().find(" sessions=2 ") != std::string::npos);
  }
  n.world.run_for(1s);
  CHECK(n.number("oklog_ingest_sessions") == 1);
}

TEST_CASE("session: if a client disconnects while the disk is full, its connection slot is freed",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  n.host.disk().set_capacity(100'000);
  n.world.run_for(3s);
  for (int i = 0; i < 10; ++i) {
    session_peer asks(n.world, n.client.env(), n.durable());
    CHECK(greeted(asks));
  }
  n.world.run_for(5s);
  CHECK(n.number("oklog_ingest_sessions") == 0);
  n.host.disk().set_capacity(1ULL << 33);
}

TEST_CASE("replicated: a single store accepts lines only if the replication factor is 1",
          "[node]") {
  one_node n;
  n.config.in.bulk = env::endpoint{"0.0.0.0", 7653};
  REQUIRE(n.start());
  const env::endpoint bulk{n.host.ip(), 7653};
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(p.say("OKLOG/2 ack=replicated\nx\n"));
  CHECK(p.closes());
  CHECK(p.heard().starts_with(
      "ERR 503 this cluster has only one store, but the replication factor is 2. Add a store, set "
      "-store.segment-replication-factor to 1, or send the lines with -ack durable"));
  CHECK_FALSE(n.send(bulk, "plain\n"));
  session_peer hasty(n.world, n.client.env(), bulk);
  REQUIRE(hasty.say("OKLOG/2 enc=blocks\n" + announced(7) +
                    as_block(numbered_lines(wall_ms(n), 7, 1, 2))));
  CHECK(hasty.closes());
  CHECK(n.lines("topic=web").empty());  // The refused lines were not stored.

  CHECK(n.stop() == 0);
  n.config.st.replication_factor = 1;
  REQUIRE(n.start());
  CHECK(n.send(bulk, "plain\n"));
  session_peer one(n.world, n.client.env(), bulk);
  REQUIRE(one.say("OKLOG/2 \nx\n"));
  CHECK(one.hears("ACK 1\n"));
  CHECK(n.number("oklog_ingest_unconsumed_segments") == 0);
}

TEST_CASE(
    "replicated: in a cluster of two stores, a line is acknowledged only after both stores have it",
    "[node]") {
  whole_nodes c(2);
  for (auto& config : c.config) config.in.bulk = env::endpoint{"0.0.0.0", 7653};
  c.start_all();
  REQUIRE(c.all_see(2));
  c.world.run_for(10s);  // Each store now has the other in its roster.
  sim::host& sender = c.world.add_host("sender");
  session_peer p(c.world, sender.env(), {c.host(0).ip(), 7653});
  REQUIRE(p.say("OKLOG/2 \nhello\n"));
  REQUIRE(p.hears("ACK 1\n"));
  c.kill(0);
  CHECK(c.get(1, "/store/_query?from=1h&to=now&q=hello").find("hello") != std::string::npos);

  session_peer alone(c.world, sender.env(), {c.host(1).ip(), 7653});
  REQUIRE(alone.say("OKLOG/2 \nmore\n"));
  CHECK_FALSE(alone.hears("ACK 1\n", 30s));
  REQUIRE(c.start(0));
  CHECK(alone.hears("ACK 1\n"));
}
