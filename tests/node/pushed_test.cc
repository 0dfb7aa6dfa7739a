// Tests lines that shippers push over HTTP, and the guarantees after a success or a refusal.
#include <algorithm>
#include <catch2/catch.hpp>

#include "node/rights.h"
#include "node/whole_nodes.h"
#include "oklog/cluster/heard_marks.h"
#include "oklog/query/text_masks.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

using lines = std::vector<std::string>;

answer push(one_node& n, const std::string& body, const std::string& parameters = "",
            http::header_list headers = {}) {
  http::client_request r;
  r.method = http::method::post;
  r.url = "/ingest/lines" + parameters;
  r.headers = std::move(headers);
  r.body = body;
  return n.world.run(n.asking(std::move(r)));
}

// Returns JSON lines that are timestamped about one second ago.
std::string dated(const env::environment& env, int count) {
  std::string all;
  const std::int64_t now = unix_ms(env.clock.now());
  for (int i = 0; i < count; ++i) {
    all += "{\"ts\":" + std::to_string(now - 1001 + i % 2) + ",\"n\":\"same\"}\n";
  }
  return all;
}

// Returns two equal JSON lines and a third one, all with timestamps `ago` before the current time.
std::string dated_at(const env::environment& env, duration ago) {
  const std::int64_t ms = unix_ms(env.clock.now() - ago);
  const auto line = [](std::int64_t at) { return "{\"ts\":" + std::to_string(at) + "}\n"; };
  return line(ms) + line(ms) + line(ms + 1);
}

void run_to_second(sim::world& world, const env::environment& env, std::int64_t second) {
  const std::int64_t left = (second * 1000 + 60'000 - unix_ms(env.clock.now()) % 60'000) % 60'000;
  world.run_for(std::chrono::milliseconds(left));
}

// Pushes one line per request, without retries, until the node stops responding.
awaitable<void> push_on(one_node& n, lines& answered, lines& refused) {
  for (int i = 0;; ++i) {
    http::client_request r;
    r.method = http::method::post;
    r.url = "/ingest/lines";
    r.body = "line " + std::to_string(i);
    const std::string line = r.body;
    const answer a = co_await n.asking(std::move(r));
    if (a.status == 0) co_return;
    (a.status == 200 ? answered : refused).push_back(line);
  }
}

std::uint64_t used_bytes(const sim::disk& d) {
  std::uint64_t bytes = 0;
  for (const std::string& f : d.files()) bytes += d.contents(f).value_or("").size();
  return bytes;
}

}  // namespace

TEST_CASE("pushed: lines survive a power failure once the node has responded with 200", "[node]") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    REQUIRE(n.start());
    const answer a = push(n, "one\ntwo\n", "?topic=web&label.host=w1");
    CHECK(a.status == 200);
    CHECK(a.body == "2\n");
    n.crash();
    REQUIRE(n.start());
    CHECK(n.lines("topic=web&where=host%3Dw1") == lines{"one", "two"});
  }
}

TEST_CASE("pushed: a retried request creates no duplicates, even on another node", "[node]") {
  whole_nodes c(2);
  c.start_all();
  REQUIRE(c.all_see(2));
  const std::string body = dated(c.host(0).env(), 50);
  for (const std::size_t to : {0U, 1U, 0U}) CHECK(c.post(to, "/ingest/lines", body) == 200);
  CHECK(c.get(1, query_target("count=1")) == "50\n");
  c.world.run_for(20s);  // The lines have now been moved to the stores.
  CHECK(c.get(0, query_target("count=1")) == "50\n");
}

TEST_CASE("pushed: a retry with replaced timestamps creates no duplicates on another node",
          "[node]") {
  const duration ago = GENERATE(duration(24h * 400), duration(-1h), duration(-48h));
  whole_nodes c(2);
  c.start_all();
  REQUIRE(c.all_see(2));
  run_to_second(c.world, c.host(0).env(), 5);
  const std::string body = dated_at(c.host(0).env(), ago);
  CHECK(c.post(0, "/ingest/lines", body) == 200);
  c.world.run_for(40s);
  CHECK(c.post(1, "/ingest/lines", body) == 200);
  CHECK(c.get(0, query_target("count=1")) == "3\n");
}

