#include "features/fleet/reach.h"

#include <catch2/catch.hpp>

#include "fleet_documents.h"
#include "oklog/base/json.h"
#include "oklog/base/prng.h"

using namespace oklog;
using namespace oklog::fleet;

namespace {

const std::atomic<bool> not_cancelled{false};

known_agent known_as(const std::string& host, const std::string& tag, bool runs_nginx) {
  known_agent a{{host, host, {tag}}, {tag}, {}};
  if (runs_nginx) a.inputs = {"nginx"};
  return a;
}

// The rollout of "nginx" includes web1 once it reaches 98% of agents, and web2 at 79%.
std::vector<known_agent> three_agents() {
  return {known_as("web1", "web", true), known_as("web2", "web", true),
          known_as("db1", "db", false)};
}

std::string for_web(const std::string& more = "", const std::string& path = "/a") {
  return R"({"path":")" + path + R"(","tags":["web"])" + more + "}";
}

// An empty `before` means that the input does not exist yet.
fleet_preview reach_after(const std::string& before, const std::string& proposed,
                          const std::vector<known_agent>& agents = three_agents()) {
  writer w;
  if (!before.empty()) w.input("nginx", before);
  const auto p = parse_proposal(proposed);
  REQUIRE(p);
  const auto reach = reach_of(*p, w.all, agents, not_cancelled);
  REQUIRE(reach);
  return *reach;
}

std::string nginx_as(const std::string& text) {
  return R"({"inputs":{"nginx":)" + text + "}}";
}

// "web1 begins, web2 begins"
std::string effects_in(const fleet_preview& reach) {
  const json answer = parse_json(to_json(reach));
  std::string text;
  for (const json& a : answer.at("inputs").at(0).at("affected")) {
    text.append(text.empty() ? "" : ", ").append(text_in(a, "id"));
    text.append(" ").append(text_in(a, "effect"));
  }
  return text;
}

std::string effects_of(const std::string& before, const std::string& after) {
  return effects_in(reach_after(before, nginx_as(after)));
}

std::string why_no_proposal(const std::string& text) {
  const auto p = parse_proposal(text);
  return p ? "" : p.error().what;
}

std::string random_input(prng& random, bool with_share) {
  const auto pick = [&random](const std::vector<std::string>& from) {
    return from[random.below(from.size())];
  };
  std::string text = R"({"path":)" + pick({R"("/a")", R"("/b")"});
  text += pick({"", R"(,"tags":["web"])", R"(,"hosts":["db*","web2"])"});
  text += pick({"", "", R"(,"except":{"hosts":["web1"]})"});
  text += pick({"", "", R"(,"paused":true)", R"(,"switched":[{"tags":["db"]}])"});
  if (with_share) text += pick({"", R"(,"percent":0)", R"(,"percent":80)"});
  return text + "}";
}

order nginx_order(const document::document_set& all, const known_agent& a) {
  return orders_for(all, a.facts.id, a.facts.host, a.own_tags, {"nginx"}).inputs.at(0);
}

}  // namespace

TEST_CASE(
    "reach: the preview of a configuration change lists the affected agents and the effect on "
    "each") {
  const std::string web = for_web();
  CHECK(effects_of(web, web).empty());
  CHECK(effects_of("", web) == "web1 begins, web2 begins");
  CHECK(effects_of("", for_web(R"(,"paused":true)")).empty());
  CHECK(effects_of(web, "null") == "web1 ends, web2 ends");
  CHECK(effects_of(web, R"({"path":"/b","tags":["db","web"]})") ==
        "web1 changes, web2 changes, db1 begins");
  const std::string stopped = for_web(R"(,"switched":[{"paused":true,"hosts":["web1"]}])");
  CHECK(effects_of(web, stopped) == "web1 pauses");
  CHECK(effects_of(stopped, web) == "web1 resumes");
  const std::string reset =
      for_web(R"(,"resets":[{"id":"01KAHX0000000000000000000A","hosts":["web1"]}])");
  CHECK(effects_of(web, reset) == "web1 again");
  CHECK(effects_of(reset, reset).empty());
  CHECK(effects_of(R"({"topic":"t","path":"/a"})", R"({"path":"/a","topic":"t"})").empty());
}

