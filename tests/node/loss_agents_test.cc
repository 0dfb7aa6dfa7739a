// Tests that the losses and stalls of agents reach the cluster's status, and that healthy agents
// cause no entries.
#include <algorithm>
#include <catch2/catch.hpp>

#include "agent/fake_ingester.h"
#include "features/fleet/node/fleet_agent.h"
#include "node/loss_scenarios.h"
#include "node/rights.h"
#include "node/session_peer.h"
#include "oklog/api/status_api.h"
#include "oklog/http/server.h"
#include "oklog/input/files.h"
#include "oklog/session/losses.h"

namespace oklog::node_test::agent_loss_tests {
namespace {

using namespace std::chrono_literals;
using entry_list = std::vector<loss::entry>;

const std::string agents_line = std::string(private_word) + "\n";
const std::string agents_log = "/var/log/app.log";

// Runs nodes and one agent, which follows `agents_log` or reads standard input.
struct watched_agent : whole_nodes {
  explicit watched_agent(std::size_t nodes = 1) : whole_nodes(nodes) {
    start_all();
    how.host = "web1";
    how.topic = "web";
    how.spool = "/state";
    how.targets = {{"n0", 7652}};
    machine.disk().plant_file(agents_log, "");
  }
  ~watched_agent() { (void)stop_agent(); }

  void follow() {
    node::forward_config own = how;
    input::file_rule rule;
    rule.paths = {agents_log};
    std::vector<std::unique_ptr<input::input>> inputs;
    inputs.push_back(std::make_unique<input::file_input>(node::with_loss_log(machine.env(), own),
                                                         std::vector{rule}));
    run(std::make_unique<node::forwarder>(machine.env(), own, std::move(inputs)));
  }
  void pipe(const std::string& bytes) {
    piped = std::make_shared<typed_input::text>(world.loop());
    piped->bytes = bytes;
    run(std::make_unique<node::forwarder>(machine.env(), how,
                                          std::make_unique<typed_input>(piped)));
  }
  void type(const std::string& bytes) {
    piped->bytes += bytes;
    piped->changed.notify();
    world.run_for(2s);
  }
  void run(std::unique_ptr<node::forwarder> made) {
    agent = std::move(made);
    tasks.spawn(live());
    world.run_for(3s);
  }
  awaitable<void> live() { code = co_await agent->run(); }
  int stop_agent() {
    if (agent) agent->stop();
    CHECK(world.run_until([this] { return tasks.size() == 0; }, 1min));
    agent.reset();
    world.run_for(1s);
    return code;
  }

  json status_after(duration wait) {
    world.run_for(wait);
    return parse_json(get(0, "/-/status?nodes=1"));
  }
  entry_list losses(std::size_t node = 0) {
    return api::read_status(parse_json(get(node, "/-/status"))).losses;
  }

