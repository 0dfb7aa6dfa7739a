// Tests that the agent neither loses nor duplicates lines, with complete nodes and with ingesters
// that refuse blocks.
#include <algorithm>
#include <catch2/catch.hpp>

#include "agent/fake_ingester.h"
#include "node/whole_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

using sorted_texts = std::vector<std::string>;

std::string numbered_text(std::uint64_t i) {
  std::string line = std::to_string(i) + " ";
  line.resize(80, '.');
  return line;
}

sorted_texts numbered_texts(std::uint64_t count) {
  sorted_texts all;
  for (std::uint64_t i = 0; i < count; ++i) all.push_back(numbered_text(i));
  std::sort(all.begin(), all.end());
  return all;
}

sorted_texts found_at(whole_nodes& c, std::size_t node) {
  sorted_texts found = lines_of(parse_records(c.get(node, query_target("q="))));
  std::sort(found.begin(), found.end());
  return found;
}

// Polls every 250 ms, because a query after every simulated event would take minutes.
bool comes_to_have(whole_nodes& c, std::size_t node, std::size_t lines) {
  for (int asked = 0; asked < 480; ++asked) {
    if (found_at(c, node).size() >= lines) return true;
    c.world.run_for(std::chrono::milliseconds(250));
  }
  return false;
}

awaitable<std::string> body_at(env::environment env, std::string url) {
  http::client client(env);
  auto answer = co_await client.get(url);
  if (!answer) co_return answer.error().what;
  const auto body = co_await answer->read_all(1 << 20);
  co_return body ? *body : body.error().what;
}

// Simulates a growing file of numbered lines. It saves its read position like a real file input.
class growing_file final : public input::input {
 public:
  growing_file(env::environment env, const std::uint64_t* lines) : env_(env), lines_(lines) {}

  awaitable<result<>> run(oklog::input::sink& to) override {
    const auto known = to.states().find("file:numbers");
    std::uint64_t at = known == to.states().end() ? 0 : std::stoull(known->second);
    const auto stream = to.open({"", nullptr, false});
    while (true) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
      std::string text;
      oklog::input::piece p;
      for (; at < *lines_ && p.lines < 50; ++at, ++p.lines) text += numbered_text(at) + "\n";
      if (p.lines == 0) {
        co_await env_.loop.sleep(10ms);
        continue;
      }
      p.text = text;
      oklog::input::position after{"file:numbers", std::to_string(at)};
      const std::span<const oklog::input::piece> one(&p, 1);
      const auto added = co_await to.add(stream, one, std::move(after));
      if (!added) co_return added.error();
    }
  }
  std::vector<oklog::input::source_status> status() const override { return {}; }

 private:
  env::environment env_;
  const std::uint64_t* lines_;
};

// An agent on its own host, which a test can kill and restart repeatedly.
struct agent_lives {
  agent_lives(sim::world& w, const std::string& name, const std::vector<std::string>& targets)
      : world(w), host(w.add_host(name)), tasks(w.loop()) {
    for (const std::string& t : targets) {
      config.targets.push_back({t, 7652, env::lookup_kind::system});
    }
  }
  ~agent_lives() { end(); }

