#include "node/whole_nodes.h"
#include "oklog/document/document.h"
#include "oklog/segment/block.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

struct dropping_nodes : whole_nodes {
  using whole_nodes::whole_nodes;

  void begin_with_rule() {
    start_all();
    REQUIRE(all_see(config.size()));
    world.run_for(10s);
    REQUIRE(world.run(change(http::method::put, "&search=noise")) == 200);
    world.run_for(15s);
  }
  awaitable<unsigned> change(http::method how, std::string terms) {
    http::client client(client_env());
    http::client_request request;
    request.method = how;
    request.url = "http://" + host(0).ip() + ":7650/-/drop?name=quiet" + terms;
    const auto answer = co_await client.send(std::move(request));
    co_return answer ? answer->status() : 0;
  }
  // Sends a block to node 0, marked as a retry.
  awaitable<result<>> repeat(std::string text) {
    batch records;
    const auto ms = static_cast<std::uint64_t>(unix_ms(client_env().clock.now()));
    records.add({ulid::make(ms, 5, 1), "web", text});
    const std::string block = encode_block(records, block_compression_level).bytes;
    const env::endpoint to{host(0).ip(), 7652};
    CO_TRY_LET(const auto stream, co_await client_env().net.connect(to));
    const std::string out = "OKLOG/2 enc=blocks\nSTREAM 5 topic=web\nAGAIN " +
                            std::to_string(block.size()) + "\n" + block;
    CO_TRY(co_await stream->write(out));
    co_await world.loop().sleep(2s);
    co_return result<>{};
  }
  bool says(std::size_t i, const std::string& target, std::string_view text) {
    return get(i, target).find(text) != std::string::npos;
  }
  std::string dropped(std::size_t i) { return metric(i, "oklog_drop_lines_total{rule=\"quiet\"}"); }
};

}  // namespace

TEST_CASE(
    "K36: query results mention a deleted drop rule for as long as an isolated node kept applying "
    "it",
    "[node]") {
  dropping_nodes c(3);
  c.begin_with_rule();
  c.cut({0, 1}, {2});
  c.world.run_for(30s);
  REQUIRE(c.world.run(c.change(http::method::del, "")) == 200);
  c.world.run_for(10s);
  const std::string question =
      "/store/query?summary=1&from=" + format_rfc3339(c.client_env().clock.now());
  REQUIRE(c.send(2, "noise\n"));
  CHECK_FALSE(c.says(0, question, "quiet"));
  c.world.run_for(6s);
  c.kill(2);
  c.world.net().heal();
  REQUIRE(c.start(2));
  c.world.run_for(30s);
  CHECK(c.dropped(2) == "1");
  CHECK(c.says(0, question, "quiet"));
  REQUIRE(c.send(2, "noise\n"));
  CHECK(c.get(0, "/store/query?format=raw") == "noise\n");
  CHECK_FALSE(c.says(0, "/store/query?summary=1&from=5s", "quiet"));
}

TEST_CASE(
    "K36: resent lines are not dropped if an ingester without support for drop rules may have "
    "stored them",
    "[node]") {
  dropping_nodes c(2);
  c.config[1].reads &= ~cluster::drop_format;
  c.begin_with_rule();
  CHECK(c.says(0, "/-/status", "drop_needs_upgrade"));
  REQUIRE(c.world.run(c.repeat("noise 1")));
  c.stop(1);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(20s);
  CHECK_FALSE(c.says(0, "/-/status", "drop_needs_upgrade"));
  REQUIRE(c.world.run(c.repeat("noise 2")));
  CHECK(c.dropped(0) == "1");
  CHECK(c.get(0, "/store/query?format=raw") == "noise 1\n");
}