TEST_CASE(
    "pushed: a node recognises a retry with replaced timestamps for three minutes, even if it was "
    "killed",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  run_to_second(n.world, n.host.env(), 55);
  const std::string first = dated_at(n.host.env(), -1h);
  const std::string second = dated_at(n.host.env(), -2h);
  for (int attempt = 0; attempt < 3; ++attempt) {
    CHECK(push(n, first).status == 200);
    CHECK(push(n, second).status == 200);
    CHECK(n.lines().size() == 6);
    n.kill();
    n.world.run_for(70s);
    REQUIRE(n.start());
  }
  // By now, the first attempt's timestamp would be too old for a query of the last five minutes.
  CHECK(push(n, first).status == 200);
  CHECK(n.lines().size() == 9);
}

TEST_CASE("pushed: if the disk is full, the whole request is refused and nothing is stored",
          "[node]") {
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  one_node n;
  n.config.disk_reserve = 10 * mib;
  REQUIRE(n.start());
  n.host.disk().set_capacity(used_bytes(n.host.disk()) + 5 * mib);
  n.world.run_for(3s);
  const duration began = n.world.elapsed();
  const answer a = push(n, "one\ntwo\n");
  CHECK(a.status == 503);
  CHECK(a.header("Retry-After") == "1");
  CHECK(a.body.find("the disk is full") != std::string::npos);
  CHECK(n.world.elapsed() - began < 10s);
  n.host.disk().set_capacity(1000 * mib);
  n.world.run_for(10s);
  CHECK(n.lines().empty());
  CHECK(push(n, "one\ntwo\n").status == 200);
  CHECK(n.lines() == lines{"one", "two"});
}

TEST_CASE(
    "pushed: a node that is shutting down stores all the lines that it accepted and none that it "
    "refused",
    "[node]") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    REQUIRE(n.start());
    lines answered, refused;
    n.tasks.spawn(push_on(n, answered, refused));
    n.world.run_for(100ms + 7ms * seed);
    CHECK(n.stop() == 0);
    n.world.run_for(1s);
    REQUIRE(n.start());
    const lines found = n.lines();
    REQUIRE(answered.size() > 3);
    for (const std::string& line : answered) {
      CHECK(std::count(found.begin(), found.end(), line) == 1);
    }
    for (const std::string& line : refused) {
      CHECK(std::count(found.begin(), found.end(), line) == 0);
    }
  }
}

TEST_CASE(
    "pushed: if a request times out after its lines were stored, retrying it creates no duplicates",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  n.host.disk().fail_syncs(true);
  const duration began = n.world.elapsed();
  CHECK(push(n, "one\n").status == 503);
  CHECK(n.world.elapsed() - began < 10s);
  const answer again = push(n, "one\n");
  CHECK(again.status == 503);
  CHECK_THAT(again.body, Catch::Contains("the disk is too slow"));
  n.host.disk().fail_syncs(false);
  CHECK(push(n, "one\n").body == "1\n");
  CHECK(n.lines() == lines{"one"});
  CHECK(push(n, "one\n").status == 200);  // This is a new request with the same body.
  CHECK(n.lines() == lines{"one", "one"});
}

TEST_CASE("pushed: the retry of a bulk request that timed out gets its items", "[node]") {
  one_node n;
  REQUIRE(n.start());
  http::client_request r;
  r.method = http::method::post;
  r.url = "/logs/_bulk";
  r.body = "{\"index\":{}}\n{}\n";
  n.host.disk().fail_syncs(true);
  CHECK(n.world.run(n.asking(r)).status == 503);
  n.host.disk().fail_syncs(false);
  CHECK_THAT(n.world.run(n.asking(r)).body, Catch::Contains(R"("status":201)"));
  CHECK(n.lines() == lines{"{}"});
}

TEST_CASE("pushed: a request that waits for a failed store does not blame the disk", "[node]") {
  whole_nodes c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  c.world.run_for(10s);
  c.kill(2);
  const duration killed = c.world.elapsed();
  const std::int64_t old = unix_ms(c.host(0).env().clock.now() - 1h);
  const std::string body = "{\"ts\":" + std::to_string(old) + "}\n";
  CHECK(c.post(0, "/ingest/lines", body) == 503);
  CHECK_THAT(c.get(0, "/-/status"), Catch::Contains("a store has stopped responding"));
  // Rule K27 limits how long an ingester waits for a store.
  c.world.run_for(killed + cluster::mark_forgotten - c.world.elapsed());
  CHECK(c.post(0, "/ingest/lines", body) == 200);
}