  // Follows a file that has `lines` lines. A test may increase `lines` later.
  void tail() {
    if (!host.alive()) host.start();
    std::vector<std::unique_ptr<input::input>> inputs;
    inputs.push_back(std::make_unique<growing_file>(host.env(), &lines));
    forwarder = std::make_unique<node::forwarder>(host.env(), config, std::move(inputs));
    tasks.spawn(live());
  }
  void pipe(const std::string& bytes, bool ended) {
    input = std::make_shared<typed_input::text>(world.loop());
    input->bytes = bytes;
    input->ended = ended;
    forwarder =
        std::make_unique<node::forwarder>(host.env(), config, std::make_unique<typed_input>(input));
    tasks.spawn(live());
  }
  void type(const std::string& bytes) {
    input->bytes += bytes;
    input->changed.notify();
  }
  awaitable<void> live() { code = co_await forwarder->run(); }
  // Waits for the agent to exit by itself, and returns its exit code.
  int ends(duration within = 1min) {
    REQUIRE(world.run_until([&] { return code.has_value(); }, within));
    return *code;
  }
  void end() {
    if (!forwarder) return;
    forwarder->stop();
    if (!world.run_until([&] { return code.has_value(); }, 1min)) FAIL_CHECK("it does not end");
    tasks.stop();
    world.run_until([&] { return tasks.size() == 0; }, 1min);
  }
  // Kills the process, or crashes the whole machine if `machine` is true.
  void die(bool machine) {
    if (machine) {
      host.crash();
    } else {
      host.kill();
    }
    forwarder->stop();
    (void)ends();
    forwarder.reset();
    code.reset();
  }
  bool logged(std::string_view text) const {
    return std::any_of(host.log().begin(), host.log().end(), [&](const sim::log_line& l) {
      return l.text.find(text) != std::string::npos;
    });
  }

  sim::world& world;
  sim::host& host;
  env::task_group tasks;
  node::forward_config config;
  std::uint64_t lines = 0;
  std::shared_ptr<typed_input::text> input;
  std::unique_ptr<node::forwarder> forwarder;
  std::optional<int> code;
};

// An agent that is configured with a single ingester.
struct with_one_ingester {
  sim::world world{1};
  fake_ingester one{world, "one"};
  agent_lives a{world, "sender", {"one"}};
};

}  // namespace

TEST_CASE(
    "K4: an agent with a spool delivers each line once despite repeated kills and disconnects",
    "[node]") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    INFO("seed " << seed);
    whole_nodes c(2, seed);
    c.start_all();
    REQUIRE(c.all_see(2));
    agent_lives a(c.world, "sender", {"n0", "n1"});
    a.config.spool = "/state";
    a.config.ack = session::promise::durable;
    a.tail();
    for (int life = 0; life < 8; ++life) {
      for (int i = 0; i < 10; ++i) {
        a.lines += c.world.random().below(200);
        c.world.run_for(std::chrono::milliseconds(c.world.random().below(60)));
      }
      if (c.world.random().chance(1, 3)) c.world.net().reset("sender", "n0");
      if (c.world.random().chance(1, 3)) c.world.net().reset("sender", "n1");
      a.die(c.world.random().chance(1, 2));
      a.tail();
    }
    REQUIRE(comes_to_have(c, 0, a.lines));
    c.world.run_for(5s);
    CHECK((found_at(c, 0) == numbered_texts(a.lines)));
  }
}

TEST_CASE("forward: the agent switches away from a frozen ingester without losing lines",
          "[node]") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    INFO("seed " << seed);
    whole_nodes c(2, seed);
    c.start_all();
    REQUIRE(c.all_see(2));
    agent_lives a(c.world, "sender", {"n0"});
    a.pipe("", false);
    std::uint64_t lines = 0;
    const auto type_for = [&](duration d) {
      for (const duration until = c.world.elapsed() + d; c.world.elapsed() < until;) {
        std::string some;
        for (int i = 0; i < 50; ++i) some += numbered_text(lines++) + "\n";
        a.type(some);
        c.world.run_for(100ms);
      }
    };
    type_for(2s);
    c.host(0).pause();
    type_for(20s);
    a.input->ended = true;
    a.type("");
    CHECK(a.ends() == 0);  // The first ingester is still frozen.
    c.host(0).resume();
    c.world.run_for(10s);
    CHECK((found_at(c, 1) == numbered_texts(lines)));
  }
}

