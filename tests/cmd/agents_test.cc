// Tests how `oklog agents` parses files, applies actions to documents, and displays results.
#include <catch2/catch.hpp>
#include <fstream>

#include "cmd/oklog/agents/change.h"
#include "cmd/oklog/agents/diff.h"
#include "cmd/oklog/agents/file.h"
#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/agents/table.h"
#include "oklog/base/json.h"
#include "source_path.h"

using namespace oklog;
using namespace oklog::cmd;

namespace {

fleet::input_document document_of(const std::string& json) {
  auto d = fleet::parse_input_document(json);
  REQUIRE(d);
  return std::move(*d);
}

fleet::selection selection_in(const ordered_json& one) {
  const ordered_json on = one.value("on", ordered_json::object());
  return {on.value("tags", std::vector<std::string>()),
          on.value("hosts", std::vector<std::string>())};
}

constexpr ulid fresh_reset = ulid::make(1'798'000'000'000, 1, 1);

// Returns the document after the action, or nullopt if the action deletes it.
std::optional<fleet::input_document> after_action(const ordered_json& one) {
  const std::string what = one.at("action");
  const fleet::selection on = selection_in(one);
  fleet::input_document d = document_of(one.at("before").dump());
  if (what == "stop" || what == "start") switch_input(d, what == "stop", on);
  if (what == "reset") reset_input(d, on, fresh_reset);
  if (what == "delete" && on.empty()) return std::nullopt;
  if (what == "delete") leave_out(d, on);
  if (what == "undo" || what == "edit") {
    fleet::input_document next = document_of(one.at("given").dump());
    std::set<std::string> named{"paused", "switched"};
    if (what == "edit") {
      named.clear();
      for (const auto& [name, value] : one.at("given").items()) named.insert(name);
    }
    keep_unnamed(next, named, d);
    return next;
  }
  return d;
}

api::seen_agent agent_named(const std::string& host, std::vector<std::string> tags = {"web"}) {
  api::seen_agent a;
  a.said.id = host + "-id";
  a.said.host = host;
  a.said.version = "1";
  a.said.tags = a.tags = std::move(tags);
  a.heard_ago = std::chrono::seconds(1);
  return a;
}

fleet::input_report& add_input(api::seen_agent& a, const std::string& name,
                               const std::string& version) {
  fleet::input_report i;
  i.name = name;
  i.version = version;
  a.said.inputs.push_back(i);
  return a.said.inputs.back();
}

std::string wrong_in(const std::string& text) {
  const auto read = read_typed_inputs(text);
  return read ? "" : read.error().what;
}

const document::version second{2, ulid::make(1, 1, 1)};

}  // namespace

TEST_CASE(
    "agents: the command line and the web UI make the same changes to the fleet configuration",
    "[cmd]") {
  std::ifstream file(source_path("tests/features/fleet/actions.json"));
  const ordered_json all = ordered_json::parse(file);
  CHECK(all.size() > 10);
  for (const ordered_json& one : all) {
    INFO(one.at("why"));
    const auto is = after_action(one);
    REQUIRE(is.has_value() != one.at("after").is_null());
    if (!is) continue;
    std::string wanted = one.at("after").dump();
    const std::size_t at = wanted.find("\"NEW\"");
    if (at != wanted.npos) wanted.replace(at, 5, "\"" + format(fresh_reset) + "\"");
    CHECK(fleet::to_json(*is) == fleet::to_json(document_of(wanted)));
  }
}

TEST_CASE(
    "agents: changes to an agent's tags are stored separately from the tags that it was started "
    "with",
    "[cmd]") {
  fleet::agent_document d;
  change_tags(d, {"Web", "eu"}, {"db", "eu"}, {"web"});
  CHECK(d == fleet::agent_document{{"db"}, {"web"}});
  CHECK(fleet::tags_in_force({"Web", "eu"}, d) == std::vector<std::string>{"db", "eu"});
  change_tags(d, {"Web", "eu"}, {"web"}, {"db"});
  CHECK(d == fleet::agent_document{});
}

