// Tests label queries on a cluster, including nodes that run an older version and lines whose
// labels are unknown.
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "features/loki/logql/engine/engine_question.h"
#include "node/some_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;
using cluster::role;

namespace {

awaitable<bool> sent_from(env::environment from, env::endpoint to, std::string lines) {
  auto s = co_await from.net.connect(to);
  if (!s) co_return false;
  const auto written = co_await (*s)->write(lines);
  if (!written || !(*s)->shutdown_send()) co_return false;
  char none = 0;
  const auto end = co_await (*s)->read_some(&none, 1);
  co_return end.has_value();
}

// Machines that send plain lines. Each line is labelled with its sender's address.
class senders {
 public:
  senders(some_nodes& c, std::size_t count) : c_(c) {
    for (std::size_t i = 0; i < c.size(); ++i) {
      if (c[i].ingester) REQUIRE(c[i].ingester->log().directory().allow_labels());
    }
    for (std::size_t i = 0; i < count; ++i) {
      hosts_.push_back(&c.world.add_host("web" + std::to_string(i)));
    }
  }
  void send(std::size_t from, std::size_t to, const std::string& lines) {
    REQUIRE(c_.world.run(sent_from(hosts_[from]->env(), {c_.host(to).ip(), 7651}, lines)));
  }
  // Returns a query parameter that filters by the address of sender `i`.
  std::string where(std::size_t i, const std::string& sign = "%3D") const {
    return "where=host" + sign + hosts_[i]->ip();
  }

 private:
  some_nodes& c_;
  std::vector<sim::host*> hosts_;
};

// Makes a node respond like an older version that supports neither labels nor fields. The node
// ignores conditions on them and returns no labels.
class older_node final : public api::part_service {
 public:
  older_node(some_nodes& c, std::size_t i)
      : c_(c),
        part_(c[i]),
        listener_(*part_.env.net.listen({"0.0.0.0", port})),
        serving_(part_.env.loop) {
    api::add_part_routes(routes_, api::half::ingest, *this, part_.env.clock,
                         logql::parse_series_question);
    server_ = std::make_unique<http::server>(part_.env, *listener_, routes_, part_.limits,
                                             part_.http_metrics);
    serving_.spawn(server_->run());
    part_.member.data.api_port = port;
    c.tell();
  }
  ~older_node() override {
    serving_.stop();
    CHECK(c_.world.run_until([this] { return serving_.size() == 0; }, world_patience));
  }
  awaitable<void> answer_part(api::part_ask what, api::half h, http::responder& out) override {
    what.q = as_it_knows(std::move(what.q));
    what.by = nullptr;
    return part_.queries->peers.answer_part(std::move(what), h, out);
  }
  awaitable<void> answer_near(api::part_ask what, api::half h, std::vector<neighbour_ask> asks,
                              http::responder& out) override {
    what.q = as_it_knows(std::move(what.q));
    return part_.queries->peers.answer_near(std::move(what), h, std::move(asks), out);
  }
  awaitable<void> answer_live(query q, api::late_request late, http::responder& out) override {
    return part_.queries->peers.answer_live(as_it_knows(std::move(q)), late, out);
  }
  awaitable<void> answer_costs(api::part_ask, api::half, std::string,
                               http::responder& out) override {
    (void)co_await out.send_error(404, "no such route");
  }

  // Makes the node support labels and searches, but find no fields in any line.
  void miss_all_fields() { misses_fields_ = true; }

 private:
  static constexpr std::uint16_t port = 7660;
  query as_it_knows(query q) const {
    if (misses_fields_ && q.where.texts().empty()) return q;
    if (misses_fields_) q.topics = {"nothing"};
    q.where = {};
    q.extracted = {};
    q.labels = false;
    return q;
  }
  bool misses_fields_ = false;
  some_nodes& c_;
  some_nodes::part& part_;
  std::unique_ptr<env::listener> listener_;
  http::router routes_;
  std::unique_ptr<http::server> server_;
  env::task_group serving_;
};

}  // namespace

TEST_CASE("cluster labels: every node finds the lines of one host, whether queued or stored",
          "[node][cluster]") {
  some_nodes c(3);
  senders web(c, 3);
  for (std::size_t from = 0; from < 3; ++from) {
    for (std::size_t to = 0; to < 3; ++to) {
      web.send(from, to, numbered(0, 20, "line of " + std::to_string(from)));
    }
  }
  const auto check = [&] {
    CHECK(c.same("count&" + web.where(1)) == "60\n");
    CHECK(c.same("count&" + web.where(1, "!%3D")) == "120\n");
    CHECK(c.same("count&q=7&" + web.where(1)) == "6\n");
    CHECK(c.same(web.where(1) + "&" + web.where(2)).empty());
    const std::string last = c.same("limit=2&order=desc&" + web.where(2));
    CHECK(lines_in(last) == 2);
    CHECK(has(last, " line of 2 19"));
    CHECK(has(c.same("format=json&limit=1&" + web.where(0)), "\"labels\":{\"host\":\""));
    CHECK(lines_in(c.same("q=7&after=1&" + web.where(0))) == 6 + 6 + 5);  // 7, 17, gaps
  };
  check();
  c.consume();
  REQUIRE(c.consume_everything());
  check();
}