TEST_CASE("forward: an agent can fail over to a node that has only just joined the cluster",
          "[node]") {
  const bool frozen = GENERATE(false, true);
  INFO((frozen ? "frozen" : "killed"));
  whole_nodes c(2);
  for (node::config& one : c.config) one.st.replication_factor = 1;
  REQUIRE(c.start(0));
  agent_lives a(c.world, "sender", {"n0"});
  a.pipe("before\n", false);
  REQUIRE(comes_to_have(c, 0, 1));
  c.world.run_for(10min);  // The agent has reached its steady state.
  REQUIRE(c.start(1));
  c.world.run_for(100ms);
  if (frozen) {
    c.host(0).pause();
  } else {
    c.kill(0);
  }
  a.input->ended = true;
  a.type("after\n");
  CHECK(a.ends(20s) == 0);
  if (frozen) c.host(0).resume();
  const sorted_texts found = found_at(c, 1);
  CHECK(std::count(found.begin(), found.end(), "after") == 1);
}

TEST_CASE_METHOD(with_one_ingester,
                 "forward: the agent discovers new nodes within 20 s, even if its ingester does "
                 "not announce them",
                 "[node]") {
  a.pipe("before\n", false);
  world.run_for(10min);
  REQUIRE(one.blocks.size() == 1);
  fake_ingester two(world, "two");
  one.welcome.ingesters.push_back({two.welcome.node, "two:7652"});
  world.run_for(20s);
  one.host.kill();
  a.input->ended = true;
  a.type("after\n");
  CHECK(a.ends(10s) == 0);
  REQUIRE(two.blocks.size() == 1);
  CHECK(two.blocks.front().text() == "after\n");
}

TEST_CASE("forward: an agent logs a warning when it has been unable to send lines for a minute",
          "[node]") {
  whole_nodes c(1);
  c.start_all();
  agent_lives a(c.world, "sender", {"n0"});
  a.config.host = "sender";
  a.config.api = env::endpoint{"0.0.0.0", 7660};
  a.tail();
  const auto spool = [&] {
    const std::string url = "http://" + a.host.ip() + ":7660/-/status";
    return nlohmann::json::parse(c.world.run(body_at(c.client_env(), url)))["spool"];
  };
  c.world.run_for(5s);
  c.host(0).pause();
  c.world.run_for(5min);  // No lines are waiting yet.
  a.lines = 10;
  c.world.run_for(55s);
  CHECK_FALSE(spool().contains("warning"));
  CHECK_FALSE(a.logged("lines have waited"));
  c.world.run_for(11s);
  CHECK(spool().value("warning", "").starts_with("lines have waited for 1m"));
  CHECK(a.logged("lines have waited for 1m"));
  c.host(0).resume();
  c.world.run_for(30s);
  CHECK_FALSE(spool().contains("warning"));
  CHECK(a.logged("lines are no longer delayed"));
}

TEST_CASE(
    "forward: if the cluster has no store yet, the agent waits instead of sending lines without "
    "their labels",
    "[node]") {
  whole_nodes c(2);
  c.config[0].store = c.config[1].ingest = false;
  c.config[1].st.replication_factor = 1;
  REQUIRE(c.start(0));
  agent_lives a(c.world, "sender", {"n0"});
  a.config.labels = {{"app", "pay"}};
  a.pipe("one\n", true);
  c.world.run_for(30s);
  CHECK_FALSE(a.code);
  CHECK(a.logged("no store has joined"));
  REQUIRE(c.start(1));
  CHECK(a.ends(2min) == 0);
  CHECK(lines_of(parse_records(c.get(1, query_target("where=app%3Dpay")))) == sorted_texts{"one"});
}

