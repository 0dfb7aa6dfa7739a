// Tests that a sender which stalls in a large message frees the memory that others need.
#include <catch2/catch.hpp>

#include "intake/packed.h"
#include "node/one_node.h"
#include "node/session_peer.h"
#include "oklog/api/status_api.h"
#include "ports/fluent_greeting.h"

namespace oklog::node_test::stalled_senders {
namespace {

using namespace std::chrono_literals;
namespace packed = intake::packed;

constexpr std::uint16_t syslog_listener = 5514;
constexpr std::uint16_t relp_listener = 2514;
constexpr std::uint16_t gelf_listener = 12201;
constexpr std::uint16_t fluent_listener = 24224;

struct listening_node : one_node {
  listening_node() {
    for (const char* at : {"tcp://0.0.0.0:5514", "relp://0.0.0.0:2514", "tcp://0.0.0.0:12201"}) {
      config.in.syslog.push_back(node::parse_syslog_listen(at).value());
    }
    config.in.syslog.back().gelf = true;
    config.in.fluent = env::endpoint{"0.0.0.0", fluent_listener};
    REQUIRE(start());
  }

  // Returns true if an entry of the loss log names the client and its stalled message.
  bool reports_stall() {
    world.run_for(3s);  // The node caches its status for two seconds.
    const json status = parse_json(get("/-/status?nodes=1").body);
    const std::vector<loss::entry> all = api::read_status(status).losses;
    return std::ranges::any_of(all, [this](const loss::entry& e) {
      return e.subject == client.ip() && loss::sentence_of(e).find("stalled") != std::string::npos;
    });
  }
};

std::string fluent_chunk(std::size_t line_bytes) {
  const std::string record =
      packed::map({packed::text("log"), packed::text(std::string(line_bytes, 'x'))});
  return packed::array({packed::text("t"), packed::seconds(1), record,
                        packed::map({packed::text("chunk"), packed::text("c")})});
}

// Returns the start of a message that is too large to be held indefinitely.
std::string large_start(std::uint16_t port) {
  const std::string text(200'000, 'x');
  if (port == syslog_listener) return "900000 <11>" + text;
  if (port == relp_listener) return "1 syslog 900000 <11>" + text;
  if (port == gelf_listener) return R"({"short_message":")" + text;
  if (port == fluent_listener) return fluent_chunk(3'000'000).substr(0, 2'500'000);
  return "POST /ingest/lines HTTP/1.1\r\nHost: localhost\r\nContent-Length: 900000\r\n\r\n" + text;
}

}  // namespace

TEST_CASE_METHOD(listening_node,
                 "stalled senders: every port gives up after a minute and reports it", "[node]") {
  const auto port = GENERATE(as<std::uint16_t>(), 7650, syslog_listener, relp_listener,
                             gelf_listener, fluent_listener);
  const bool trickles = GENERATE(false, true);
  CAPTURE(port, trickles);
  session_peer sender(world, client.env(), {host.ip(), port});
  REQUIRE(sender.say(large_start(port)));
  for (int i = 0; i < 5; ++i) {
    world.run_for(11s);
    if (trickles) REQUIRE(sender.say("x"));
  }
  CHECK_FALSE(sender.over());
  world.run_for(9s);
  CHECK(sender.over());
  CHECK(reports_stall());
}

TEST_CASE_METHOD(listening_node, "stalled senders: a large message may arrive slowly but steadily",
                 "[node]") {
  const std::string piece(100'000, 'x');
  const std::string chunk = fluent_chunk(3'000'000);
  session_peer syslog(world, client.env(), {host.ip(), syslog_listener});
  session_peer fluent(world, client.env(), {host.ip(), fluent_listener});
  REQUIRE(syslog.say(large_start(syslog_listener)));
  REQUIRE(fluent.say(chunk.substr(0, 2'600'000)));
  for (std::size_t at = 2'600'000; at < chunk.size(); at += piece.size()) {
    world.run_for(45s);
    REQUIRE(syslog.say(piece));
    REQUIRE(fluent.say(chunk.substr(at, piece.size())));
  }
  CHECK(fluent.hears(node::fluent_ack("c"), 10s));
  CHECK_FALSE(syslog.over());
  CHECK_FALSE(reports_stall());
}

TEST_CASE_METHOD(listening_node, "stalled senders: a short syslog message may pause for longer",
                 "[node]") {
  session_peer sender(world, client.env(), {host.ip(), syslog_listener});
  REQUIRE(sender.say("<11>one"));
  world.run_for(10min);
  REQUIRE(sender.say(", two\n"));
  world.run_for(1s);
  CHECK(lines() == std::vector<std::string>{"one, two level=error"});
}

}  // namespace oklog::node_test::stalled_senders
