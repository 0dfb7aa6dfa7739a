// Tests LogQL metric queries in a cluster. Each line must be counted once, or the result must
// report that lines are missing.
#include <catch2/catch.hpp>
#include <deque>
#include <nlohmann/json.hpp>

#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/node/loki_feature.h"
#include "node/some_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

using metric_values = std::map<std::string, std::string>;

const std::string lines_by_status =
    R"(sum by (status) (count_over_time({topic="default"} | logfmt [12h])))";

// Runs nodes whose stores serve Loki's read API.
class metric_nodes {
 public:
  explicit metric_nodes(std::vector<cluster::role> roles) : c(std::move(roles)) {
    for (std::size_t i = 0; i < c.size(); ++i) {
      if (c[i].ingester) REQUIRE(c[i].ingester->log().directory().allow_labels());
      if (c[i].storer) services_.emplace_back(c[i].env, *c[i].queries).add_routes(c[i].routes);
    }
  }
  explicit metric_nodes(std::size_t count)
      : metric_nodes(std::vector(count, cluster::role::ingeststore)) {}

  answer get(std::size_t node, const std::string& query) {
    c.world.run_for(10ms);
    return c.get(node, "/loki/api/v1/query?query=" + http::percent_encode(query));
  }
  nlohmann::json ask(std::size_t node, const std::string& query) {
    const answer a = get(node, query);
    INFO(a.body);
    REQUIRE(a.status == 200);
    return nlohmann::json::parse(a.body);
  }
  // Returns the values keyed by their `status` label, and checks that the result is complete.
  metric_values values(std::size_t node, const std::string& query = lines_by_status) {
    const nlohmann::json whole = ask(node, query);
    INFO(whole.dump());
    CHECK_FALSE(whole.contains("warnings"));
    return values_in(whole);
  }
  static metric_values values_in(const nlohmann::json& whole) {
    metric_values found;
    for (const auto& series : whole["data"]["result"]) {
      found[series["metric"].value("status", "")] = series["value"][1];
    }
    return found;
  }

 private:
  std::deque<node::loki_feature> services_;  // These must outlive the servers.

 public:
  some_nodes c;
};

// Every tenth line has status 502.
std::string metric_line(int n) {
  return (n % 10 == 0 ? "status=502 n=" : "status=200 n=") + std::to_string(n);
}

std::string metric_lines(int count) {
  std::string lines;
  for (int n = 1; n <= count; ++n) lines.append(metric_line(n)) += '\n';
  return lines;
}

test::plain_records old_metric_lines(some_nodes& c) {
  test::plain_records all = old_lines(c, 1, 100);
  for (int n = 1; n <= 100; ++n) all[static_cast<std::size_t>(n) - 1].text = metric_line(n);
  return all;
}

stream_labels labels_of_old_metric_lines() {
  stream_labels known;
  known.add(7, std::make_shared<const label_set>(std::vector<label>{{"app", "shop"}}));
  return known;
}

// Simulates an older ingester, which ignores `series` because it does not know that parameter.
class ingester_without_series final : public api::part_service {
 public:
  ingester_without_series(some_nodes& c, std::size_t i)
      : c_(c),
        part_(c[i]),
        listener_(*part_.env.net.listen({"0.0.0.0", port})),
        serving_(part_.env.loop) {
    api::add_part_routes(routes_, api::half::ingest, *this, part_.env.clock,
                         logql::parse_series_question);
    server_.emplace(part_.env, *listener_, routes_, part_.limits, part_.http_metrics);
    serving_.spawn(server_->run());
    part_.member.data.api_port = port;
    c.tell();
  }
  ~ingester_without_series() override {
    serving_.stop();
    CHECK(c_.world.run_until([this] { return serving_.size() == 0; }, world_patience));
  }
  awaitable<void> answer_part(api::part_ask what, api::half h, http::responder& out) override {
    what.table = nullptr;
    asked_for_texts = asked_for_texts || !what.hashes;
    return part_.queries->peers.answer_part(std::move(what), h, out);
  }
  awaitable<void> answer_near(api::part_ask, api::half, std::vector<neighbour_ask>,
                              http::responder& out) override {
    return refuse(out);
  }
  awaitable<void> answer_live(query, api::late_request, http::responder& out) override {
    return refuse(out);
  }
  awaitable<void> answer_costs(api::part_ask, api::half, std::string,
                               http::responder& out) override {
    return refuse(out);
  }

  bool asked_for_texts = false;

 private:
  static constexpr std::uint16_t port = 7660;
  static awaitable<void> refuse(http::responder& out) {
    (void)co_await out.send_error(404, "no such route");
  }
  some_nodes& c_;
  some_nodes::part& part_;
  std::unique_ptr<env::listener> listener_;
  http::router routes_;
  std::optional<http::server> server_;
  env::task_group serving_;
};

}  // namespace