TEST_CASE(
    "forward: 90 agents spread across all three ingesters, although they were given only one "
    "address",
    "[node]") {
  whole_nodes c(3, 7);
  c.start_all();
  REQUIRE(c.all_see(3));
  std::vector<std::unique_ptr<agent_lives>> all;
  for (std::uint64_t i = 0; i < 90; ++i) {
    all.push_back(std::make_unique<agent_lives>(c.world, "f" + std::to_string(i),
                                                std::vector<std::string>{"n0"}));
    all.back()->pipe(numbered_text(2 * i) + "\n", false);
  }
  c.world.run_for(10s);
  for (std::size_t i = 0; i < 3; ++i) {
    const std::string sessions = c.metric(i, "oklog_ingest_sessions");
    INFO("node " << i << " has " << sessions);
    CHECK(std::stoi(sessions) <= 40);
  }
  for (std::uint64_t i = 0; i < 90; ++i) {
    all[i]->input->ended = true;
    all[i]->type(numbered_text(2 * i + 1) + "\n");
  }
  const auto ended = [](const auto& a) { return a->code.has_value(); };
  REQUIRE(c.world.run_until([&] { return std::all_of(all.begin(), all.end(), ended); }, 1min));
  for (const auto& a : all) CHECK(a->code == 0);
  c.world.run_for(5s);
  CHECK((found_at(c, 0) == numbered_texts(180)));
}

TEST_CASE_METHOD(with_one_ingester,
                 "forward: the agent falls back to plain text if an ingester does not support the "
                 "session protocol",
                 "[node]") {
  one.refusal = "ERR 501 acknowledged sessions are not supported by this version\n";
  a.pipe("one\ntwo\n", true);
  CHECK(a.ends() == 0);
  CHECK(one.plain == "one\ntwo\n");
  CHECK(a.logged("lines are sent as plain text"));
}

TEST_CASE(
    "forward: the agent holds back its lines until a new node has joined the cluster named by "
    "-peer",
    "[node]") {
  whole_nodes c(2);
  c.config[0].gossip.peers.push_back({"n1", 7659, env::lookup_kind::system});
  REQUIRE(c.start(0));
  agent_lives a(c.world, "sender", {"n0"});
  a.pipe("one\ntwo\n", true);
  c.world.run_for(2min);
  CHECK_FALSE(a.code);
  CHECK_FALSE(a.logged("lines are sent as plain text"));
  CHECK(a.logged("has never been reached. Start that node"));
  REQUIRE(c.start(1));
  CHECK(a.ends() == 0);
  c.world.run_for(5s);
  CHECK((found_at(c, 0) == sorted_texts{"one", "two"}));
}

TEST_CASE_METHOD(
    with_one_ingester,
    "forward: an agent reading stdin switches to the session protocol once an ingester supports it",
    "[node]") {
  one.refusal = "ERR 501 no sessions before all nodes of this cluster are upgraded\n";
  a.config.prefix = "P ";
  a.pipe("one\ntw", false);
  REQUIRE(world.run_until([&] { return one.plain == "P one\n"; }, 1min));
  one.refusal.clear();
  world.run_for(90s);
  a.input->ended = true;
  a.type("o\nthree\n");
  CHECK(a.ends() == 0);
  CHECK(one.plain == "P one\n");
  std::string rest;
  for (const batch& b : one.blocks) rest += b.text();
  CHECK(rest == "P two\nP three\n");
}

TEST_CASE_METHOD(
    with_one_ingester,
    "forward: lines from files are not sent until an ingester supports the session protocol",
    "[node]") {
  one.refusal = "ERR 501 acknowledged sessions are not supported by this version\n";
  a.config.spool = "/state";
  a.lines = 10;
  a.tail();
  world.run_for(20s);
  CHECK(one.plain.empty());
  CHECK(a.logged("Lines will wait until you upgrade an ingester"));
  one.refusal.clear();
  REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
}

