#include "features/fleet/orders.h"

#include <catch2/catch.hpp>
#include <optional>

#include "fleet_documents.h"

using namespace oklog;
using namespace oklog::fleet;

namespace {

// Returns the instruction for the input "nginx" that an agent with the tag "web" would receive.
std::optional<order> told(const document::document_set& all, bool has_it = false,
                          const std::string& id = "web1") {
  const std::vector<std::string> has =
      has_it ? std::vector<std::string>{"nginx"} : std::vector<std::string>();
  const orders o = orders_for(all, id, id, {"web"}, has);
  if (o.inputs.empty()) return std::nullopt;
  REQUIRE(o.inputs.size() == 1);
  REQUIRE(o.inputs[0].name == "nginx");
  return o.inputs[0];
}

}  // namespace

TEST_CASE(
    "orders: the current configuration of an input is sent to the agents that it applies to") {
  writer w;
  CHECK_FALSE(told(w.all));
  const auto first = w.input("nginx", R"({"path":"/a","tags":["web"]})");
  auto o = told(w.all);
  REQUIRE(o);
  CHECK(o->decided_by == first);
  CHECK(o->version == first);
  CHECK(o->state == wanted::running);
  CHECK(o->input == R"({"path":"/a"})");

  const auto paused = w.input("nginx", R"({"path":"/a","tags":["web"],"paused":true})");
  CHECK(told(w.all)->state == wanted::paused);
  CHECK(told(w.all)->input == R"({"path":"/a"})");
  CHECK(told(w.all)->decided_by == paused);

  // Only agents that are running the input need to be instructed to remove it.
  const auto moved = w.input("nginx", R"({"path":"/a","tags":["db"]})");
  CHECK_FALSE(told(w.all));
  o = told(w.all, true);
  REQUIRE(o);
  CHECK(o->state == wanted::gone);
  CHECK(o->decided_by == moved);
  CHECK(o->input.empty());

  const auto deleted = w.remove("input", "nginx");
  CHECK_FALSE(told(w.all));
  CHECK(told(w.all, true)->state == wanted::gone);
  CHECK(told(w.all, true)->decided_by == deleted);
}

TEST_CASE("orders: agents get no instructions for an input that has no configuration document") {
  writer w;
  CHECK_FALSE(told(w.all, true));
}

TEST_CASE(
    "orders: an agent's input is left unchanged if its new configuration requires a newer version "
    "of oklog") {
  writer w;
  w.input("nginx", R"({"path":"/a"})");
  w.input("nginx", R"({"path":"/b","tags":{"all":["web"]}})");
  CHECK_FALSE(told(w.all));
  CHECK_FALSE(told(w.all, true));
}

TEST_CASE(
    "orders: agents outside a rollout keep the previous version of an input, but can still be "
    "paused or excluded") {
  // The rollout of "nginx" includes web1 once it reaches 98% of agents, and web3 at 47%.
  writer w;
  const auto first = w.input("nginx", R"({"path":"/a","tags":["web"]})");
  const auto tried = w.input("nginx", R"({"path":"/b","percent":50})");
  CHECK(told(w.all)->version == first);
  CHECK(told(w.all)->decided_by == tried);
  CHECK(told(w.all, false, "web3")->version == tried);
  const auto again = w.input("nginx", R"({"path":"/c","percent":50})");
  CHECK(told(w.all)->version == first);
  CHECK(told(w.all, false, "web3")->version == again);

  w.input("nginx", R"({"path":"/c","percent":50,"paused":true})");
  CHECK(told(w.all)->state == wanted::paused);
  CHECK(told(w.all)->input == R"({"path":"/a"})");
  w.input("nginx", R"({"path":"/c","percent":50,"except":{"tags":["web"]}})");
  CHECK(told(w.all, true)->state == wanted::gone);
  CHECK(told(w.all, true, "web3")->state == wanted::gone);
  w.input("nginx", R"({"path":"/c","percent":98})");
  CHECK(told(w.all)->input == R"({"path":"/c"})");
}

TEST_CASE("orders: a new input is not sent to agents outside its rollout") {
  writer w;
  w.input("nginx", R"({"path":"/a","percent":50})");
  CHECK_FALSE(told(w.all));
  CHECK(told(w.all, true)->state == wanted::gone);
  CHECK(told(w.all, false, "web3"));
  w.remove("input", "nginx");
  w.input("nginx", R"({"path":"/b","percent":50})");
  CHECK_FALSE(told(w.all));
}

