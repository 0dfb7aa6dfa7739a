// Tests how nodes manage agents. Any node can receive an agent's reports, assign its inputs and
// list all agents.
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "features/fleet/fleet_api.h"
#include "node/rights.h"
#include "node/whole_nodes.h"
#include "oklog/api/document_api.h"
#include "oklog/env/tls_authority.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

constexpr const char* nginx = R"({"path":["/var/log/nginx/*.log"],"tags":["web"]})";

fleet::agent_report agent(const std::string& id, std::vector<std::string> tags = {"web"}) {
  fleet::agent_report r;
  r.id = id;
  r.host = id + ".example";
  r.version = "0.1.0";
  r.tags = std::move(tags);
  return r;
}

// Returns an agent's report for one fleet input.
fleet::input_report input_of(const std::string& name, const document::version& at) {
  fleet::input_report in;
  in.name = name;
  in.version = format(at);
  return in;
}

struct fleet_nodes : whole_nodes {
  explicit fleet_nodes(std::size_t count, std::uint64_t seed = 1)
      : whole_nodes(count, seed), polls(world.loop()) {}
  ~fleet_nodes() {
    polls.stop();
    world.run_until([this] { return polls.size() == 0; }, 1min);
  }

  using told = result<api::agent_report_response>;

  // Starts the nodes, and waits until they have synchronized and accept reports from agents.
  void start_fleet() {
    start_all();
    REQUIRE(all_see(config.size()));
    const auto answers = [this](std::size_t i) {
      return post(i, "/agents/first", R"({"id":"first"})") == 200;
    };
    const duration end = world.elapsed() + 30s;
    for (std::size_t i = 0; i < config.size(); ++i) {
      while (!answers(i) && world.elapsed() < end) world.run_for(100ms);
    }
    REQUIRE(forget(0, "first"));
  }

  std::string url(std::size_t i) { return "http://" + host(i).ip() + ":7650"; }
  told tell(std::size_t i, const fleet::agent_report& how, const std::string& known = "",
            duration wait = {}) {
    return world.run(api::tell_node(http::client(client_env()), url(i), how, known, wait));
  }
  // Starts tell() in the background, so that the test can do other things meanwhile.
  std::shared_ptr<std::optional<told>> begin_tell(std::size_t i, fleet::agent_report how,
                                                  std::string known, duration wait) {
    auto out = std::make_shared<std::optional<told>>();
    polls.spawn(telling(client_env(), url(i), std::move(how), std::move(known), wait, out));
    return out;
  }
  result<api::named_edition> write(std::size_t i, const std::string& kind, const std::string& name,
                                   const std::string& text, const document::version& before = {}) {
    const document::title of{kind, name};
    return world.run(api::write_document(http::client(client_env()), url(i), of, text, before));
  }
  // Returns the agents that node `i` lists. Waits first, because a node does not query its peers
  // again immediately.
  std::map<std::string, api::seen_agent> seen(std::size_t i) {
    world.run_for(1500ms);
    auto all = world.run(api::ask_fleet(http::client(client_env()), url(i), false));
    REQUIRE(all);
    missing = all->missing;
    std::map<std::string, api::seen_agent> by_id;
    for (api::seen_agent& a : all->agents) by_id.emplace(a.said.id, a);
    return by_id;
  }
  result<> forget(std::size_t i, const std::string& id) {
    return world.run(api::forget_agent(http::client(client_env()), url(i), id));
  }

  std::vector<std::string> missing;
  env::task_group polls;

 private:
  static awaitable<void> telling(env::environment env, std::string url, fleet::agent_report how,
                                 std::string known, duration wait,
                                 std::shared_ptr<std::optional<told>> out) {
    http::client client(env);
    told answer = co_await api::tell_node(client, url, how, known, wait);
    out->emplace(std::move(answer));
  }
};

}  // namespace

TEST_CASE("fleet: an agent's long poll returns as soon as its assigned inputs change") {
  fleet_nodes c(3);
  c.start_fleet();
  c.world.run_for(10s);  // A new cluster chooses its ID a few seconds after it forms.
  const auto first = c.tell(1, agent("web7"));
  REQUIRE(first);
  REQUIRE(first->orders);
  CHECK(first->orders->inputs.empty());
  CHECK(first->node == c.id(1));
  CHECK(first->cluster.size() == 26);
  CHECK(first->nodes.size() == 3);
  CHECK(first->nodes[0] == c.host(1).ip() + ":7650");
  CHECK(first->ingesters.size() == 3);
  CHECK(first->ingesters[0] == c.host(1).ip() + ":7652");

  duration before = c.world.elapsed();
  const auto same = c.tell(1, agent("web7"), first->digest, 5s);
  REQUIRE(same);
  CHECK_FALSE(same->orders);
  CHECK(c.world.elapsed() - before >= 5s);
  CHECK(c.world.elapsed() - before < 6s);

  const auto poll = c.begin_tell(1, agent("web7"), first->digest, 15s);
  const auto other =
      c.begin_tell(2, agent("db1", {"db"}), c.tell(2, agent("db1", {"db"}))->digest, 15s);
  c.world.run_for(1s);
  CHECK_FALSE(*poll);
  before = c.world.elapsed();
  const auto written = c.write(0, "input", "nginx", nginx);
  REQUIRE(written);
  REQUIRE(c.world.run_until([&] { return poll->has_value(); }, 2s));
  REQUIRE(**poll);
  REQUIRE((**poll)->orders);
  REQUIRE((**poll)->orders->inputs.size() == 1);
  CHECK((**poll)->orders->inputs[0].name == "nginx");
  CHECK((**poll)->orders->inputs[0].version == written->is.at);
  CHECK_FALSE(*other);  // The input does not apply to this agent.
}

TEST_CASE("fleet: an agent that connects without TLS is given no addresses that require TLS") {
  fleet_nodes c(1);
  env::tls_subject who;
  who.name = "authority";
  who.begins = c.host(0).env().clock.now();
  who.expires = who.begins + 24h;
  const env::tls_pair pair = env::make_authority(who).value();
  c.host(0).disk().plant_file("n1.crt", pair.cert);
  c.host(0).disk().plant_file("n1.key", pair.key);
  c.config[0].tls.cert = "n1.crt";
  c.config[0].tls.key = "n1.key";
  c.start_fleet();
  const auto said = c.tell(0, agent("web7"));
  REQUIRE(said);
  CHECK(said->nodes == std::vector{c.host(0).ip() + ":7650"});
  CHECK(said->ingesters == std::vector{c.host(0).ip() + ":7652"});
}

TEST_CASE(
    "fleet: every node lists all agents, including agents that were reporting to a node that is "
    "now down") {
  fleet_nodes c(3);
  c.start_fleet();
  for (std::size_t i = 0; i < 3; ++i) REQUIRE(c.tell(i, agent("a" + std::to_string(i))));
  for (std::size_t i = 0; i < 3; ++i) {
    const auto all = c.seen(i);
    CHECK(all.size() == 3);
    CHECK(c.missing.empty());
    CHECK(all.at("a2").node == c.id(2));
    CHECK(all.at("a2").said.host == "a2.example");
    CHECK(all.at("a2").state == api::agent_state::ok);
  }
  // The nodes exchange reports periodically, even if no client requests the list.
  REQUIRE(c.tell(2, agent("later")));
  c.world.run_for(25s);
  c.kill(2);
  for (std::size_t i = 0; i < 2; ++i) CHECK(c.seen(i).contains("later"));
  c.world.run_for(10s);
  CHECK(c.seen(0).at("later").state == api::agent_state::late);
  c.world.run_for(40s);
  CHECK(c.seen(0).at("later").state == api::agent_state::lost);
  REQUIRE(c.tell(1, agent("later")));
  CHECK(c.seen(0).at("later").state == api::agent_state::ok);
}

TEST_CASE(
    "fleet: lost agents are still listed after a restart, and an agent that stops cleanly is not "
    "listed as lost") {
  fleet_nodes c(1);
  c.start_all();
  REQUIRE(c.tell(0, agent("killed")));
  fleet::agent_report last = agent("ended");
  last.leaving = true;
  REQUIRE(c.tell(0, last));
  c.world.run_for(30s);
  c.kill(0);
  REQUIRE(c.start(0));
  c.world.run_for(1min);
  const auto all = c.seen(0);
  REQUIRE(all.size() == 2);
  CHECK(all.at("killed").state == api::agent_state::lost);
  CHECK(all.at("killed").heard_ago > 90s);
  CHECK(all.at("ended").state == api::agent_state::stopped);
  c.world.run_for(10s);
  CHECK(c.metric(0, "oklog_agents{state=\"lost\"}") == "1");
  CHECK(c.metric(0, "oklog_agents{state=\"stopped\"}") == "1");
  const std::string status = c.get(0, "/-/status");
  CHECK(status.find("1 of 2 agents have not reported for at least a minute") != std::string::npos);
}

TEST_CASE(
    "fleet: an agent that an admin removes disappears from all nodes until it reports again") {
  fleet_nodes c(3);
  c.start_fleet();
  REQUIRE(c.tell(1, agent("old")));
  REQUIRE(c.seen(2).contains("old"));
  // Node 2 saves the agent to disk, so it still has the agent when it returns.
  c.world.run_for(30s);
  CHECK(c.stop(2) == 0);
  CHECK(c.forget(0, "other").error().code == errc::not_found);
  REQUIRE(c.forget(0, "old"));
  CHECK(c.seen(1).empty());
  REQUIRE(c.start(2));
  REQUIRE(c.all_see(3));
  c.world.run_for(30s);
  for (std::size_t i = 0; i < 3; ++i) CHECK(c.seen(i).empty());
  REQUIRE(c.tell(2, agent("old")));
  for (std::size_t i = 0; i < 3; ++i) CHECK(c.seen(i).contains("old"));
}

TEST_CASE(
    "fleet: a node whose configuration may be outdated rejects agents, so that they try another "
    "node") {
  fleet_nodes c(2);
  c.start_fleet();
  const auto poll = c.begin_tell(1, agent("web7"), c.tell(1, agent("web7"))->digest, 15s);
  c.world.run_for(1s);
  c.begin_stop(1);
  // The long poll ends immediately instead of waiting for its timeout.
  REQUIRE(c.world.run_until([&] { return poll->has_value(); }, 1s));
  REQUIRE_FALSE(**poll);
  CHECK((*poll)->error().code == errc::unavailable);
  REQUIRE(c.world.run_until([&] { return c.ended(1); }, 1min));
  c.stop(1);
  REQUIRE(c.write(0, "input", "nginx", nginx));
  c.begin(1);
  std::size_t refused = 0;
  const duration end = c.world.elapsed() + 30s;
  auto told = c.tell(1, agent("web7"));
  for (; !told && c.world.elapsed() < end; told = c.tell(1, agent("web7"))) {
    CHECK(told.error().code == errc::unavailable);
    ++refused;
    c.world.run_for(20ms);
  }
  REQUIRE(told);
  CHECK(refused > 0);
  REQUIRE(told->orders);
  CHECK(told->orders->inputs.size() == 1);
}

TEST_CASE(
    "fleet: a node whose configuration may be outdated still accepts an agent's shutdown report") {
  fleet_nodes c(2);
  c.start_fleet();
  fleet::agent_report last = agent("web7");
  REQUIRE(c.tell(0, last));
  c.kill(1);
  c.begin(1);
  REQUIRE(c.world.run_until([&] { return c.ready(1); }, 1min));
  REQUIRE_FALSE(c.tell(1, last));
  last.leaving = true;
  const auto told = c.tell(1, last);
  REQUIRE(told);
  CHECK_FALSE(told->orders);
  REQUIRE(c.all_see(2));
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(c.seen(i).at("web7").state == api::agent_state::stopped);
  }
}

TEST_CASE("fleet: changes to an agent's tags take effect immediately") {
  fleet_nodes c(2);
  c.start_fleet();
  REQUIRE(c.write(0, "input", "nginx", nginx));
  const auto first = c.tell(1, agent("box", {"test"}));
  REQUIRE(first);
  CHECK(first->orders->inputs.empty());
  const auto poll = c.begin_tell(1, agent("box", {"test"}), first->digest, 15s);
  REQUIRE(c.write(0, "agent", "box", R"({"add":["web"],"remove":["test"]})"));
  REQUIRE(c.world.run_until([&] { return poll->has_value(); }, 2s));
  REQUIRE(**poll);
  CHECK((**poll)->orders->inputs.size() == 1);
  const auto box = c.seen(0).at("box");
  CHECK(box.tags == std::vector<std::string>{"web"});
  CHECK(box.said.tags == std::vector<std::string>{"test"});
}

TEST_CASE("fleet: an input that no agent would accept is rejected when it is saved") {
  fleet_nodes c(1);
  c.start_all();
  const auto why = [&c](const std::string& text) {
    const auto done = c.write(0, "input", "x", text);
    REQUIRE_FALSE(done);
    CHECK(done.error().code == errc::invalid);
    return done.error().what;
  };
  CHECK(
      why("{\"tags\":[\"web\"],\n\"path\":[\"/var/log/x\"],\n\"pth\":1}").starts_with("line 3: "));
  CHECK(why(R"({"path":["/x"],"percent":101})").find("percent") != std::string::npos);
  CHECK(why(R"({"kafka":"b:9092","topics":["a"],"settings":{"sasl.password":"x"}})")
            .find("sasl.password") != std::string::npos);
  // The node accepts any path, because each agent's owner decides which files may be read.
  CHECK(c.write(0, "input", "x", R"({"path":["/etc/shadow"]})"));
  CHECK(c.write(0, "agent", "box", R"({"add":["a b"]})").error().code == errc::invalid);
}

TEST_CASE(
    "fleet: an error response has a code, and includes the message's parameters if the client "
    "requests them") {
  fleet_nodes c(1);
  c.start_all();
  const auto refusal = [&c](const std::string& accept) {
    http::client_request what;
    what.method = http::method::put;
    what.url = c.url(0) + "/documents/input/x";
    what.headers = {{"If-None-Match", "*"}, {"Accept", accept}};
    what.body = R"({"path":"/a","hosts":["a,b"]})";
    http::client client(c.client_env());
    auto answer = c.world.run(client.send(std::move(what)));
    REQUIRE(answer);
    CHECK(answer->status() == 400);
    CHECK(answer->header("X-Oklog-Refusal") == "invalid_host");
    return c.world.run(answer->read_all(4096)).value();
  };
  const std::string sentence =
      R"(hosts: "a,b" is not a valid host name. Use names such as "web1" or "db*")";
  CHECK(refusal("application/json") == sentence + "\n");
  const auto problem = nlohmann::json::parse(refusal("application/problem+json, */*"));
  CHECK(problem.at("detail") == sentence);
  CHECK(problem.at("values").dump() == R"({"host":"a,b","member":"hosts"})");
}