TEST_CASE("K32: a query by label excludes lines from a node that does not support labels",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  senders web(c, 2);
  web.send(0, 0, "here\n");
  web.send(0, 1, "at an older node\n");
  const older_node old(c, 1);
  CHECK(lines_in(c.query(0, "").body) == 2);
  const answer nobody = c.query(0, "where=host%3Dnosuch");
  CHECK(nobody.body.empty());
  CHECK(nobody.trailer("X-Oklog-Coverage") == "partial");
  CHECK(has(nobody.trailer("X-Oklog-Summary"), "does not support labels"));
  const answer one = c.query(0, "limit=5&" + web.where(0));
  CHECK(lines_in(one.body) == 1);
  CHECK(has(one.body, " here"));
  CHECK(one.trailer("X-Oklog-Coverage") == "partial");
  // Conditions on the topic still work, because every version reports a line's topic.
  const answer topic = c.query(0, "count&where=topic%3Ddefault");
  CHECK(topic.body == "2\n");
  CHECK(topic.trailer("X-Oklog-Coverage") == "full");
  CHECK(c.query(0, "count&where=topic!%3Ddefault").body == "0\n");
}

TEST_CASE("K32: the coordinating node aggregates lines from a node that cannot count by field",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  senders web(c, 1);
  web.send(0, 0, "status=200\n");
  web.send(0, 1, "status=502\nstatus=502\nat an older node\n");
  const older_node old(c, 1);
  const auto said = nlohmann::json::parse(c.get(0, "/store/fields" + always + "&name=status").body);
  CHECK(said["values"].dump() == R"([{"lines":2,"value":"502"},{"lines":1,"value":"200"}])");
  CHECK(said["none"] == 1);
  const auto result = [&](const std::string& asked) {
    const auto calc = nlohmann::json::parse(c.get(0, "/store/calc" + always + asked).body);
    CHECK(calc["coverage"]["coverage"] == "full");
    return calc["rows"][0]["results"][0];
  };
  CHECK(result("&calc=sum(status)") == 1204);
  CHECK(result("&calc=sum(class)&extract=%3D(%3FP%3Cclass%3E.)&where=class%3E2") == 10);
}

TEST_CASE("K32: the coordinating node filters lines from a node that parses fields differently",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  senders web(c, 1);
  older_node old(c, 1);
  old.miss_all_fields();
  const auto seen = c.watch(0, "where=status%3D502");
  c.world.run_for(1s);
  web.send(0, 1, "status=200 took=502\nstatus=502\nstatus=503\n");
  c.world.run_for(10s);
  REQUIRE(seen->size() == 2);  // The first entry is for the response headers.
  CHECK(has(seen->back().line, "status=502"));
  const answer first = c.query(0, "limit=1&where=status%3D502");
  CHECK(first.body.ends_with(" status=502\n"));
  CHECK(first.trailer("X-Oklog-Coverage") == "full");
  CHECK(c.query(0, "count&where=status%3E500").body == "2\n");
  CHECK(c.query(0, "count&" + web.where(0)).body == "3\n");
}

TEST_CASE("K32: the coordinating node groups lines from a node that does not support patterns",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  c.send(0, "disk 1 is full\n");
  c.send(1, "disk 2 is full\nat an older node\n");
  const older_node old(c, 1);
  const auto said = nlohmann::json::parse(c.get(0, "/store/patterns" + always).body);
  REQUIRE(said["patterns"].size() == 2);
  CHECK(said["patterns"][0]["example"] == "at an older node");
  CHECK(said["patterns"][1]["lines"] == 2);
  const std::string disk = said["patterns"][1]["id"];
  CHECK(c.query(0, "count&where=_pattern%3D" + disk).body == "2\n");
  CHECK(lines_in(c.query(0, "where=_pattern!%3D" + disk).body) == 1);
}

TEST_CASE(
    "K32: a live stream that filters by label excludes lines from a node that does not support "
    "labels",
    "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest, role::ingest});
  senders web(c, 2);
  const older_node old(c, 1);
  const auto seen = c.watch(0, "summary&format=json&" + web.where(0));
  c.world.run_for(1s);
  for (std::size_t to = 0; to < 3; ++to) {
    for (std::size_t from = 0; from < 2; ++from) {
      web.send(from, to, "from " + std::to_string(from) + " to " + std::to_string(to) + "\n");
    }
  }
  c.world.run_for(10s);
  std::string all;
  for (const seen_line& l : *seen) all += l.line + "\n";
  INFO(all);
  CHECK(has(all, "from 0 to 0"));
  CHECK(has(all, "from 0 to 2"));
  CHECK_FALSE(has(all, "from 0 to 1"));
  CHECK_FALSE(has(all, "from 1"));
  CHECK(has(all, "does not support labels"));
}

