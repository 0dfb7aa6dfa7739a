// Tests how soon a cluster acknowledges lines that must be replicated, and how it handles failures.
#include <catch2/catch.hpp>

#include "node/session_peer.h"
#include "node/whole_nodes.h"
#include "oklog/api/replica_api.h"

namespace oklog::node_test::replicated_acks {
namespace {

using namespace std::chrono_literals;

void start_cluster(whole_nodes& nodes) {
  for (node::config& config : nodes.config) config.in.min_ack = session::promise::replicated;
  nodes.start_all();
  REQUIRE(nodes.all_see(nodes.config.size()));
  nodes.world.run_for(20s);  // The stores have now admitted each other.
}

bool has_queued_segments(whole_nodes& nodes) {
  return nodes.metric(0, "oklog_ingest_unconsumed_segments") != "0";
}

}  // namespace

TEST_CASE("a push with ack=fast is acknowledged no later than a durable one", "[node]") {
  whole_nodes nodes(1);
  nodes.start_all();
  nodes.world.run_for(5s);
  const auto time_of = [&](const std::string& ack) {
    const duration began = nodes.world.elapsed();
    for (int i = 0; i < 20; ++i)
      REQUIRE(nodes.post(0, "/ingest/lines?ack=" + ack, ack + std::to_string(i) + "\n") == 200);
    return nodes.world.elapsed() - began;
  };
  CHECK(time_of("fast") <= time_of("durable"));
}

TEST_CASE("K50: a healthy cluster replicates a push or a session's line in about a second",
          "[node]") {
  whole_nodes nodes(3);
  start_cluster(nodes);
  duration began = nodes.world.elapsed();
  CHECK(nodes.post(0, "/ingest/lines", "pushed\n") == 200);
  CHECK(nodes.world.elapsed() - began < 2s);

  session_peer agent(nodes.world, nodes.client_env(), {nodes.host(0).ip(), 7652});
  began = nodes.world.elapsed();
  REQUIRE(agent.say("OKLOG/2 ack=replicated\nforwarded\n"));
  REQUIRE(agent.hears("ACK 1\n"));
  CHECK(nodes.world.elapsed() - began < 2s);

  nodes.kill(0);
  const std::string stored = nodes.get(1, "/store/query?from=1h");
  CHECK(stored.find("pushed") != std::string::npos);
  CHECK(stored.find("forwarded") != std::string::npos);
}

TEST_CASE("K50: stores still collect other segments for three seconds, which delays no push",
          "[node]") {
  whole_nodes nodes(3);
  start_cluster(nodes);
  REQUIRE(nodes.post(0, "/ingest/lines", "earlier push\n") == 200);
  REQUIRE(nodes.send(0, "nobody waits for this line\n"));
  nodes.world.run_for(2500ms);
  CHECK_FALSE(has_queued_segments(nodes));  // The segment has not been flushed yet.
  nodes.world.run_for(1s);
  CHECK(has_queued_segments(nodes));

  SECTION("without a push") {
    nodes.world.run_for(2s);
    CHECK(has_queued_segments(nodes));
    nodes.world.run_for(2s);
    CHECK_FALSE(has_queued_segments(nodes));
  }
  SECTION("with a push") {
    const duration began = nodes.world.elapsed();
    CHECK(nodes.post(0, "/ingest/lines", "later push\n") == 200);
    CHECK(nodes.world.elapsed() - began < 2s);
  }
}

TEST_CASE("K50: a push that was written just before a store failed is stored once after a retry",
          "[node]") {
  whole_nodes nodes(2);
  start_cluster(nodes);
  nodes.cut({0}, {1});
  CHECK(nodes.post(0, "/ingest/lines", "needle\n") == 503);
  CHECK(nodes.metric(0, "oklog_ingest_writer_records_written_total") == "1");
  nodes.world.run_for(30s);
  CHECK(nodes.post(0, "/ingest/lines", "needle\n") == 503);

  nodes.world.net().heal();
  REQUIRE(nodes.all_see(2));
  nodes.world.run_for(20s);
  CHECK(nodes.post(0, "/ingest/lines", "needle\n") == 200);
  CHECK(nodes.metric(0, "oklog_ingest_writer_records_written_total") == "1");
}

TEST_CASE("K50: a store that takes minutes to copy is passed over if another store can replace it",
          "[node]") {
  whole_nodes nodes(3);
  // The slow store must not be the one that merges the line, so it is unable to claim it.
  nodes.config[2].ingest = false;
  nodes.config[2].st.consume.delay = 1h;
  start_cluster(nodes);
  nodes.host(2).set_pool_delay(100s, 100s);
  // Each hour is a partition of its own, so the slow store is in some of the write sets.
  std::string lines;
  for (int hours = 1; hours <= 12; ++hours) {
    const std::string time = format_rfc3339(nodes.client_env().clock.now() - hours * 1h);
    lines += R"({"time":")" + time + "\"}\n";
  }
  // Old lines also wait for half a minute for a store that does not confirm its mark (rule K27).
  const duration deadline = nodes.world.elapsed() + 40s;
  unsigned status = 0;
  while (status != 200 && nodes.world.elapsed() < deadline) {
    status = nodes.post(0, "/ingest/lines", lines);
  }
  CHECK(status == 200);
  CHECK((nodes.logged(0, "failed to replicate") || nodes.logged(1, "failed to replicate")));
  nodes.host(2).set_pool_delay(0s, 1ms);
}

TEST_CASE("K50: a store stops fetching a segment within seconds if its source is silent",
          "[node]") {
  struct discarding_sink final : api::byte_sink {
    awaitable<result<>> put(std::string /*bytes*/) override { co_return result<>{}; }
  } sink;
  whole_nodes nodes(1);
  nodes.start_all();
  api::replica_client client(nodes.client_env());
  const auto fetch = [&] {
    return nodes.world.run(client.fetch(nodes.host(0).ip() + ":7650", "absent", sink)).error().code;
  };
  REQUIRE(fetch() == errc::not_found);  // The client keeps this connection open.
  nodes.world.net().block("client", "n0");
  const duration began = nodes.world.elapsed();
  CHECK(fetch() == errc::timeout);
  CHECK(nodes.world.elapsed() - began < 6s);
}

}  // namespace oklog::node_test::replicated_acks