TEST_CASE(
    "fleet: a version of an input that has failed on an agent cannot be rolled out to more "
    "agents") {
  fleet_nodes c(2);
  c.start_fleet();
  const auto share = [](int percent) {
    return R"({"path":["/var/log/x"],"percent":)" + std::to_string(percent) + "}";
  };
  const auto first = c.write(0, "input", "x", share(10));
  REQUIRE(first);
  fleet::agent_report how = agent("web7");
  how.inputs.push_back(input_of("x", {}));
  how.inputs[0].version.clear();
  how.inputs[0].state = "returned";
  how.inputs[0].refused_version = format(first->is.at);
  how.inputs[0].error = "no progress in 1 min";
  REQUIRE(c.tell(1, how));
  c.world.run_for(1500ms);
  const auto refused = c.write(0, "input", "x", share(50), first->is.at);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == errc::invalid);
  CHECK(refused.error().what.find("web7.example: no progress in 1 min") != std::string::npos);
  // Reducing the percentage is always allowed. If the new version works, it can be rolled out
  // further.
  const auto mended = c.write(0, "input", "x", share(9), first->is.at);
  REQUIRE(mended);
  how.inputs[0] = input_of("x", mended->is.at);
  REQUIRE(c.tell(1, how));
  c.world.run_for(2s);
  CHECK(c.write(0, "input", "x", share(50), mended->is.at));
}