TEST_CASE(
    "K28: lines whose labels are unknown match no label condition, so the result is marked as "
    "partial",
    "[node][cluster]") {
  some_nodes c(2);
  senders web(c, 1);
  c.put_into_store(1, test::lines(test::first_ms, 1, 10));
  web.send(0, 0, "known\n");
  for (const char* sign : {"%3D", "!%3D"}) {
    const answer a = c.query(0, "where=host" + std::string(sign) + "nosuch");
    CHECK(lines_in(a.body) == (std::string(sign) == "%3D" ? 0 : 1));
    CHECK(a.trailer("X-Oklog-Coverage") == "partial");
    CHECK(has(a.trailer("X-Oklog-Summary"), "lines with unknown labels"));
  }
  // The result is also partial if a limit ends the query before all lines have been read.
  const answer first = c.query(0, "limit=1&" + web.where(0));
  CHECK(lines_in(first.body) == 1);
  CHECK(first.trailer("X-Oklog-Coverage") == "partial");
  // The result is complete for a time range in which the labels of all lines are known.
  const answer now = c.get(0, "/store/query?where=host%3Dnosuch");
  CHECK(now.trailer("X-Oklog-Coverage") == "full");
}

TEST_CASE("cluster labels: each host's log volume is counted once, regardless of replicas",
          "[node][cluster]") {
  some_nodes c(3);
  want_copies(c, 2);
  senders web(c, 2);
  for (std::size_t to = 0; to < 3; ++to) {
    web.send(0, to, numbered(10, 20));
    web.send(1, to, numbered(10, 40));
  }
  const auto check = [&] {
    for (std::size_t i = 0; i < 3; ++i) {
      const auto said =
          nlohmann::json::parse(c.get(i, "/store/labels" + always + "&label=host").body);
      INFO(said.dump());
      REQUIRE(said["values"].size() == 2);
      CHECK(said["values"][0]["lines"] == 90);
      CHECK(said["values"][1]["lines"] == 30);
      CHECK(said["values"][1]["bytes"] == 3 * 10 * 8);
      CHECK(said["unknown"]["lines"] == 0);
      CHECK(said["answer"]["coverage"] == "full");
    }
  };
  check();
  c.consume();
  REQUIRE(c.consume_everything());
  check();
}

TEST_CASE("K18: label volumes are read from the other replica if a store fails at any moment",
          "[node][cluster]") {
  const std::string failing = GENERATE("node1", "node2");
  const int after_ms = GENERATE(range(0, 60, 4));
  CAPTURE(failing, after_ms);
  some_nodes c({role::store, role::store, role::store});
  for (const std::size_t i : {1U, 2U}) c.put_into_store(i, test::lines(test::first_ms, 1, 50));
  c.world.net().set_latency(5ms, 5ms);
  std::optional<answer> got;
  c.ask_later(0, "/store/labels" + always, got);
  c.world.run_for(after_ms * 1ms);
  c.world.net().refuse(failing);
  c.world.net().reset("node0", failing);
  REQUIRE(c.world.run_until([&] { return got.has_value(); }, 1min));
  CHECK(nlohmann::json::parse(got->body)["unknown"]["lines"] == 50);
}

TEST_CASE("K28: if replicas differ only in their labels, a query uses the labels of both",
          "[node][cluster]") {
  some_nodes c({role::store, role::store});
  const test::plain_records records = test::lines(test::first_ms, 1, 50);
  stream_labels known;
  known.add(records.front().id.stream(),
            std::make_shared<const label_set>(std::vector<label>{{"host", "web1"}}));
  for (std::size_t i = 0; i < 2; ++i) {
    std::vector<consume_input> inputs(1);
    inputs.front().bytes = test::ingest_bytes(records, 0, 100, i == 0 ? known : stream_labels());
    consume_job job = c[i].storer->log().begin_consume(std::move(inputs));
    job.run();
    const auto done = c[i].storer->log().end_consume(std::move(job));
    REQUIRE(done);
  }
  CHECK(c.same("count&where=label.host%3Dweb1") == "50\n");
  CHECK(c.same("count&where=label.host!%3Dweb1") == "0\n");
  // For a count, stores send hashes instead of text. If a condition could also match a field in the
  // text, each store must therefore evaluate it using only its own replica's labels.
  const answer counted = c.query(0, "count&where=host%3Dweb1");
  CHECK(counted.body == "50\n");
  CHECK(counted.trailer("X-Oklog-Coverage") == "partial");
  CHECK(lines_in(c.same("limit=5&order=desc&where=host%3Dweb1")) == 5);
  CHECK(has(c.same("limit=1&format=json"), "\"host\":\"web1\""));
}

