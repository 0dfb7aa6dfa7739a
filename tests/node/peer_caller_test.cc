// Tests how a node signs its requests to other nodes, and when it connects to them with TLS.
#include "node/access/peer_caller.h"

#include <catch2/catch.hpp>

#include "cluster/seal_keys.h"
#include "oklog/env/tls.h"
#include "oklog/env/tls_authority.h"
#include "testing/sim/world.h"

namespace oklog::node_test {
namespace {

std::shared_ptr<const env::tls_keys> keys_with_authority() {
  env::tls_subject who;
  who.name = "an authority";
  who.begins = parse_rfc3339("2025-01-01T00:00:00Z").value();
  who.expires = parse_rfc3339("2035-01-01T00:00:00Z").value();
  env::tls_texts pem;
  pem.ca = env::make_authority(who).value().cert;
  return env::read_tls_keys(pem).value();
}

cluster::member member_at(std::uint64_t id, const std::string& ip) {
  cluster::member m;
  m.id = ulid{id, 1};
  m.data.gossip = cluster::make_address(ip, 7659).value();
  m.data.api_port = 7650;
  return m;
}

env::address address(const std::string& host, std::uint16_t port = 7650) {
  env::address to;
  to.host = host;
  to.port = port;
  return to;
}

struct unused_stream final : env::stream {
  env::awaitable<result<std::size_t>> read_some(char*, std::size_t) override { co_return 0U; }
  env::awaitable<result<>> wait_readable() override { co_return result<>{}; }
  result<std::size_t> read_now(char*, std::size_t) override { return 0U; }
  result<std::size_t> write_now(std::string_view) override { return 0U; }
  env::awaitable<result<>> write(std::string_view) override { co_return result<>{}; }
  result<> shutdown_send() override { return {}; }
  void close(bool) override {}
  env::endpoint remote() const override { return {}; }
};

struct caller_node {
  caller_node() {
    members.set({member_at(1, "10.0.0.1"), member_at(2, "10.0.0.2")});
    self.set_own_address("127.0.0.1:7650");
    config.access.file = "access";
  }

  const env::outgoing_request question{"POST", "/store/_pin?x=1", "body"};
  // Returns true if `receiver` would accept the signature on this node's request to `to`.
  bool convinces(const env::address& to, std::uint64_t receiver) {
    const auto header = self.prove(to, over, question);
    if (!header) return false;
    CHECK(header->name == access::proof_header);
    const access::asked asked{question.method, question.target, ulid{receiver, 1}};
    const auto proof =
        access::check_proof(keys.proofs(), header->value, asked, host.env().clock.now());
    return proof && proof->sender == ulid{1, 1} && access::is_body(*proof, question.body);
  }

  sim::world world{1};
  sim::host& host = world.add_host("n0");
  node::membership members{world.loop()};
  node::config config;
  node::cluster_keys keys{access::bytes32{1}};
  std::shared_ptr<const env::tls_keys> tls;
  node::peer_caller self{host.env(), config, members, keys, [this] { return tls; }};
  unused_stream over;
};

}  // namespace

TEST_CASE(
    "peer caller: a request signature is valid only for the node to which the request is addressed",
    "[node]") {
  caller_node n;
  n.keys.set(cluster::ring({1}));
  CHECK(n.convinces(address("10.0.0.2"), 2));
  CHECK_FALSE(n.convinces(address("10.0.0.2"), 1));
  CHECK(n.convinces(address("10.0.0.1"), 1));
  CHECK(n.convinces(address("127.0.0.1"), 1));
  for (const auto& stranger : {address("10.0.0.3"), address("10.0.0.2", 7651), address("n2")}) {
    CHECK_FALSE(n.self.prove(stranger, n.over, n.question));
  }
}

TEST_CASE("peer caller: a node without a keyring signs only requests to itself", "[node]") {
  caller_node n;
  CHECK(n.convinces(address("127.0.0.1"), 1));
  const auto header = n.self.prove(address("10.0.0.2"), n.over, n.question);
  REQUIRE(header);
  CHECK(header->name == "X-Oklog-Recipients");
  CHECK(header->value == format(n.members.all().at(1).id));
}

TEST_CASE(
    "peer caller: if a new node reuses a failed node's address, requests are signed for the new "
    "node",
    "[node]") {
  caller_node n;
  n.keys.set(cluster::ring({1}));
  auto dead = member_at(3, "10.0.0.4");
  dead.state = cluster::state::dead;
  n.members.set({member_at(1, "10.0.0.1"), dead, member_at(4, "10.0.0.4")});
  CHECK(n.convinces(address("10.0.0.4"), 4));
}

TEST_CASE("peer caller: TLS is used only if the peer accepts it and a CA is configured", "[node]") {
  caller_node n;
  auto self = member_at(1, "10.0.0.1");
  auto safe = member_at(2, "10.0.0.2");
  set_takes_tls(self.data, true);
  set_takes_tls(safe.data, true);
  n.members.set({self, safe, member_at(3, "10.0.0.3")});
  CHECK_FALSE(n.self.tls(address("10.0.0.2")));
  n.tls = keys_with_authority();
  REQUIRE(n.tls->knows_peers());
  const auto start = n.self.tls(address("10.0.0.2"));
  REQUIRE(start);
  CHECK(start->keys == n.tls);
  CHECK(start->host.empty());
  CHECK_FALSE(n.self.tls(address("10.0.0.3")));
  CHECK_FALSE(n.self.tls(address("10.0.0.9")));
  CHECK_FALSE(n.self.tls(address("127.0.0.1")));
  n.config.tls.require = true;
  CHECK(n.self.tls(address("127.0.0.1")));
}

}  // namespace oklog::node_test