TEST_CASE("fleet: the status warns about an input for as long as it cannot run on an agent") {
  fleet_nodes c(1);
  c.start_fleet();
  bool has_working_version = true;
  const auto warnings_after = [&](const std::string& id, const char* state) {
    fleet::agent_report how = agent(id);
    how.inputs.push_back(input_of("nginx", {}));
    how.inputs[0].state = state;
    if (!has_working_version) how.inputs[0].version.clear();
    REQUIRE(c.tell(0, how));
    return nlohmann::json::parse(c.get(0, "/-/status"))["attention"].dump();
  };
  using Catch::Contains;
  for (const char* harmless : {"running", "paused", "returned"}) {
    CHECK_THAT(warnings_after("web7", harmless), !Contains("nginx"));
  }
  CHECK_THAT(warnings_after("web7", "failed"),
             Contains("the input nginx has failed on the agent web7"));
  CHECK_THAT(warnings_after("web8", "refused"), Contains("lists 1 more"));
  CHECK_THAT(warnings_after("web7", "running"),
             Contains("the input nginx is not allowed on the agent web8"));
  CHECK_THAT(warnings_after("web8", "running"), !Contains("nginx"));
  has_working_version = false;
  CHECK_THAT(warnings_after("web7", "returned"),
             Contains("the input nginx has failed on the agent web7"));
}