TEST_CASE_METHOD(
    with_one_ingester,
    "K5: if an ingester rejects lines as too old, the agent resends them with new timestamps",
    "[node]") {
  one.answer = [&](std::uint64_t n, const batch&, bool) {
    if (n > 1) return "ACK " + std::to_string(n) + "\n";
    const std::string later = std::to_string(one.welcome.time_ms + 60'000);
    return "NAK 1 410 since=" + later + " time=" + later + " too old\n";
  };
  a.pipe("a\nb\n", true);
  CHECK(a.ends() == 0);
  REQUIRE(one.blocks.size() == 2);
  CHECK(one.blocks[1].text() == "a\nb\n");
  CHECK(one.blocks[0].runs().front().stream != one.blocks[1].runs().front().stream);
}

TEST_CASE(
    "K5: a block that may already be stored keeps its timestamps, even if another ingester rejects "
    "it as too old",
    "[node]") {
  sim::world world(1);
  fake_ingester one(world, "one");
  one.answer = [](std::uint64_t, const batch&, bool) { return std::string(); };
  agent_lives a(world, "sender", {"one"});
  a.pipe("a\nb\n", true);
  REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
  fake_ingester two(world, "two");
  const auto takes_all = two.answer;
  two.answer = [&](std::uint64_t n, const batch&, bool) {
    const std::string later = std::to_string(two.welcome.time_ms + 120'000);
    return "NAK " + std::to_string(n) + " 410 since=" + later + " time=" + later + " too old\n";
  };
  world.net().names().addresses["one"] = {two.host.ip()};
  one.host.kill();
  REQUIRE(world.run_until([&] { return two.again >= 3; }, 1min));
  two.answer = takes_all;
  CHECK(a.ends() == 0);
  const ulid id = one.blocks.front().min();
  for (const batch& b : two.blocks) CHECK(b.min() == id);
}

TEST_CASE_METHOD(
    with_one_ingester,
    "K5: if a resent block has expired only by one ingester's clock, the agent tries other "
    "ingesters for five minutes before it changes the timestamps",
    "[node]") {
  constexpr std::uint64_t week_ms = std::uint64_t{7} * 24 * 3'600'000;
  // If the ingester reports its retention period, the agent finds the expired lines by itself.
  const bool reports_retention = GENERATE(false, true);
  const bool has_alternative = GENERATE(false, true);
  // An ingester whose clock has just been corrected may still report its earlier cutoff.
  const bool is_corrected = GENERATE(false, true);
  CAPTURE(reports_retention, has_alternative, is_corrected);
  one.answer = [](std::uint64_t, const batch&, bool) { return std::string(); };
  a.config.spool = "/state";
  a.lines = 2;
  a.tail();
  REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
  const ulid id = one.blocks.front().min();
  a.die(false);

  fake_ingester two(world, "two");
  if (has_alternative) one.welcome.ingesters = {{two.welcome.node, two.host.ip() + ":7652"}};
  if (reports_retention) one.welcome.kept.emplace().others_ms = week_ms;
  if (!is_corrected) one.host.step_wall_clock(365 * 24h);
  one.answer = [&](std::uint64_t n, const batch& records, bool) {
    if (records.min() != id) return "ACK " + std::to_string(n) + "\n";
    const std::uint64_t now = one.welcome.time_ms;
    const std::uint64_t since = is_corrected ? now + 51 * week_ms : now - week_ms;
    return "NAK " + std::to_string(n) + " 410 since=" + std::to_string(since) +
           " time=" + std::to_string(now) + " too old\n";
  };
  a.tail();
  world.run_for(4min);
  CHECK(one.blocks.back().min() == id);
  world.run_for(2min);
  CHECK((one.blocks.back().min() == id) == has_alternative);
  REQUIRE(two.blocks.size() == (has_alternative ? 1 : 0));
  if (has_alternative) CHECK(two.blocks.front().min() == id);
  a.end();
}

TEST_CASE_METHOD(
    with_one_ingester,
    "K5: the agent retries with backoff if an ingester rejects even current timestamps as too old",
    "[node]") {
  const auto takes_all = one.answer;
  one.answer = [&](std::uint64_t n, const batch&, bool) {
    const std::string now = std::to_string(one.welcome.time_ms);
    return "NAK " + std::to_string(n) + " 410 since=0 time=" + now + " too old\n";
  };
  a.pipe("a\n", true);
  world.run_for(60s);
  CHECK(one.blocks.size() >= 3);
  CHECK(one.blocks.size() <= 8);
  one.answer = takes_all;
  CHECK(a.ends(5min) == 0);
}

TEST_CASE(
    "K5: if two ingesters reject a block, the agent sets it aside and sends the lines after it",
    "[node]") {
  sim::world world(1);
  fake_ingester one(world, "one");
  fake_ingester two(world, "two");
  unsigned refusals = 0;
  const auto picky = [&](std::uint64_t n, const batch& b, bool) {
    if (b.text().find("poison") == std::string::npos) return "ACK " + std::to_string(n) + "\n";
    ++refusals;
    return "NAK " + std::to_string(n) + " 422 poison\n";
  };
  one.answer = two.answer = picky;
  agent_lives a(world, "sender", {"one", "two"});
  a.config.spool = "/state";
  a.pipe("poison\n", false);
  REQUIRE(world.run_until([&] { return a.logged("The block has been set aside"); }, 1min));
  CHECK(refusals == 2);
  a.input->ended = true;
  a.type("good\n");
  REQUIRE(world.run_until([&] { return a.code.has_value(); }, 1min));
  const auto has_good = [](const batch& b) { return b.text() == "good\n"; };
  CHECK(std::count_if(one.blocks.begin(), one.blocks.end(), has_good) +
            std::count_if(two.blocks.begin(), two.blocks.end(), has_good) ==
        1);
  CHECK(a.host.disk().files().size() >= 2);
}

TEST_CASE(
    "forward: when the buffer is full, -on-full can drop the oldest or newest lines and record the "
    "gap",
    "[node]") {
  for (const node::full_policy policy :
       {node::full_policy::drop_oldest, node::full_policy::drop_newest}) {
    sim::world world(1);
    agent_lives a(world, "sender", {"one"});
    a.config.on_full = policy;
    a.config.spool_bytes = 20'000;
    a.pipe("", false);
    prng random(3);
    for (int i = 0; i < 40; ++i) {
      std::string line = std::to_string(i) + " ";
      while (line.size() < 1500) line += static_cast<char>('!' + random.below(90));
      a.type(line + "\n");
      world.run_for(100ms);
    }
    fake_ingester one(world, "one");
    REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
    world.run_for(5s);
    a.input->ended = true;
    a.type("last\n");
    CHECK(a.ends() == 1);
    std::string all;
    for (const batch& b : one.blocks) all += b.text();
    CHECK(all.find("lines are missing here") != std::string::npos);
    CHECK(all.find("last\n") != std::string::npos);
    const bool has_first = all.find("\n0 ") != std::string::npos || all.starts_with("0 ");
    CHECK(has_first == (policy == node::full_policy::drop_newest));
  }
}

TEST_CASE_METHOD(with_one_ingester,
                 "K3: the agent sends each stream's topic and labels only once per session",
                 "[node]") {
  a.config.labels = {{"host", "web1"}, {"env", "prod"}};
  a.config.topic = "shop";
  a.pipe("a\n", false);
  world.run_for(1s);
  a.input->ended = true;
  a.type("b\n");
  REQUIRE(world.run_until([&] { return a.code.has_value(); }, 1min));
  REQUIRE(one.streams.size() == 1);
  for (const char* part : {" topic=shop", " label.host=web1", " label.env=prod"}) {
    CHECK(one.streams.front().find(part) != std::string::npos);
  }
}

TEST_CASE("forward: the agent leaves a silent ingester after 5 seconds, or 60 with -ack replicated",
          "[node]") {
  for (const auto& [ack, patience] :
       {std::pair(session::promise::durable, 5s), std::pair(session::promise::replicated, 60s)}) {
    sim::world world(1);
    fake_ingester silent(world, "silent");
    fake_ingester other(world, "other");
    silent.answer = [](std::uint64_t, const batch&, bool) { return std::string(); };
    silent.welcome.ingesters.push_back({other.welcome.node, "other:7652"});
    agent_lives a(world, "sender", {"silent"});
    a.config.ack = ack;
    a.pipe("a\n", false);
    REQUIRE(world.run_until([&] { return !silent.blocks.empty(); }, 1min));
    silent.refusal = "ERR 503 frozen\n";
    world.run_for(patience - 1s);
    CHECK(other.blocks.empty());
    CHECK(world.run_until([&] { return !other.blocks.empty(); }, 3s));
  }
}

TEST_CASE("forward: the agent logs an announced address that it rejects, but only once", "[node]") {
  sim::world world(1);
  fake_ingester one(world, "one");
  one.welcome.ingesters.push_back({ulid::make(1, 2, 3), "two:99999"});
  agent_lives a(world, "sender", {"log"});
  a.config.spool = "/state";
  a.lines = 5;
  world.net().names().addresses["log"] = {one.host.ip()};
  a.tail();
  REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
  world.run_for(20min);
  const auto names_address = [](const sim::log_line& l) {
    return l.text.find("ignoring the address") != std::string::npos &&
           l.text.find("two:99999") != std::string::npos;
  };
  CHECK(std::ranges::count_if(a.host.log(), names_address) == 1);
}

TEST_CASE(
    "forward: the agent sends no lines if its configured address now leads to a different cluster",
    "[node]") {
  sim::world world(1);
  fake_ingester ours(world, "ours");
  ours.welcome.cluster = "01AAAAAAAAAAAAAAAAAAAAAAAA";
  agent_lives a(world, "sender", {"log"});
  a.config.spool = "/state";
  a.lines = 5;
  world.net().names().addresses["log"] = {ours.host.ip()};
  a.tail();
  REQUIRE(world.run_until([&] { return !ours.blocks.empty(); }, 1min));
  world.run_for(5s);
  a.die(false);
  fake_ingester theirs(world, "theirs");
  theirs.welcome.cluster = "01BBBBBBBBBBBBBBBBBBBBBBBB";
  world.net().names().addresses["log"] = {theirs.host.ip()};
  a.lines = 10;
  a.tail();
  world.run_for(90s);
  CHECK(theirs.blocks.empty());
  CHECK(a.logged("another cluster than this agent"));
  CHECK(a.logged(": the ingester at tcp://log:7652 belongs to another cluster"));
  a.die(false);
  a.config.targets = {{"theirs", 7652, env::lookup_kind::system}};
  a.tail();
  CHECK(world.run_until([&] { return !theirs.blocks.empty(); }, 1min));
}

namespace {

// An agent whose only configured address leads to different nodes over time. n0 and n1 form its
// first cluster, n2 is a new node that n3 can join, and n4 is an unrelated cluster.
struct changing_address {
  explicit changing_address(std::uint64_t seed) : c(5, seed) {
    c.config[2].gossip.peers.clear();
    c.config[2].gossip.alone_after = 2min;
    c.config[3].gossip.peers = {{"n2", 7659, env::lookup_kind::system}};
    c.config[4].gossip.peers.clear();
    c.config[4].gossip.alone_after = 1s;
    for (const std::size_t i : {0U, 1U, 4U}) REQUIRE(c.start(i));
    c.world.run_for(20s);
    REQUIRE(c.start(2));
    a.config.spool = "/state";
    a.config.host = "sender";
    a.config.api = env::endpoint{"0.0.0.0", 7660};
  }

  // Points the address at a node and hides the others. Returns true if that node gets a new line.
  bool delivers_to(std::size_t node) {
    c.world.net().heal();
    c.world.net().names().addresses["log"] = {c.host(node).ip()};
    for (std::size_t i = 0; i < c.config.size(); ++i) {
      if (i == node) continue;
      c.world.net().reset("sender", c.host(i).name());
      c.world.net().block("sender", c.host(i).name());
    }
    if (!a.forwarder) a.tail();
    c.world.run_for(1s);
    const std::string line = numbered_text(a.lines++);
    for (int seconds = 0; seconds < 30; ++seconds) {
      c.world.run_for(1s);
      if (std::ranges::count(found_at(c, node), line) > 0) return true;
    }
    return false;
  }
  nlohmann::json status() {
    const std::string url = "http://" + a.host.ip() + ":7660/-/status";
    return nlohmann::json::parse(c.world.run(body_at(c.client_env(), url)));
  }

  whole_nodes c;
  agent_lives a{c.world, "sender", {"log"}};
};

}  // namespace

TEST_CASE("K85: an agent never refuses a cluster to which it has delivered lines", "[node]") {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    INFO("seed " << seed);
    changing_address t(seed);
    whole_nodes& c = t.c;
    prng random(seed);
    REQUIRE(t.delivers_to(0));
    REQUIRE(t.delivers_to(2));
    CHECK(t.a.logged("the agent changed clusters"));
    if (seed % 2 == 0) t.a.die(random.chance(1, 2));

    // The new node stays alone, founds a cluster with n3, or joins n4.
    std::vector<std::size_t> accepted{0, 1, 2};
    if (seed % 3 == 1) REQUIRE(c.start(accepted.emplace_back(3)));
    if (seed % 3 == 2) {
      c.stop(2);
      c.config[2].gossip.peers = {{"n4", 7659, env::lookup_kind::system}};
      REQUIRE(c.start(2));
      accepted.push_back(4);
    }
    c.world.run_for(seed % 3 == 0 ? 130s : 20s);
    if (seed == 4) {
      c.kill(2);
      std::erase(accepted, 2);
    }

    for (int step = 0; step < 6; ++step) {
      const std::size_t node = step == 0 ? accepted.back() : random.below(c.config.size());
      if (!c.runs(node)) continue;
      INFO("step " << step << ", n" << node);
      const bool must_accept = std::ranges::count(accepted, node) > 0;
      REQUIRE(t.delivers_to(node) == must_accept);
      const nlohmann::json status = t.status();
      CHECK(status.contains("cluster_change"));
      if (!must_accept) CHECK(status.contains("refused_cluster"));
      if (random.chance(1, 2)) t.a.die(random.chance(1, 2));
    }
  }
}

TEST_CASE("K85: an agent saves a new node's identity before it sends lines there", "[node]") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    sim::world world(seed);
    agent_lives a(world, "sender", {"one"});
    a.config.spool = "/state";
    a.lines = 5;
    a.tail();
    world.run_for(2s);
    fake_ingester one(world, "one");
    REQUIRE(world.run_until([&] { return !one.blocks.empty(); }, 1min));
    a.die(true);
    const std::string saved = a.host.stored().contents("/state/cluster").value_or("");
    CHECK(saved.find(format(one.welcome.node)) != saved.npos);
  }
}

TEST_CASE("K85: an agent that refuses a cluster says so, and joins it when it is adopted",
          "[node]") {
  changing_address t(1);
  REQUIRE(t.delivers_to(0));
  REQUIRE_FALSE(t.delivers_to(4));
  const nlohmann::json status = t.status();
  CHECK_THAT(status["sessions"][0].value("error", ""),
             Catch::StartsWith("the ingester at tcp://log:7652 belongs to another cluster"));
  CHECK_THAT(status.at("refused_cluster").value("remedy", ""),
             Catch::Contains("`oklog agents adopt -spool /state`"));
  t.a.host.disk().plant_file("/state/adopt", "");
  CHECK(t.delivers_to(4));
  CHECK(found_at(t.c, 4) == sorted_texts{numbered_text(1), numbered_text(2)});
  CHECK_FALSE(t.status().contains("refused_cluster"));
}