TEST_CASE(
    "K32: the coordinating node filters the lines from a node that ignores the search parameter",
    "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  senders web(c, 1);
  web.send(0, 0, "status=200\nstatus=502\n");
  web.send(0, 1, "status=200\nstatus=503\nstatus=404 msg=Fatal\n");
  const older_node old(c, 1);
  const std::string search = "search=status%3E%3D500+OR+fatal";
  const answer found = c.query(0, search);
  CHECK(lines_in(found.body) == 3);
  CHECK_FALSE(has(found.body, "status=200"));
  CHECK(found.trailer("X-Oklog-Coverage") == "full");
  CHECK(c.query(0, "count&" + search).body == "3\n");
  CHECK(has(c.query(0, "limit=2&" + search).body, "status=503"));
  const auto seen = c.watch(0, search);
  c.world.run_for(1s);
  web.send(0, 1, "status=200\nstatus=504\n");
  c.world.run_for(10s);
  std::string all;
  for (const seen_line& l : *seen) all.append(l.line) += '\n';
  INFO(all);
  CHECK(has(all, "status=504"));
  CHECK_FALSE(has(all, "status=200"));
}

namespace {

// Adds a stream whose `host` label is `host` to the same partition of a store.
void store_host(some_nodes& c, std::size_t store, std::uint64_t stream, const std::string& host,
                std::size_t lines) {
  stream_labels known;
  known.add(stream, std::make_shared<const label_set>(std::vector<label>{{"host", host}}));
  c.put_into_store(store, test::lines(test::first_ms, 1, lines, "default", stream), known);
}

std::map<std::string, int> lines_by_host(const answer& got) {
  std::map<std::string, int> lines;
  const auto body = nlohmann::json::parse(got.body);
  for (const auto& row : body["values"]) lines[row["value"].get<std::string>()] = row["lines"];
  return lines;
}

}  // namespace

TEST_CASE("K18: labels list the values of all differing replicas, and count common lines once",
          "[node][cluster]") {
  some_nodes c({role::store, role::store, role::store});
  for (const std::size_t i : {1U, 2U}) store_host(c, i, 1, "both", 50);
  store_host(c, 1, 2, "fuller", 20);
  store_host(c, 2, 3, "smaller", 3);
  const std::map<std::string, int> expected{{"both", 50}, {"fuller", 20}, {"smaller", 3}};
  for (std::size_t i = 0; i < 3; ++i) {
    const answer got = c.get(i, "/store/labels" + always + "&label=host");
    CHECK(lines_by_host(got) == expected);
    CHECK(nlohmann::json::parse(got.body)["all"]["lines"] == 73);
    CHECK(got.header("X-Oklog-Coverage") == "full");
  }
}

TEST_CASE("K18: labels are counted on a smaller replica if the fullest one fails at any moment",
          "[node][cluster]") {
  const int after_ms = GENERATE(range(0, 60, 4));
  CAPTURE(after_ms);
  some_nodes c({role::store, role::store, role::store});
  for (const std::size_t i : {1U, 2U}) store_host(c, i, 1, "both", 50);
  store_host(c, 1, 2, "fuller", 20);
  c.world.net().set_latency(5ms, 5ms);
  std::optional<answer> got;
  c.ask_later(0, "/store/labels" + always + "&label=host", got);
  c.world.run_for(after_ms * 1ms);
  c.world.net().refuse("node1");
  c.world.net().reset("node0", "node1");
  REQUIRE(c.world.run_until([&] { return got.has_value(); }, 1min));
  CHECK(lines_by_host(*got)["both"] == 50);
}

TEST_CASE("cluster labels: a node that freezes at any moment delays labels by at most six seconds",
          "[node][cluster]") {
  const int after_ms = GENERATE(range(0, 120, 8));
  CAPTURE(after_ms);
  some_nodes c(3);
  for (const std::size_t i : {1U, 2U}) store_host(c, i, 1, "both", 50);
  c.world.net().set_latency(5ms, 5ms);
  std::optional<answer> got;
  c.ask_later(0, "/store/labels" + always + "&label=host", got);
  c.world.run_for(after_ms * 1ms);
  c.host(1).pause();
  const bool in_time = c.world.run_until([&] { return got.has_value(); }, 6s);
  c.host(1).resume();
  REQUIRE(c.world.run_until([&] { return got.has_value(); }, 1min));
  CHECK(in_time);
  CHECK(lines_by_host(*got)["both"] == 50);
}