TEST_CASE("pushed: a sender that exceeds its rate limit gets 429 and Retry-After", "[node]") {
  constexpr std::uint8_t slow = 1, ops = 2;
  one_node n;
  n.config.access.file = "access";
  n.host.disk().plant_file(
      "access", by_token("slow write web", slow, " limit=10KB/s") + by_token("ops admin *", ops));
  REQUIRE(n.start());
  CHECK(push(n, std::string(95'000, 'x'), "", bearer(slow)).status == 200);
  const answer no = push(n, "more\n", "", bearer(slow));
  CHECK(no.status == 429);
  // More than six seconds remain. The node delays each attempt for two seconds before rejecting it.
  CHECK(no.header("Retry-After") == "5");
  CHECK(push(n, "more\n", "", bearer(slow)).header("Retry-After") == "4");
  n.world.run_for(4s);
  CHECK(push(n, "more\n", "", bearer(slow)).status == 200);
  CHECK(push(n, "more\n", "?topic=db", bearer(slow)).status == 403);
  const answer found = n.ask(http::method::get, query_target("count=1&topic=web"), bearer(ops));
  CHECK(found.body == "2\n");
}

TEST_CASE("pushed: text that matches a masking rule is never stored, whichever input receives it",
          "[node]") {
  text_rules rules;
  rules.masks = {"password=(\\S+)"};
  one_node n;
  n.config.in.log.receive.filter = make_text_filter(rules).value();
  REQUIRE(n.start());
  CHECK(push(n, "a password=one\n").status == 200);
  REQUIRE(n.send(n.fast(), "b password=two\nplain\n"));
  const auto f = n.forward("c password=three\n", true, "tcp://node:7652");  // This sends a block.
  REQUIRE(n.world.run_until([&] { return f->code.has_value(); }, 1min));
  CHECK(n.lines("q=password") == lines{"a password=***", "b password=***", "c password=***"});
  n.consume_everything();
  CHECK(n.lines("regex=1&q=one%7Ctwo%7Cthree").empty());
}

TEST_CASE("pushed: lines with ambiguous dates are stored, and the response has a warning",
          "[node]") {
  one_node n;
  REQUIRE(n.start());
  const std::string why =
      " received the arrival time as the timestamp, because a date such as 03/04/2026 is "
      "ambiguous. To fix this, write the year first, as in 2026-12-21T14:03:01Z";
  CHECK(push(n, "03/04/2026 14:03:01 not read without time=line\n").body == "1\n");
  CHECK(push(n, "{\"time\":\"21/12/2020 14:03:01\"}\n").body == "1\n");
  CHECK_FALSE(n.logged("ambiguous"));

  const answer text = push(n, "03/04/2026 14:03:01 one\nundated\n", "?time=line&topic=web");
  CHECK(text.status == 200);
  CHECK(text.body == "2\nwarning: 1 line" + why + "\n");
  CHECK(n.lines("topic=web") == lines{"03/04/2026 14:03:01 one", "undated"});
  CHECK(push(n, R"([{"time":"03/04/2026 14:03:01"},{"date":"03/04/2026"}])", "?format=json").body ==
        "{\"lines\":2,\"warning\":\"2 lines" + why + "\"}\n");
}

TEST_CASE("pushed: the status counts the lines with ambiguous dates for every protocol", "[node]") {
  const std::string document = "{\"@timestamp\":\"03/04/2026\"}\n";
  const auto [input, url, body] = GENERATE_COPY(table<std::string, std::string, std::string>(
      {{"lines", "/ingest/lines", document},
       {"elasticsearch", "/logs/_bulk", "{\"index\":{}}\n" + document},
       {"elasticsearch", "/logs/_doc", document},
       {"loki", "/loki/api/v1/push", R"({"streams":[{"values":[["03/04/2026 14:03","a"]]}]})"}}));
  INFO(url);
  one_node n;
  REQUIRE(n.start());
  http::client_request r;
  r.method = http::method::post;
  r.url = url;
  r.body = body;
  for (int i = 0; i < 3; ++i) CHECK(n.world.run(n.asking(r)).status / 100 == 2);
  CHECK_THAT(n.get("/-/status").body,
             Catch::Contains("timestamp of 3 lines from " + n.client.ip() + " (" + input + ")"));
}