TEST_CASE(
    "reach: the preview of a change to an agent's tags takes all current inputs into account") {
  const char* const swapped = R"({"agents":{"db1":{"add":["web"]},"web1":{"remove":["web"]}}})";
  const fleet_preview reach = reach_after(for_web(), swapped);
  CHECK(effects_in(reach) == "web1 ends, db1 begins");
  CHECK(reach[0].reached == std::vector<std::string>{"web2", "db1"});
  CHECK(reach_after(for_web(), "{}") == fleet_preview{{"nginx", {"web1", "web2"}, {}, {}}});
}

TEST_CASE("reach: the preview shows no effect on agents that are outside the rollout") {
  const std::string tried = for_web(R"(,"percent":79)", "/b");
  CHECK(to_json(reach_after(for_web(), nginx_as(tried))) ==
        R"({"inputs":[{"name":"nginx","reached":["web2"],"later":[{"id":"web1","percent":98}],)"
        R"("affected":[{"id":"web2","effect":"changes","state":"running"}]}]})"
        "\n");
  CHECK(effects_of(tried, for_web("", "/b")) == "web1 changes");
  CHECK(effects_of(tried, for_web(R"(,"percent":79,"paused":true)", "/b")) ==
        "web1 pauses, web2 pauses");
}

TEST_CASE("reach: a preview correctly predicts how the agents' assigned inputs change") {
  prng random(38);
  for (int round = 0; round < 300; ++round) {
    const std::string before = random_input(random, false);
    const std::string after = random_input(random, true);
    INFO(before << " -> " << after);
    const input_preview reach = reach_after(before, nginx_as(after)).at(0);
    writer w;
    w.input("nginx", before);
    const document::document_set earlier = w.all;
    w.input("nginx", after);
    for (const known_agent& a : three_agents()) {
      const order was = nginx_order(earlier, a);
      const order is = nginx_order(w.all, a);
      const bool arrives_stopped = was.state == wanted::gone && is.state == wanted::paused;
      const bool differs = (was.state != is.state || was.input != is.input) && !arrives_stopped;
      const auto told =
          std::ranges::find(reach.affected, a.facts.id, &input_preview::affected_agent::id);
      REQUIRE((told != reach.affected.end()) == differs);
      if (differs) CHECK(told->state == is.state);
    }
  }
}

TEST_CASE("reach: proposed changes and their previews round-trip through JSON") {
  const auto p = parse_proposal(
      R"({"inputs":{"a":{"path":"/a","percent":5},"b":null},"agents":{"w":{"add":["x"]}}})");
  REQUIRE(p);
  CHECK(p->inputs.at("a").value_or(input_document{}).percent == 5);
  CHECK_FALSE(p->inputs.at("b"));
  CHECK(parse_proposal(to_json(*p)).value() == *p);
  const fleet_preview reach{{"a", {"x"}, {{"y", 7}}, {{"z", effect::again, wanted::paused}}}};
  CHECK(parse_reach(to_json(reach)).value() == reach);
  for (const char* text : {"", "{}", "<html>", R"({"inputs":[{"name":7}]})"}) {
    CHECK(parse_reach(text).error().code == errc::corruption);
  }
}

TEST_CASE("reach: if a proposed change is invalid, the error describes the problem") {
  CHECK(why_no_proposal("[]") == "the document is not a JSON object");
  CHECK(why_no_proposal(R"({"input":{}})").starts_with("input: unknown key"));
  CHECK(why_no_proposal(R"({"inputs":[]})").starts_with("inputs: expected an object"));
  CHECK(why_no_proposal(nginx_as(R"({"percent":101})")).starts_with("nginx: percent: "));
  CHECK(why_no_proposal(R"({"agents":{"w":{"add":["a b"]}}})").starts_with("w: add: "));
}

TEST_CASE("reach: a preview has a size limit and stops when the client disconnects") {
  proposal p;
  for (int i = 0; i < 501; ++i) p.inputs.emplace(std::to_string(i), input_document{});
  const std::vector many(reach_entries_max / 1000, known_as("w", "web", false));
  CHECK(reach_of(p, {}, many, not_cancelled).error().code == errc::invalid);
  const std::atomic<bool> cancelled{true};
  CHECK(reach_of(p, {}, many, cancelled).error().code == errc::cancelled);
}