TEST_CASE("agents: a YAML or JSON file can define one input or several", "[cmd]") {
  const std::string nginx =
      "name: nginx\ntags: [web]\npercent: 10\npath: /var/log/nginx/*.log\nlabels: {v: \"1\", n: "
      "007}\n";
  const auto one = read_typed_inputs(nginx);
  REQUIRE(one);
  REQUIRE(one->size() == 1);
  CHECK((*one)[0].name == "nginx");
  CHECK((*one)[0].is.percent == 10);
  CHECK((*one)[0].is.on.tags == std::vector<std::string>{"web"});
  CHECK((*one)[0].is.input == R"({"path":"/var/log/nginx/*.log","labels":{"v":"1","n":"007"}})");
  std::string windows = "\xef\xbb\xbf";
  for (const char c : nginx) windows += c == '\n' ? "\r\n" : std::string(1, c);
  std::string utf16 = "\xff\xfe";
  for (const char c : nginx) utf16 += {c, '\0'};
  for (const std::string& same : {windows, utf16}) {
    const auto read = read_typed_inputs(same);
    REQUIRE(read);
    CHECK(fleet::to_json((*read)[0].is) == fleet::to_json((*one)[0].is));
  }
  for (const char* two : {"name: a\npath: /a\n---\nname: b\npath: /b\n",
                          "- {name: a, path: /a}\n- {name: b, path: /b}\n",
                          "inputs:\n- {name: a, path: /a}\n- {name: b, path: /b}\n",
                          R"([{"name":"a","path":"/a"},{"name":"b","path":"/b"}])"}) {
    INFO(two);
    const auto read = read_typed_inputs(two);
    REQUIRE(read);
    CHECK(read->size() == 2);
  }
}

TEST_CASE("agents: an error in an input definition file is reported with its line number and key",
          "[cmd]") {
  CHECK(wrong_in("name: a\npath: /a\nstart: soon\n").starts_with("line 3: start: "));
  CHECK(wrong_in("name: a\npath: /a\n\npercent: 200\n").starts_with("line 4: percent: "));
  CHECK(wrong_in("name: a\npath: /a\ntag: web\n").starts_with("line 3: tag: "));
  CHECK(wrong_in("- name: a\n  path: /a\n- path: /b\n").starts_with("line 3: name: "));
  CHECK(wrong_in("name: a\npath: /a\npath: /b\n") == "line 3: path: this key appears twice");
  CHECK(wrong_in("name: a\npath: /a\n---\nname: a\npath: /b\n").starts_with("line 4: name: "));
  CHECK(wrong_in("ingesters: [n1]\ninputs: []\n").starts_with("line 1: ingesters: "));
  CHECK(wrong_in("name: a\npath: /a\nlabels:\n  city: K\xf6ln\n")
            .starts_with("line 4: \"K\\xf6ln\""));
  CHECK(wrong_in("inputs:\n\t- name: a\n").ends_with("YAML requires spaces"));
  for (const char* hard : {"name: a\npath:\xc2\xa0/a\n", "name: a\npath:\xc2\xa0/a\ntopic: x\n"}) {
    CHECK(wrong_in(hard).starts_with("line 2: the line contains a non-breaking space"));
  }
  CHECK(wrong_in("name: a\npath: /a\npercent:\n") == "line 3: percent: this key has no value");
  CHECK(wrong_in("name: a\rpath: /a\rstart: soon\r").starts_with("line 3: start: "));
  CHECK(wrong_in("").starts_with("the file contains no inputs"));
  CHECK(wrong_in("name: k\nkafka: k1:9092\ntopics: [a]\nset: {sasl.password: x}\n")
            .starts_with("line 4: set.sasl.password: "));
}

TEST_CASE("agents: a configuration change is shown as a line-by-line diff", "[cmd]") {
  const auto from = document_of(R"({"path":["/a","/b"],"topic":"x","tags":["web"]})");
  const auto to = document_of(R"({"path":["/b","/c"],"tags":["web"],"percent":10})");
  CHECK(difference(from, to) ==
        std::vector<setting_change>{
            {'-', "path", "/a"}, {'+', "path", "/c"}, {'-', "topic", "x"}, {'+', "percent", "10"}});
  CHECK(difference(from, from).empty());
  CHECK(for_whom(to) == "web, rolled out to 10%");
}

TEST_CASE(
    "agents: an agent's report shows whether it has applied a given version of an input's "
    "configuration",
    "[cmd]") {
  const auto d = document_of(R"({"path":"/a","tags":["web"]})");
  api::seen_agent a = agent_named("web1");
  CHECK(follows_version(a, "in", second, d).how == follows::not_yet);
  fleet::input_report& said = add_input(a, "in", "1.00000000000000000000000001");
  CHECK(follows_version(a, "in", second, d).how == follows::not_yet);
  said.version = format(second);
  CHECK(follows_version(a, "in", second, d).how == follows::yes);
  said.state = "failed";
  said.error = "no such topic";
  CHECK(follows_version(a, "in", second, d).why == "failed: no such topic");
  said.version = "1.00000000000000000000000001";
  said.state = "returned";
  said.refused_version = format(second);
  said.error = "it crashed";
  CHECK(follows_version(a, "in", second, d).how == follows::no);
  said.refused_version.clear();
  a.state = api::agent_state::lost;
  a.heard_ago = std::chrono::hours(2);
  CHECK(follows_version(a, "in", second, d).how == follows::away);
  CHECK(follows_version(a, "in", second, d).why.starts_with("silent for 2h0m"));
  // An agent that is not selected is up to date if it does not have the input.
  CHECK(follows_version(agent_named("db1", {"db"}), "in", second, d).how == follows::yes);
  CHECK(follows_deletion(a, "in").how == follows::away);
  a.said.inputs.back() = fleet::input_report();
  a.said.inputs.back().name = "in";  // This input is from the agent's own config.
  CHECK(follows_deletion(a, "in").how == follows::yes);
  // The version does not matter while the input is stopped.
  fleet::input_document stopped = d;
  stopped.paused = true;
  CHECK(follows_version(a, "in", second, stopped).how == follows::away);
  a.said.inputs.back().state = "paused";
  CHECK(follows_version(a, "in", second, stopped).how == follows::yes);
  CHECK(follows_deletion(agent_named("web1"), "in").how == follows::yes);
}

TEST_CASE("agents: agents with problems are listed first", "[cmd]") {
  api::fleet_view all;
  all.agents = {agent_named("a"), agent_named("b"), agent_named("c"), agent_named("d")};
  add_input(all.agents[1], "nginx", "1.X").error = "permission\tdenied \x1b[31m";
  all.agents[2].state = api::agent_state::lost;
  all.agents[3].state = api::agent_state::stopped;
  const std::string text = agents_table(all);
  CHECK(text.find("\nc ") < text.find("\nb "));
  CHECK(text.find("\nb ") < text.find("\nd "));
  CHECK(text.find("\nd ") < text.find("\na "));
  CHECK(text.find("nginx: permission") != text.npos);
  CHECK(text.find('\x1b') == text.npos);
  all.agents[1].said.host = "a";
  CHECK(agents_table(all).find("a-id") != text.npos);
  CHECK(choice_text(all) == "tags: web; hosts: a-id, b-id, c, d");
}

TEST_CASE("agents: the details of an input list the agents that have not applied its configuration",
          "[cmd]") {
  api::fleet_view all;
  all.agents = {agent_named("web1"), agent_named("web2"), agent_named("db1", {"db"})};
  add_input(all.agents[0], "nginx", format(second));
  api::named_edition nginx{"nginx", {}};
  nginx.is.at = second;
  nginx.is.text = R"({"path":"/a","tags":["web"]})";
  CHECK(inputs_table({nginx}, all).find("web  1 of 2   web2: has not applied the change yet") !=
        std::string::npos);
  CHECK(input_page(nginx, all).find("  web2: has not applied the change yet\n") !=
        std::string::npos);
}

TEST_CASE("agents: the command reports inputs that no agent would run after a change of tags",
          "[cmd]") {
  const auto input = [](const char* name, const char* text) {
    api::named_edition e{name, {}};
    e.is.text = text;
    return e;
  };
  const std::vector inputs{input("nginx", R"({"path":"/a","tags":["web"]})"),
                           input("shared", R"({"path":"/a","tags":["web","db"]})"),
                           input("unused", R"({"path":"/a","tags":["mail"]})"),
                           input("everywhere", R"({"path":"/a"})")};
  const fleet::fleet_preview before{{"nginx", {"web1", "web2"}, {}, {}},
                                    {"shared", {"web1", "web2", "db1"}, {}, {}},
                                    {"unused", {}, {}, {}},
                                    {"everywhere", {"web1", "web2", "db1"}, {}, {}}};
  fleet::fleet_preview after = before;
  after[0].reached = {"web2"};
  CHECK(orphaned_inputs(inputs, before, after).empty());
  after[0] = {"nginx", {}, {{"web2", 79}}, {}};
  CHECK(orphaned_inputs(inputs, before, after).empty());
  after[0].later.clear();
  after[1].reached = {"db1"};
  const auto orphans = orphaned_inputs(inputs, before, after);
  REQUIRE(orphans.size() == 1);
  CHECK(orphans[0].name == "nginx");
}

TEST_CASE(
    "agents: the preview of a change names the affected agents, or the agent that gets it first",
    "[cmd]") {
  const api::fleet_view all{{agent_named("web1"), agent_named("web2")}, {}};
  const std::string web1 = all.agents[0].said.id;
  const std::string web2 = all.agents[1].said.id;
  CHECK(reach_text({"a", {web1, "new"}, {}, {}}, all) == "applies to 2 agents: web1, new");
  CHECK(reach_text({"a", std::vector(11, web2), {}, {}}, all).ends_with(", web2 and 3 more"));
  CHECK(reach_text({"a", {}, {{web1, 98}, {web2, 79}}, {}}, all) ==
        "applies to 0 agents: web2 will be the first to receive it, at 79%");
  CHECK(reach_text({}, all) == "applies to no known agents");
  CHECK(reach_text({}, {}) == "applies to 0 agents");
}