  sim::host& machine = world.add_host("web1");
  env::task_group tasks{world.loop()};
  node::forward_config how;
  std::shared_ptr<typed_input::text> piped;
  std::unique_ptr<node::forwarder> agent;
  int code = 0;
};

// Sends the HELD reports of an agent that is too old to send its losses.
struct old_agent : session_peer {
  old_agent(sim::world& in, sim::host& from, const sim::host& to, const std::string& token = "")
      : session_peer(in, from.env(), {to.ip(), 7652}), world(in), clock(from.env().clock) {
    REQUIRE(say("OKLOG/2 enc=blocks token=" + token + "\n"));
    REQUIRE(hears("OK "));
  }
  void report(std::uint64_t lines, const std::string& more = "") {
    REQUIRE(say("HELD agent=old host=old topics=web at=" + std::to_string(unix_ms(clock.now())) +
                " lines=" + std::to_string(lines) + more + "\n"));
    world.run_for(10s);
  }
  sim::world& world;
  const env::clock& clock;
};

std::string noisy_lines(prng& random, int count) {
  std::string text;
  for (int i = 0; i < count; ++i) {
    text.append(std::to_string(random.next())).append(" ").append(agents_line);
  }
  return text;
}

// Makes the agent drop 1,000 lines of standard input, and returns when the node is running again.
void overflow_spool(watched_agent& c) {
  c.how.spool_bytes = 1024;
  c.how.on_full = node::full_policy::drop_newest;
  c.host(0).pause();
  c.pipe(noisy_lines(c.world.random(), 1000));
  c.type(noisy_lines(c.world.random(), 1000));
  c.host(0).resume();
  c.world.run_for(15s);
}

awaitable<result<>> reject_push(http::responder* out) {
  co_return co_await out->send(400, agents_line);
}

const loss_scenario unreadable_file("input_failing", [] {
  watched_agent c;
  c.machine.disk().plant_file(agents_log, agents_line);
  c.machine.disk().set_unreadable(agents_log);
  c.follow();
  return c.status_after(40s);
});

const loss_scenario full_disk("spool_unwritable", [] {
  watched_agent c;
  c.pipe("first\n");
  c.machine.disk().set_capacity(c.machine.disk().used());
  c.type(agents_line);
  return c.status_after(35s);
});

const loss_scenario vanished_agent("agent_stuck", [] {
  watched_agent c;
  old_agent(c.world, c.machine, c.host(0)).report(12);
  return c.status_after(6min);
});

const loss_scenario one_of_many_killed("agent_silent", [] {
  watched_agent c;
  std::vector<std::unique_ptr<fleet_agent>> all;
  const std::vector<std::string> nodes{"n0"};
  for (int i = 0; i < 11; ++i) {
    all.push_back(std::make_unique<fleet_agent>(c.world, "m" + std::to_string(i), nodes));
    all.back()->start();
  }
  c.world.run_for(10s);
  all.front()->kill();
  return c.status_after(75s);
});

// The first ingester's clock is ahead, so the node rejects the block as well.
const loss_scenario rejected_block("lines_set_aside", [] {
  watched_agent c;
  fake_ingester picky(c.world, "picky");
  picky.host.step_wall_clock(24h);
  picky.answer = [](std::uint64_t n, const batch&, bool) {
    return "NAK " + std::to_string(n) + " 422 no\n";
  };
  c.how.targets = {{"picky", 7652}};
  c.pipe("");
  c.type("");
  c.type(agents_line);
  (void)c.stop_agent();
  c.how.targets = {{"n0", 7652}};
  c.follow();
  return c.status_after(15s);
});

const loss_scenario overflowing_spool("spool_full", [] {
  watched_agent c;
  overflow_spool(c);
  return c.status_after(0s);
});

const loss_scenario flipped_bit("spool_damaged", [] {
  watched_agent c;
  c.how.targets = {{"nowhere", 7652}};
  c.pipe(agents_line);
  c.type("second\n");
  (void)c.stop_agent();
  for (const std::string& path : c.machine.disk().files()) {
    const std::size_t at = c.machine.disk().contents(path).value_or("").find(private_word);
    if (at != std::string::npos) c.machine.disk().bit_flip(path, at);
  }
  c.how.targets = {{"n0", 7652}};
  c.follow();
  return c.status_after(5s);
});

// Restarts the agent after deleting the files of its spool whose names end in `suffix`.
json status_without_spool(std::string_view suffix) {
  watched_agent c;
  c.machine.disk().plant_file(agents_log, agents_line);
  for (int start = 0; start < 2; ++start) {
    c.follow();
    (void)c.stop_agent();
  }
  CHECK(c.losses().empty());
  for (const std::string& path : c.machine.disk().files()) {
    if (!path.starts_with(c.how.spool) || !path.ends_with(suffix)) continue;
    REQUIRE(c.machine.disk().remove(path));
  }
  c.follow();
  json status = c.status_after(5s);
  REQUIRE(c.losses().size() == 1);
  CHECK(c.losses().front().times == 1);
  return status;
}
const loss_scenario whole_spool_deleted("spool_missing", [] { return status_without_spool(""); });

TEST_CASE("losses: an agent reports that its spool has lost its *.spool files", "[node]") {
  CHECK_THAT(status_without_spool(".spool").dump(), Catch::Contains("may store lines again"));
}

const loss_scenario stopped_with_full_disk("lines_undelivered", [] {
  watched_agent c;
  c.pipe("first\n");
  c.machine.disk().set_capacity(c.machine.disk().used());
  c.type(agents_line);
  CHECK(c.stop_agent() == 1);
  return c.status_after(0s);
});

// The entry stays in the spool, and reaches the cluster once the agent sends its lines there.
const loss_scenario rejecting_output("agent_output_rejected", [] {
  watched_agent c;
  const env::environment loki = c.world.add_host("loki").env();
  const auto listener = loki.net.listen({"0.0.0.0", 3100});
  http::router routes;
  routes.add({http::method::post, "/loki/api/v1/push", http::scope::write,
              [](const http::request&, http::responder& out) { return reject_push(&out); }});
  metrics_registry registry;
  http::server_metrics metrics(registry);
  const http::server_limits limits;
  http::server server(loki, **listener, routes, limits, metrics);
  env::task_group serving(c.world.loop());
  serving.spawn(server.run());
  c.how.output = "loki://loki:3100";
  c.pipe(agents_line);
  CHECK(c.stop_agent() == 1);
  serving.stop();
  c.world.run_until([&serving] { return serving.size() == 0; }, 1min);
  c.how.output.clear();
  c.follow();
  return c.status_after(5s);
});

const loss_scenario expired_line("agent_redated", [] {
  watched_agent c;
  c.world.run_for(10s);
  c.how.dates.emplace();
  c.pipe("first\n");
  c.type(format_rfc3339(c.machine.env().clock.now() - 30 * 24h) + " " + agents_line);
  return c.status_after(5s);
});

}  // namespace

TEST_CASE("K19: an agent leaves an ingester that is cut off, unless no other node is better",
          "[node]") {
  watched_agent c(3);
  REQUIRE(c.all_see(3));
  c.world.run_for(10s);
  c.follow();
  c.world.run_for(10min);  // By now, the agent looks for a better node only rarely.
  const auto sessions_on_first = [&c] { return c.metric(0, "oklog_ingest_sessions"); };
  REQUIRE(sessions_on_first() == "1");
  const bool are_all_isolated = GENERATE(false, true);
  c.cut({0}, {1, 2});
  if (are_all_isolated) c.cut({1}, {2});
  c.world.run_for(3min);
  CHECK(sessions_on_first() == (are_all_isolated ? "1" : "0"));
  CHECK(c.get(0, "/-/ready") == c.get(1, "/-/ready"));
}

TEST_CASE("agent losses: restarts of a healthy agent and a missing file cause no entry", "[node]") {
  watched_agent c;
  for (int life = 0; life < 2; ++life) {
    c.follow();
    REQUIRE((*c.machine.disk().open_append(agents_log))->append("hello\n"));
    c.world.run_for(2s);
    CHECK(c.stop_agent() == 0);
  }
  // A file that vanishes while the agent is stopped may have had unread lines, but this one did
  // not.
  c.follow();
  REQUIRE(c.machine.disk().remove(agents_log));
  c.world.run_for(1min);
  CHECK(c.stop_agent() == 0);
  c.follow();
  c.world.run_for(1min);
  CHECK(c.stop_agent() == 0);
  c.world.run_for(6min);
  CHECK(c.losses().empty());
  CHECK_FALSE(c.machine.disk().contents("/state/losses.json"));
}

TEST_CASE("agent losses: a loss is listed once, on the node's clock, and survives a restart",
          "[node]") {
  watched_agent c;
  c.machine.step_wall_clock(-3h);
  overflow_spool(c);
  (void)c.stop_agent();
  const bool node_forgets = GENERATE(false, true);
  if (node_forgets) {
    c.kill(0);
    c.host(0).lose_disk();
    REQUIRE(c.start(0));
    c.how.targets = {{c.host(0).ip(), 7652}};
  }
  c.how.topic = "other";
  c.follow();
  c.world.run_for(10s);
  const entry_list all = c.losses();
  REQUIRE(all.size() == 1);
  CHECK(all[0].lines == 1000);
  CHECK(all[0].host == "web1");
  CHECK(all[0].topic == "web");
  CHECK(c.host(0).env().clock.now() - all[0].from < 2min);
}

TEST_CASE("agent losses: a full disk is one problem, which ends when the disk has space again",
          "[node]") {
  watched_agent c;
  c.follow();
  c.machine.disk().fail_syncs(true);
  REQUIRE((*c.machine.disk().open_append(agents_log))->append("hello\n"));
  c.world.run_for(25s);
  CHECK_FALSE(c.losses().at(0).problem);
  c.world.run_for(6min);
  const entry_list all = c.losses();
  REQUIRE(all.size() == 1);
  CHECK(all[0].code == "spool_unwritable");
  CHECK(all[0].problem);
  CHECK(all[0].topic == "web");
  c.machine.disk().fail_syncs(false);
  c.world.run_for(5s);
  CHECK(c.losses().empty());
}

TEST_CASE("agent losses: a clean exit ends the agent's problems", "[node]") {
  watched_agent c;
  c.machine.disk().plant_file(agents_log, agents_line);
  c.machine.disk().set_unreadable(agents_log);
  c.follow();
  c.world.run_for(40s);
  CHECK(c.losses().at(0).problem);
  (void)c.stop_agent();
  CHECK(c.losses().empty());
}

TEST_CASE("agent losses: an old agent is stuck after five minutes without progress", "[node]") {
  watched_agent c;
  old_agent a(c.world, c.machine, c.host(0));
  for (int i = 0; i < 29; ++i) a.report(12);
  CHECK(c.losses().empty());
  for (int i = 0; i < 3; ++i) a.report(13);
  const entry_list all = c.losses();
  REQUIRE(all.size() == 1);
  CHECK(all[0].problem);
  CHECK(all[0].topic == "web");
  a.report(0);
  CHECK(c.losses().empty());
}

TEST_CASE("agent losses: an agent that catches up, moves or exits is not stuck", "[node]") {
  watched_agent c(2);
  REQUIRE(c.all_see(2));
  old_agent a(c.world, c.machine, c.host(0));
  a.report(5000);
  SECTION("it works through a backlog") {
    for (unsigned i = 0; i < 36; ++i) a.report(5000 + i % 2);
  }
  SECTION("it moves to another node") {
    old_agent moved(c.world, c.machine, c.host(1));
    for (int i = 0; i < 36; ++i) moved.report(0);
  }
  SECTION("it exits") {
    a.report(0, " leaving=1");
    c.world.run_for(6min);
  }
  CHECK(c.losses(0).empty());
  CHECK(c.losses(1).empty());
}

namespace {

struct node_with_tokens : one_node {
  static constexpr std::uint8_t web = 1, shop = 2, ops = 3, slow = 4;
  node_with_tokens() {
    config.access.file = "access";
    host.disk().plant_file("access", by_token("web write web", web) +
                                         by_token("shop write shop", shop) +
                                         by_token("ops admin *", ops) +
                                         by_token("slow write *", slow, " limit=1KB/s"));
    REQUIRE(start());
  }
  entry_list losses() {
    return api::read_status(parse_json(ask(http::method::get, "/-/status", bearer(ops)).body))
        .losses;
  }
  void send_losses(std::uint8_t token, const session::losses& l) {
    old_agent a(world, client, host, token_of(token));
    REQUIRE(a.say(format(l)));
    world.run_for(1s);
  }
  loss::entry entry(const std::string& code, const std::string& topic) {
    loss::entry e;
    e.code = code;
    e.topic = topic;
    e.times = 1;
    e.ongoing = true;
    e.from = e.to = e.began = e.last = host.env().clock.now();
    return e;
  }
};

}  // namespace

TEST_CASE("agent losses: a skipped binary file is a note and no problem", "[node]") {
  watched_agent c;
  c.machine.disk().plant_file(agents_log, agents_line + std::string("a\0b\0c\0", 6));
  c.follow();
  const api::node_status s = api::read_status(c.status_after(40s));
  CHECK(s.attention.empty());
  REQUIRE(s.losses.size() == 1);
  CHECK(s.losses.front().code == "file_skipped");
}

TEST_CASE_METHOD(node_with_tokens, "agent losses: a token reports only for its own topics",
                 "[node]") {
  send_losses(web, {"a", "a", "shop", {entry("spool_full", "shop"), entry("agent_stuck", "web")}});
  CHECK(losses().empty());
  send_losses(web, {"a", "a", "shop", {entry("spool_full", "")}});
  CHECK(losses().at(0).topic.empty());
  send_losses(web, {"a", "a", "web", {entry("spool_full", "")}});
  REQUIRE(losses().size() == 1);
  CHECK(losses().at(0).topic == "web");
}

TEST_CASE_METHOD(node_with_tokens,
                 "agent losses: a token cannot end the entries of another token's agent",
                 "[node]") {
  send_losses(web, {"a", "a", "web", {entry("input_failing", "")}});
  send_losses(shop, {"a", "a", "shop", {}});
  send_losses(shop, {"web/a", "a", "shop", {}});
  CHECK(losses().size() == 1);
  send_losses(web, {"a", "a", "web", {}});
  CHECK(losses().empty());
}

TEST_CASE_METHOD(node_with_tokens,
                 "agent losses: an agent that is slowed by its limit is not stuck", "[node]") {
  old_agent a(world, client, host, token_of(slow));
  a.report(5000);
  REQUIRE(a.say("BLOCK 1000000\n"));
  for (int i = 0; i < 8; ++i) {
    REQUIRE(a.say(std::string(60'000, 'x')));
    world.run_for(50s);
  }
  const entry_list all = losses();
  CHECK(std::ranges::count(all, "agent_stuck", &loss::entry::code) == 0);
}

}  // namespace oklog::node_test::agent_loss_tests
