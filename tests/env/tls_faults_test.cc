// Tests failures of TLS connections on a simulated network.
#include <catch2/catch.hpp>

#include "env/handshake_limiter.h"
#include "env/tls_ends.h"
#include "oklog/env/task_group.h"
#include "testing/sim/world.h"

namespace oklog::env {
namespace {

using namespace std::chrono_literals;

// Runs a node on host "a" and a client on host "b".
struct tls_hosts {
  explicit tls_hosts(std::uint64_t seed = 1)
      : world(seed), a(world.add_host("a")), b(world.add_host("b")) {}

  // Returns false if the client was rejected or the connection was lost.
  bool connect(tls_policy terms, tls_keys_ptr keys, std::string host) {
    ends = {};
    auto connecting = connect_tls_ends(a.env(), b.env(), a.ip(), std::move(terms), std::move(keys),
                                       std::move(host), &ends);
    world.run(std::move(connecting));
    return ends.refused.empty();
  }
  bool connect() { return connect(terms_with(server_keys()), client_keys(), a.ip()); }

  bool logged(std::string_view words) const {
    for (const sim::log_line& line : a.log()) {
      if (line.text.find(words) != line.text.npos) return true;
    }
    return false;
  }

  sim::world world;
  sim::host& a;
  sim::host& b;
  tls_ends ends;
};

// Sends the text in 100-byte TLS records, closes the stream, and returns what was received.
awaitable<std::string> talk(tls_hosts& h, std::string text) {
  std::string seen;
  task_group both_ends(h.world.loop());
  const auto say = [](stream& to, std::string all) -> awaitable<void> {
    for (std::size_t at = 0; at < all.size(); at += 100) {
      const std::string piece = all.substr(at, 100);
      const auto sent = co_await to.write(piece);
      if (!sent) co_return;
    }
    (void)to.shutdown_send();
  };
  const auto hear = [](stream& from, std::string* out) -> awaitable<void> {
    *out = co_await all_of(from);
  };
  both_ends.spawn(say(*h.ends.client, std::move(text)));
  both_ends.spawn(hear(*h.ends.server, &seen));
  co_await both_ends.join();
  co_return seen;
}

const std::string sent_lines(500, 'x');

// Starts a handshake in which the client sends only `begin`.
awaitable<result<std::size_t>> say_only(tls_hosts& h, std::string begin) {
  endpoint any;
  any.ip = h.a.ip();
  const auto at =
      tls_listener(h.a.env(), h.a.env().net.listen(any).value(), terms_with(server_keys()));
  auto client = co_await h.b.env().net.connect(at->local());
  auto server = co_await at->accept();
  const auto sent = co_await (*client)->write(begin);
  CHECK(sent);
  char byte = 0;
  co_return co_await (*server)->read_some(&byte, 1);
}

// Sends `words` without TLS. Returns the server's reply and whether the connection was reset.
awaitable<std::string> say_plain(tls_hosts& h, std::string words) {
  endpoint any;
  any.ip = h.a.ip();
  const auto at =
      tls_listener(h.a.env(), h.a.env().net.listen(any).value(), terms_with(server_keys(), false));
  auto client = co_await h.b.env().net.connect(at->local());
  auto server = co_await at->accept();
  const auto sent = co_await (*client)->write(words);
  CHECK(sent);
  char byte = 0;
  const auto got = co_await (*server)->read_some(&byte, 1);
  CHECK_FALSE(got);
  (*server)->close();
  const std::string answer = co_await all_of(**client);
  co_await h.world.loop().sleep(1s);
  const auto more = co_await (*client)->write("more");
  co_return answer + (more ? " in order" : " reset");
}

awaitable<void> take_turn(handshake_limiter& turns, scheduler& loop, int me,
                          std::vector<int>* order) {
  const bool mine = co_await turns.take(loop);
  if (!mine) co_return;
  order->push_back(me);
  co_await loop.sleep(1s);
  turns.give_back();
}

}  // namespace

TEST_CASE("tls: a connection that is cut at any point fails without delivering wrong data",
          "[env]") {
  // These limits slightly exceed the number of bytes in a handshake and in a whole exchange.
  constexpr std::uint64_t handshake_bytes = 400;
  constexpr std::uint64_t all_bytes = 1100;
  unsigned whole = 0;
  for (std::uint64_t at = 1; at < all_bytes; at += at < handshake_bytes ? 29 : 3) {
    const bool cleanly = at % 2 == 0;
    INFO("after " << at << " bytes, " << (cleanly ? "as an end" : "by a reset"));
    tls_hosts h(at);
    h.world.net().set_segment_max(1 + at % 50);
    h.world.net().cut_after("b", "a", at, cleanly);
    if (!h.connect()) continue;
    const std::string seen = h.world.run(talk(h, sent_lines));
    if (seen == sent_lines) {
      ++whole;
      continue;
    }
    REQUIRE(seen.ends_with("!closed"));
    CHECK(sent_lines.starts_with(seen.substr(0, seen.size() - 7)));
  }
  CHECK(whole > 0);
}

TEST_CASE("tls: data that arrives one byte at a time is reassembled", "[env]") {
  tls_hosts h;
  h.world.net().set_segment_max(1);
  h.world.net().set_latency(1ms, 5ms);
  REQUIRE(h.connect());
  CHECK(h.world.run(talk(h, sent_lines)) == sent_lines);
}

TEST_CASE("tls: a stalled handshake times out after 30 seconds", "[env]") {
  tls_hosts h;
  const auto got = h.world.run(say_only(h, std::string("\x16\x03\x01\x02\x00\x01", 6)));
  REQUIRE_FALSE(got);
  CHECK(got.error().code == errc::timeout);
  CHECK(h.world.elapsed() > 29s);
  CHECK(h.world.elapsed() < 32s);
  CHECK(h.logged("a TLS handshake failed"));
}

TEST_CASE("tls: a plaintext client gets an explanation if the port requires TLS", "[env]") {
  tls_hosts h;
  const std::string to_http = h.world.run(say_plain(h, "GET / HTTP/1.1\r\n\r\n"));
  CHECK(to_http.starts_with("HTTP/1.1 400 "));
  CHECK(to_http.find("use https://") != to_http.npos);
  const std::string to_session = h.world.run(say_plain(h, "OKLOG/1 ack=fast\n"));
  CHECK(to_session.starts_with("ERR 400 "));
  const std::string to_nc = h.world.run(say_plain(h, "a line\n"));
  CHECK(to_nc.starts_with("this port requires TLS"));
  // The connection is reset because a clean close would imply that the line was stored.
  CHECK(to_nc.ends_with(" reset"));
  CHECK(h.logged("rejected an unencrypted connection"));
}

TEST_CASE("tls: a node that has no certificate rejects TLS handshakes", "[env]") {
  tls_hosts h;
  CHECK_FALSE(h.connect(terms_with(nullptr), client_keys(), h.a.ip()));
  INFO(h.ends.refused);
  CHECK(h.ends.refused.find("has no certificate") != std::string::npos);
  CHECK(h.logged("this node has no certificate"));
}

TEST_CASE("tls: a new certificate applies to new connections", "[env]") {
  tls_hosts h;
  auto keys = std::make_shared<tls_keys_ptr>(server_keys());
  tls_policy terms;
  terms.keys = [keys] { return *keys; };
  REQUIRE(h.connect(terms, client_keys(), h.a.ip()));
  tls_ends old = std::move(h.ends);
  const tls_pair next = test_pair("next", {h.a.ip()});
  tls_texts pem;
  pem.cert = next.cert;
  pem.key = next.key;
  *keys = read_tls_keys(pem).value();
  REQUIRE(h.connect(terms, client_keys(), h.a.ip()));
  CHECK(h.ends.client->certified_name() == "next");
  std::swap(h.ends, old);
  CHECK(h.world.run(talk(h, sent_lines)) == sent_lines);
}

TEST_CASE("tls: handshakes are processed in order of arrival", "[env]") {
  sim::world world(1);
  handshake_limiter turns(2);
  std::vector<int> order;
  task_group all(world.loop());
  task_group one(world.loop());
  for (int i = 0; i < 5; ++i) {
    (i == 3 ? one : all).spawn(take_turn(turns, world.loop(), i, &order));
  }
  world.run_for(500ms);
  one.stop();
  world.run(all.join());
  world.run(one.join());
  CHECK(order == std::vector<int>{0, 1, 2, 4});
  CHECK(world.elapsed() == 2s);
}

}  // namespace oklog::env
