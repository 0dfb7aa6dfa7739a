// Tests how the loss logs of several nodes reach the verdict, and how their entries are dismissed.
#include <catch2/catch.hpp>

#include "node/whole_nodes.h"
#include "oklog/api/loss_notices.h"
#include "oklog/api/status_verdict.h"
#include "oklog/document/document.h"
#include "server/dismissal_keeper.h"

namespace oklog::node_test {
namespace {

loss::entry cut_labels_entry(const std::string& sender, wall_time at = {}) {
  loss::entry e;
  e.code = "labels_cut";
  e.subject = sender;
  e.values = {{"sender", sender}, {"input", "Loki"}, {"labels", "pod"}};
  e.lines = 4;
  e.times = 1;
  e.from = e.to = e.began = e.last = at;
  return e;
}

loss::entry failing_input_entry() {
  loss::entry e;
  e.code = "input_failing";
  e.subject = "/var/log/app.log";
  e.agent = "A1";
  e.host = "web1";
  e.values = {{"reason", "permission denied"}};
  e.held = e.ongoing = e.problem = true;
  return e;
}

// Returns the verdict for three healthy nodes that all have these entries.
api::status_verdict verdict_with_losses(const std::vector<loss::entry>& entries) {
  std::vector<api::node_report> reports;
  for (const char* name : {"n1", "n2", "n3"}) {
    api::node_status s;
    s.ingest.emplace();
    s.answers.emplace();
    s.losses = entries;
    api::add_loss_notices(s.losses, s.attention, s.notes);
    reports.push_back({.id = name, .name = name, .state = "alive", .status = std::move(s)});
  }
  return api::verdict_of(reports);
}

// Restarts a node with one saved entry for each sender.
void restart_with_losses(whole_nodes& c, std::size_t i, const std::vector<std::string>& senders) {
  REQUIRE(c.stop(i) == 0);
  const env::environment env = c.host(i).env();
  ordered_json all = ordered_json::array();
  for (const std::string& sender : senders) {
    all.push_back(loss::to_json(cut_labels_entry(sender, env.clock.now())));
  }
  const std::string text = json_text(ordered_json{{"losses", all}});
  REQUIRE(env::write_file(env.fs, c.config[i].st.log.path, "losses.json", text));
  REQUIRE(c.start(i));
}

// Returns the subjects of the node's entries, joined together.
std::string loss_subjects(whole_nodes& c, std::size_t i) {
  std::string subjects;
  for (const loss::entry& e : api::read_status(parse_json(c.get(i, "/-/status"))).losses) {
    if (e.code == "labels_cut") subjects += e.subject;
  }
  return subjects;
}

std::size_t saved_dismissals(whole_nodes& c) {
  const std::string path = c.config[0].st.log.path + "/documents.json";
  const auto text = env::read_file(c.host(0).env().fs, path, 1U << 20U);
  REQUIRE(text);
  const auto document_set = document::document_set::parse(*text);
  REQUIRE(document_set);
  const document::edition* const saved = document_set->find({"dismissals", "losses"});
  return saved == nullptr ? 0 : list_in(parse_json(saved->text), "dismissals").size();
}

const std::string dismiss_cut_labels = "/-/losses/dismiss?kind=labels_cut&subject=";

}  // namespace

TEST_CASE("loss verdict: a rejected sender is no problem while another node accepts its lines",
          "[node]") {
  loss::entry e = cut_labels_entry("web");
  e.code = "sender_rejected";
  e.ongoing = e.problem = true;
  const auto state_with = [&e](const std::string& sender, duration delivered_ago) {
    api::node_status rejecting;
    rejecting.ingest.emplace();
    api::node_status accepting = rejecting;
    rejecting.losses = {e};
    api::input_peer peer;
    peer.from = sender;
    peer.last = delivered_ago;
    peer.address = "192.0.2.1";
    accepting.inputs.emplace_back().peers = {peer};
    return api::verdict_of({{.id = "a", .name = "a", .state = "alive", .status = rejecting},
                            {.id = "b", .name = "b", .state = "alive", .status = accepting}})
        .state;
  };
  CHECK(state_with("web", std::chrono::seconds(59)) == "ok");
  CHECK(state_with("web", std::chrono::seconds(61)) == "problem");
  CHECK(state_with("db", std::chrono::seconds(1)) == "problem");

  // Another sender's delivery matters only if the rejections were attributed to the whole address.
  e.subject = "192.0.2.1";
  CHECK(state_with("db", std::chrono::seconds(1)) == "problem");
  e.values["address"] = e.subject;
  CHECK(state_with("db", std::chrono::seconds(1)) == "ok");
  e.values["address"] = e.subject = "192.0.2.2";
  CHECK(state_with("db", std::chrono::seconds(1)) == "problem");
}

TEST_CASE("loss verdict: a loss on several nodes is one note, and the verdict stays OK", "[node]") {
  const api::status_verdict v = verdict_with_losses({cut_labels_entry("web\x1b[2J")});
  CHECK(v.state == "ok");
  REQUIRE(v.losses.size() == 1);
  CHECK(v.losses[0].lines == 12);
  CHECK(v.losses[0].nodes == std::vector<std::string>{"n1", "n2", "n3"});
  CHECK(v.notes.empty());
  REQUIRE(v.loss_notes.size() == 1);
  CHECK(v.loss_notes[0].text.find('\x1b') == std::string::npos);
}

TEST_CASE("loss verdict: an agent's problem is listed once, and the summary names it", "[node]") {
  const api::status_verdict v = verdict_with_losses({failing_input_entry()});
  CHECK(v.state == "problem");
  CHECK_THAT(v.summary, Catch::Contains("because an agent cannot read an input."));
  REQUIRE(v.problems.size() == 1);
  CHECK_THAT(v.problems[0].text, Catch::StartsWith("agent web1: "));
  CHECK(api::verdict_json(v)["problem_codes"][0]["code"] == "input_failing");
}

TEST_CASE("loss verdict: a newer node's problem counts although its kind is unknown", "[node]") {
  api::node_status s;
  s.ingest.emplace();
  s.losses = {failing_input_entry()};
  s.losses[0].code = "a_newer_kind";
  s.attention = {{"something new", "a_newer_kind"}};
  const api::status_verdict v = api::verdict_of({{"n1", "n1", "alive", true, false, s}});
  CHECK(api::sentences_of(v) == std::vector<std::string>{"something new"});
  CHECK(v.losses.size() == 1);
}

TEST_CASE("dismissal: a condition that is still held cannot be dismissed", "[node]") {
  std::vector<loss::entry> entries{failing_input_entry(), cut_labels_entry("web2")};
  entries[1].ongoing = true;
  const auto refused = node::count_dismissed(entries, {"", "web1", {}});
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().what, Catch::Contains("conditions that still exist"));
  const auto n = node::count_dismissed(entries, {});
  REQUIRE(n);
  CHECK(std::tuple(n->dismissed, n->ongoing, n->held) == std::tuple(1U, 1U, 1U));
}