TEST_CASE(
    "orders: an agent keeps its current input if the version assigned to it is no longer in the "
    "document history") {
  writer w;
  w.input("nginx", R"({"path":"/a"})");
  const orders before = orders_for(w.all, "web1", "web1", {}, {});
  for (std::size_t i = 0; i < document::versions_kept; ++i) {
    w.input("nginx", R"({"path":"/b","percent":50})");
  }
  w.input("nginx", R"({"path":"/b","percent":50,"paused":true})");
  CHECK_FALSE(told(w.all));
  const auto o = told(w.all, true);
  REQUIRE(o);
  CHECK(o->version == document::version{});
  CHECK(o->state == wanted::paused);

  const orders after = merged(before, orders_for(w.all, "web1", "web1", {}, {"nginx"}));
  REQUIRE(after.inputs.size() == 1);
  CHECK(after.inputs[0].state == wanted::paused);
  CHECK(after.inputs[0].input == R"({"path":"/a"})");
  CHECK(after.inputs[0].version == before.inputs[0].version);
}

TEST_CASE("orders: a request to reset an input is sent only to the agents that it selects") {
  writer w;
  const std::string some = format(ulid::make(5, 1, 1));
  const std::string all = format(ulid::make(6, 1, 1));
  w.input("nginx", R"({"path":"/a","resets":[{"id":")" + some + R"(","tags":["db"]},{"id":")" +
                       all + R"("}]})");
  CHECK(told(w.all)->resets == std::vector<ulid>{ulid::make(6, 1, 1)});
}

TEST_CASE(
    "orders: tags configured for an agent in the cluster override the tags that the agent set "
    "itself") {
  writer w;
  w.input("nginx", R"({"path":"/a","tags":["db"]})");
  CHECK_FALSE(told(w.all));
  const auto tagged = w.write("agent", "web1", R"({"add":["db"],"remove":["web"]})");
  CHECK(told(w.all));
  const orders o = orders_for(w.all, "web1", "web1", {"web"}, {});
  CHECK(o.tags == std::vector<std::string>{"db"});
  CHECK(o.tagged_by == tagged);
  const auto untagged = w.remove("agent", "web1");
  CHECK(orders_for(w.all, "web1", "web1", {"web"}, {}).tagged_by == untagged);
  CHECK_FALSE(told(w.all));
}

TEST_CASE("orders: an agent ignores outdated instructions from a lagging node") {
  writer w;
  w.input("nginx", R"({"path":"/a","tags":["web"]})");
  w.write("agent", "web1", R"({"add":["web"]})");
  const document::document_set behind = w.all;
  const orders first = merged({}, orders_for(w.all, "web1", "web1", {}, {}));
  REQUIRE(first.inputs.size() == 1);

  w.remove("input", "nginx");
  const orders second = merged(first, orders_for(w.all, "web1", "web1", {}, {"nginx"}));
  CHECK(second.inputs.at(0).state == wanted::gone);
  CHECK(merged(second, orders_for(behind, "web1", "web1", {}, {})) == second);

  // The other node selects the agent for this input only because of the agent's added tags.
  writer other;
  other.all = behind;
  other.write("agent", "web1", R"({"add":["web","eu"]})");
  const orders newest = merged(first, orders_for(other.all, "web1", "web1", {}, {"nginx"}));
  CHECK(merged(newest, orders_for(behind, "web1", "web1", {}, {"nginx"})) == newest);
}

TEST_CASE("orders: instructions for agents round-trip through JSON, and invalid JSON is rejected") {
  writer w;
  w.input("nginx", R"({"path":["/a","ü"],"limit":1.5,"big":18446744073709551615})");
  w.input("paused", R"({"path":"/a","paused":true,"resets":[{"id":")" +
                        format(ulid::make(5, 1, 1)) + "\"}]}");
  w.input("gone", R"({"path":"/a","tags":["db"]})");
  w.write("agent", "web1", R"({"add":["web"]})");
  const orders o = orders_for(w.all, "web1", "web1", {}, {"gone"});
  REQUIRE(o.inputs.size() == 3);
  const auto read = parse_orders(to_json(o));
  REQUIRE(read);
  CHECK(*read == o);
  CHECK(digest_of(*read) == digest_of(o));
  CHECK(digest_of(o) != digest_of({}));
  for (const char* wrong :
       {"", "[]", R"({"tags":[7]})", R"({"inputs":[{}]})", R"({"tagged_by":"x"})",
        R"({"inputs":[{"name":"a","decided_by":"1.00000000010000000000000001","state":"new"}]})"}) {
    const auto none = parse_orders(wrong);
    REQUIRE_FALSE(none);
    CHECK(none.error().code == errc::corruption);
  }
}

TEST_CASE("orders: an older or outdated node does not take an agent's log formats away") {
  orders current;
  current.formats = {R"({"name":"shop"})"};
  current.formats_version = 2;
  CHECK(parse_orders(to_json(current)).value() == current);
  CHECK(merged({}, current) == current);
  orders removed;
  CHECK(merged(current, removed) == current);
  removed.formats_version = 1;
  CHECK(merged(current, removed) == current);
  removed.formats_version = 3;
  CHECK(merged(current, removed) == removed);
}