TEST_CASE(
    "fleet: sending agent reports, listing agents and removing agents each require the appropriate "
    "permission") {
  fleet_nodes c(1);
  constexpr std::uint8_t admin = 1, reader = 2, agents = 3, developer = 4;
  c.host(0).disk().plant_file(
      "access", by_token("ops admin *", admin) + by_token("ann read *", reader) +
                    by_token("web7 write *", agents) + by_token("dev read web", developer));
  c.config[0].access.file = "access";
  c.config[0].access.own_key.fill(1);
  c.start_all();
  const auto ask = [&](http::method how, const std::string& path, std::uint8_t who) {
    http::client_request what;
    what.method = how;
    what.url = c.url(0) + path;
    what.headers = bearer(who);
    if (how == http::method::post) what.body = fleet::to_json(agent("web7"));
    const auto answer = c.world.run(http::client(c.client_env()).send(std::move(what)));
    return answer ? answer->status() : 0;
  };
  using http::method;
  CHECK(ask(method::post, "/agents/web7", reader) == 403);
  CHECK(ask(method::post, "/agents/web7", agents) == 200);
  CHECK(ask(method::post, "/agents/web8", agents) == 400);  // The report has a different ID.
  CHECK(ask(method::post, "/agents/.web7", agents) == 400);
  CHECK(ask(method::get, "/agents", agents) == 403);
  CHECK(ask(method::get, "/agents", developer) == 403);
  CHECK(ask(method::get, "/agents/web7", developer) == 403);
  CHECK(ask(method::get, "/agents", reader) == 200);
  CHECK(ask(method::get, "/agents/web7", reader) == 200);
  CHECK(ask(method::get, "/agents/web9", reader) == 404);
  CHECK(ask(method::get, "/documents/_reach", agents) == 403);
  CHECK(ask(method::get, "/documents/_reach", developer) == 403);
  CHECK(ask(method::post, "/documents/_reach", developer) == 403);
  CHECK(ask(method::get, "/documents/_reach", reader) == 200);
  CHECK(ask(method::get, "/agents/_own", reader) == 403);
  CHECK(ask(method::post, "/agents/_forget?id=web7", agents) == 403);
  CHECK(ask(method::del, "/agents/web7", agents) == 403);
  CHECK(ask(method::del, "/agents/web7", reader) == 403);
  CHECK(ask(method::del, "/agents/web7", admin) == 200);
  CHECK(ask(method::get, "/agents/web7", reader) == 404);
}

TEST_CASE("fleet: any node can preview which agents a change would affect, without saving it") {
  fleet_nodes c(2);
  c.start_fleet();
  REQUIRE(c.tell(0, agent("web1")));
  REQUIRE(c.tell(1, agent("db1", {"db"})));
  REQUIRE(c.write(0, "input", "nginx", nginx));
  REQUIRE(c.seen(1).size() == 2);
  const std::string now =
      R"({"inputs":[{"name":"nginx","reached":["web1"],"later":[],"affected":[]}]})"
      "\n";
  CHECK(c.get(1, "/documents/_reach") == now);

  fleet::proposal change;
  change.agents["db1"].add = {"web"};
  const auto reach = c.world.run(api::ask_reach(http::client(c.client_env()), c.url(1), change));
  REQUIRE(reach);
  const fleet::input_preview::affected_agent db1{"db1", fleet::effect::begins};
  CHECK(*reach == fleet::fleet_preview{{"nginx", {"db1", "web1"}, {}, {db1}}});
  CHECK(c.get(1, "/documents/_reach") == now);
  CHECK(c.post(1, "/documents/_reach", R"({"inputs":7})") == 400);
}