TEST_CASE("dismissal: dismissals on both sides of a network split both take effect", "[node]") {
  whole_nodes c(2);
  c.start_all();
  REQUIRE(c.all_see(2));
  for (const std::size_t i : {0U, 1U}) restart_with_losses(c, i, {"a", "b", "c"});
  REQUIRE(c.all_see(2));
  c.cut({0}, {1});
  REQUIRE(c.all_see(1));
  CHECK(c.post(0, dismiss_cut_labels + "a") == 200);
  CHECK(c.post(1, dismiss_cut_labels + "b") == 200);
  CHECK(loss_subjects(c, 0) == "bc");
  c.world.net().heal();
  REQUIRE(c.all_see(2, "alive", std::chrono::minutes(2)));
  c.world.run_for(std::chrono::minutes(1));
  CHECK(loss_subjects(c, 0) == "c");
  CHECK(loss_subjects(c, 1) == "c");
  CHECK(c.post(1, dismiss_cut_labels + "c") == 200);
  CHECK(saved_dismissals(c) == 3);
}

TEST_CASE("dismissal: expired and superseded dismissals are dropped", "[node]") {
  whole_nodes c(1);
  c.start_all();
  restart_with_losses(c, 0, {"a"});
  CHECK(c.post(0, dismiss_cut_labels + "a") == 200);
  c.host(0).leap_clocks(std::chrono::days(8));
  restart_with_losses(c, 0, {"b", "c", "d"});
  CHECK(c.post(0, dismiss_cut_labels + "b") == 200);
  CHECK(c.post(0, dismiss_cut_labels + "c") == 200);
  CHECK(saved_dismissals(c) == 2);
  CHECK(c.post(0, "/-/losses/dismiss?kind=all") == 200);
  CHECK(saved_dismissals(c) == 1);
  // A dismissal does not hide later losses.
  c.world.run_for(std::chrono::seconds(1));
  restart_with_losses(c, 0, {"b"});
  CHECK(loss_subjects(c, 0) == "b");
}

}  // namespace oklog::node_test