TEST_CASE("K17: a metric query counts each line once while lines move from ingesters to stores",
          "[node][cluster]") {
  metric_nodes nodes(3);
  want_copies(nodes.c, 2);
  for (std::size_t i = 0; i < 3; ++i) nodes.c.send(i, metric_lines(100));
  const std::string largest =
      R"(max_over_time({topic="default"} | logfmt | unwrap n [12h]) by (status))";
  const auto check = [&] {
    for (std::size_t i = 0; i < 3; ++i) {
      CHECK(nodes.values(i) == metric_values{{"200", "270"}, {"502", "30"}});
    }
    CHECK(nodes.values(0, largest) == metric_values{{"200", "99"}, {"502", "100"}});
  };
  check();

  // Simulates a store that has written a segment but has not yet committed it.
  test::plain_records held;
  stream_labels known;
  for (const block_ref& ref : nodes.c[0].ingester->log().snapshot(ulid_min, ulid_max)) {
    const auto block = load_block(ref);
    REQUIRE(block);
    known.add(block->labels());
    block->for_each([&](const record_view& r) {
      held.push_back({r.id, std::string(r.topic), std::string(r.text)});
    });
  }
  REQUIRE(held.size() == 100);
  nodes.c.put_into_store(1, held, known);
  check();

  nodes.c.consume();
  for (int i = 0; i < 4; ++i) {
    nodes.c.world.run_for(2s);
    check();
  }
  REQUIRE(nodes.c.consume_everything());
  check();
}

TEST_CASE("K18: a metric query counts each line once, even if replicas differ", "[node][cluster]") {
  metric_nodes nodes(3);
  const test::plain_records all = old_metric_lines(nodes.c);
  nodes.c.put_into_store(0, {all.begin(), all.begin() + 70}, labels_of_old_metric_lines());
  nodes.c.put_into_store(1, {all.begin() + 40, all.end()}, labels_of_old_metric_lines());
  nodes.c.put_into_store(2, {all.begin() + 20, all.begin() + 80});  // This replica has no labels.
  const std::string median = R"(quantile_over_time(0.5, {topic="default"} | logfmt | unwrap n [12h])
                                by (app))";
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(nodes.values(i) == metric_values{{"200", "90"}, {"502", "10"}});
    CHECK(nodes.values(i, median) == metric_values{{"", "50.5"}});
  }
}

TEST_CASE("K19: a metric query warns if a node is down and its lines are missing",
          "[node][cluster]") {
  metric_nodes nodes(3);
  want_copies(nodes.c, 2);
  for (std::size_t i = 0; i < 2; ++i) nodes.c.send(i, metric_lines(100));
  nodes.c.send(2, metric_lines(10));
  nodes.c.kill(2);
  const nlohmann::json whole = nodes.ask(0, lines_by_status);
  CHECK(metric_nodes::values_in(whole) == metric_values{{"200", "180"}, {"502", "20"}});
  REQUIRE(whole.contains("warnings"));
  CHECK(has(whole["warnings"].dump(), "partial: "));
  CHECK(has(whole["warnings"].dump(), nodes.c.host(2).ip()));
}

TEST_CASE("K32: a node that does not support metric queries sends its raw records instead",
          "[node][cluster]") {
  metric_nodes nodes({cluster::role::ingeststore, cluster::role::ingest});
  ingester_without_series older(nodes.c, 1);
  for (std::size_t i = 0; i < 2; ++i) nodes.c.send(i, metric_lines(100));
  CHECK(nodes.values(0) == metric_values{{"200", "180"}, {"502", "20"}});
  CHECK(older.asked_for_texts);
}

TEST_CASE("K28: a metric query warns about lines whose labels are unknown", "[node]") {
  for (const std::size_t count : {std::size_t{1}, std::size_t{2}}) {
    metric_nodes nodes(count);
    nodes.c.put_into_store(count - 1, old_metric_lines(nodes.c));
    const nlohmann::json by_topic = nodes.ask(0, lines_by_status);
    CHECK(metric_nodes::values_in(by_topic) == metric_values{{"200", "90"}, {"502", "10"}});
    CHECK(has(by_topic.value("warnings", nlohmann::json()).dump(), "with only the 'topic' label"));
    const nlohmann::json by_label = nodes.ask(0, R"(sum(count_over_time({app="shop"} [12h])))");
    CHECK(by_label["data"]["result"].empty());
    CHECK(has(by_label.value("warnings", nlohmann::json()).dump(), "partial: "));
  }
}

TEST_CASE("metric queries: an error in one line fails the query, whichever node has the line",
          "[node][cluster]") {
  metric_nodes nodes(2);
  nodes.c.put_into_store(1, old_metric_lines(nodes.c), labels_of_old_metric_lines());
  for (std::size_t i = 0; i < 2; ++i) {
    const answer a = nodes.get(i, R"(count_over_time({app="shop"} | json [12h]))");
    CHECK(a.status == 400);
    CHECK(has(a.body, "pipeline error: 'JSONParserErr'"));
  }
}
