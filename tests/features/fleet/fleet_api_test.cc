#include <catch2/catch.hpp>

#include "features/fleet/fleet_api.h"

using namespace oklog;
using namespace oklog::api;
using namespace std::chrono_literals;

namespace {

seen_agent web7() {
  seen_agent a;
  a.said.id = "web7-3f2a";
  a.said.host = "web7";
  a.said.tags = {"web"};
  a.said.inputs.resize(1);
  a.said.inputs[0].name = "nginx";
  a.said.inputs[0].sources.push_back({"/var/log/nginx/\"a\".log", 7, 8, 9, ""});
  a.tags = {"db", "web"};
  a.state = agent_state::late;
  a.heard_ago = 31'250ms;
  a.node = "01KAHX0000000000000000000A";
  a.from = "10.0.0.7";
  return a;
}

}  // namespace

TEST_CASE("fleet api: the list of agents round-trips through JSON", "[api]") {
  fleet_view v;
  v.agents = {web7(), web7()};
  v.agents[1].said.id = "web8";
  v.missing = {"node <b> does not answer"};
  const auto all = parse_fleet_view(to_json(v, false));
  REQUIRE(all);
  REQUIRE(all->agents.size() == 2);
  const seen_agent& a = all->agents[0];
  CHECK(a.said == v.agents[0].said);
  CHECK(a.tags == std::vector<std::string>{"db", "web"});
  CHECK(a.state == agent_state::late);
  CHECK(a.heard_ago == 31'250ms);
  CHECK(a.node == v.agents[0].node);
  CHECK(a.from == "10.0.0.7");
  CHECK(all->missing == v.missing);

  const auto brief = parse_fleet_view(to_json(v, true));
  REQUIRE(brief);
  REQUIRE(brief->agents.size() == 2);
  CHECK(brief->agents[0].said.inputs.at(0).sources.empty());
  const auto one = parse_seen_agent(to_json(web7(), false));
  REQUIRE(one);
  CHECK(one->said == web7().said);
}

TEST_CASE("fleet api: the agent reports that nodes exchange round-trip through text", "[api]") {
  heard_agents h;
  h.at = 1'766'000'000'123;
  h.agents = {{"web7", false, 1250ms, "01KAHX0000000000000000000A", "10.0.0.7", R"({"id":"web7"})"},
              {"web8", true, 0ms, "01KAHX0000000000000000000B", "", "{}"}};
  h.gone = {{"old", 5s}};
  const auto read = parse_heard_agents(to_text(h));
  REQUIRE(read);
  CHECK(*read == h);
  // A newer version may send additional lines, which must be ignored.
  CHECK(parse_heard_agents("at 7\nwhatever else\nforgotten old 5000\n")->gone == h.gone);
  for (const char* text : {"at x\n", "at 1\nheard web7 5\n", "at 1\nheard web7 5 A 1.2.3.4 {}"}) {
    CHECK(parse_heard_agents(text).error().code == errc::corruption);
  }
}

TEST_CASE(
    "fleet api: a node's response to an agent can be encoded and decoded, with or without assigned "
    "inputs",
    "[api]") {
  agent_report_response a;
  a.node = "01KAHX0000000000000000000A";
  a.cluster = "01KAHX0000000000000000000B";
  a.nodes = {"n0:7650", "https://[::1]:7650"};
  a.ingesters = {"n0:7652"};
  a.digest = "12ab";
  auto read = parse_agent_answer(to_json(a));
  REQUIRE(read);
  CHECK_FALSE(read->orders);
  CHECK(read->node == a.node);
  CHECK(read->cluster == a.cluster);
  CHECK(read->nodes == a.nodes);
  CHECK(read->ingesters == a.ingesters);
  CHECK(read->digest == "12ab");
  a.orders.emplace();
  a.orders->tags = {"web"};
  a.orders->inputs.resize(1);
  a.orders->inputs[0].name = "nginx";
  a.orders->inputs[0].decided_by = a.orders->inputs[0].version = {3, {1, 2}};
  a.orders->inputs[0].input = R"({"path":["/var/log/x"]})";
  read = parse_agent_answer(to_json(a));
  REQUIRE(read);
  REQUIRE(read->orders);
  CHECK(*read->orders == *a.orders);
}

TEST_CASE("fleet api: a response that did not come from a node is rejected", "[api]") {
  for (const char* text : {"", "x", "[]", "{}", "{\"agents\":7}", "7", "<html>"}) {
    CHECK(parse_fleet_view(text).error().code == errc::corruption);
    CHECK(parse_heard_agents(text).error().code == errc::corruption);
    CHECK(parse_agent_answer(text).error().code == errc::corruption);
  }
  // An entry from a newer version that cannot be parsed must not hide the other agents.
  const auto some = parse_fleet_view(R"({"agents":[7,{"id":"a","host":"h"},{"id":5}]})");
  REQUIRE(some);
  REQUIRE(some->agents.size() == 1);
  CHECK(some->agents[0].said.id == "a");
}