TEST_CASE("K36: a drop rule that is removed while a clock is far ahead stops dropping lines",
          "[node]") {
  dropping_nodes c(1);
  c.begin_with_rule();
  c.host(0).step_wall_clock(5h);
  REQUIRE(c.world.run(c.change(http::method::del, "")) == 200);
  c.host(0).step_wall_clock(-5h);
  c.world.run_for(10s);
  REQUIRE(c.send(0, "noise 1\n"));
  CHECK(c.get(0, "/store/query?format=raw") == "noise 1\n");

  SECTION("removing the rule again corrects its end") {
    REQUIRE(c.world.run(c.change(http::method::del, "")) == 200);
    c.world.run_for(10s);
    CHECK_FALSE(c.says(0, "/store/query?summary=1&from=5s", "quiet"));
    CHECK(c.world.run(c.change(http::method::del, "")) == 404);
  }
  SECTION("a new rule with the same name takes effect at once") {
    REQUIRE(c.world.run(c.change(http::method::put, "&search=noise")) == 200);
    REQUIRE(c.send(0, "noise 2\n"));
    CHECK(c.get(0, "/store/query?format=raw") == "noise 1\n");
  }
}

TEST_CASE("K59: a rule that depends on log formats is rejected until all nodes support them",
          "[node]") {
  dropping_nodes c(2);
  c.config[1].reads &= ~cluster::log_formats_format;
  c.begin_with_rule();
  const std::string terms = "&search=client%3D10.0.0.1&anyway=1";
  CHECK(c.world.run(c.change(http::method::put, terms)) == 200);
  CHECK(c.world.run(c.change(http::method::put, terms + "&log_format=sshd")) == 400);
  REQUIRE(c.post(0, "/ingest/lines?label.oklog.format=sshd", "a line\n") / 100 == 2);
  CHECK(c.world.run(c.change(http::method::put, terms)) == 400);
  CHECK(c.world.run(c.change(http::method::put, terms + "&log_format=none")) == 200);
  c.stop(1);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(20s);
  CHECK(c.world.run(c.change(http::method::put, terms)) == 200);
}

TEST_CASE("K30: a separate rate limit for each field value is rejected until all nodes support it",
          "[node]") {
  dropping_nodes c(2);
  c.config[1].reads &= ~cluster::rates_by_value_format;
  c.begin_with_rule();
  const std::string terms = "&topic=web&above=1MB/s&by=pod";
  CHECK(c.world.run(c.change(http::method::put, terms)) == 400);
  c.stop(1);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(20s);
  CHECK(c.world.run(c.change(http::method::put, terms)) == 200);
}

TEST_CASE(
    "K36: if a rule drops the last lines of a push, the push is acknowledged only after its other "
    "lines are on disk",
    "[node]") {
  dropping_nodes c(1);
  c.begin_with_rule();
  std::string body = "wanted\n";
  while (body.size() < 3 * block_bytes_target) body += std::string(1000, '.') + " noise\n";
  REQUIRE(c.post(0, "/ingest/lines", body) / 100 == 2);
  CHECK(c.metric(0, "oklog_ingest_writer_syncs_total") == "1");
  c.host(0).crash();
  c.stop(0);
  REQUIRE(c.start(0));
  CHECK(c.get(0, "/store/query?format=raw") == "wanted\n");
}

TEST_CASE("K36: a rule from a newer version drops nothing and is reported in the status",
          "[node]") {
  dropping_nodes c(1);
  c.start_all();
  c.stop(0);
  document::document_set all;
  document::edition rule;
  rule.text = R"({"periods":[{"from_ms":1,"to_ms":281474976710655,"except":"errors"}]})";
  REQUIRE(all.write({"drop", "quiet"}, rule, ulid::lowest(1)));
  REQUIRE(env::write_file(c.host(0).stored(), c.config[0].st.log.path, "documents.json",
                          all.to_json()));
  REQUIRE(c.start(0));
  REQUIRE(c.send(0, "noise\n"));
  CHECK(c.get(0, "/store/query?format=raw") == "noise\n");
  CHECK(c.says(0, "/-/status", "drop_rule_unreadable"));
}

}  // namespace oklog::node_test
