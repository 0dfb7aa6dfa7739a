// Tests the promises about alerts (rules A1 to A4) on whole nodes that stop, freeze or are cut off.
#include "features/standing/standing_api.h"
#include "node/output_cluster.h"
#include "oklog/api/document_api.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;
using state_list = std::vector<std::string>;

class alerting_cluster : public output_cluster {
 public:
  explicit alerting_cluster(std::size_t count = 1) : output_cluster(count) {
    respond = [this](const std::string& body) {
      if (is_receiver_up) notifications.push_back(parse_json(body));
      return response{is_receiver_up ? 200U : 503U};
    };
  }

  void push(std::size_t node, const std::string& text, duration age = {}) {
    const std::string line = format_rfc3339(client_env().clock.now() - age) + " " + text + "\n";
    REQUIRE(post(node, "/ingest/lines?time=line&topic=web", line) == 200);
  }
  api::standing_status rule_status(std::size_t node = 0) {
    const std::string url = "http://" + host(node).ip() + ":7650";
    const auto all = world.run(api::ask_standing(http::client(client_env()), url));
    REQUIRE(all);
    REQUIRE(all->standing.size() == 1);
    return all->standing.front();
  }
  std::size_t evaluating_node() {
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (!metric(i, R"(oklog_alert_firing{name="oom"})").empty()) return i;
    }
    FAIL("no node evaluates the rule");
    return 0;
  }
  state_list states() const {
    state_list all;
    for (const json& body : notifications) all.push_back(text_in(body, "state"));
    return all;
  }
  // Counts the alerts whose last notification was not a resolution.
  std::size_t open_alerts() const {
    std::map<std::string, std::string> latest;
    for (const json& body : notifications) latest[text_in(body, "id")] = text_in(body, "state");
    const auto is_open = [](const auto& alert) { return alert.second != "resolved"; };
    return static_cast<std::size_t>(std::ranges::count_if(latest, is_open));
  }
  void stay_down(duration time) {
    kill(0);
    world.run_for(time);
    REQUIRE(start(0));
  }

  bool is_receiver_up = true;
  std::vector<json> notifications;
};

const loss_scenario missed_period_scenario("alert_period_missed", [] {
  alerting_cluster c;
  c.put_alert();
  c.stay_down(2min);
  c.push(0, c.secret, 1min);
  c.world.run_for(20s);
  return c.report();
});

}  // namespace

TEST_CASE("A1: a match from the time when a rule was not running is reported", "[node]") {
  alerting_cluster c;
  c.put_alert();
  c.stay_down(2min);
  // An agent delivers its backlog as soon as the node is back, before the rule has started.
  c.world.run_for(GENERATE(0ms, 300ms, 1500ms, 5000ms));
  const wall_time written = c.client_env().clock.now() - 1min;
  c.push(0, "OutOfMemory", 1min);
  c.world.run_for(20s);
  const api::standing_status status = c.rule_status();
  const bool is_in_missed_period =
      status.missed && status.missed->from <= written && written <= status.missed->to;
  CHECK((is_in_missed_period || status.late.has_value()));
  CHECK(c.entries("alert_period_missed").size() + c.entries("alert_lines_late").size() == 1);
  CHECK(c.notifications.empty());
}

TEST_CASE("A1: a restart reports nothing if the rule has missed no match", "[node]") {
  alerting_cluster c;
  c.push(0, "a line from before the rule", 5min);
  c.put_alert();
  c.push(0, "OutOfMemory");
  c.world.run_for(1min);
  for (int i = 0; i < 2; ++i) {
    c.stay_down(2min);
    c.world.run_for(30s);
  }
  CHECK_FALSE(c.rule_status().missed);
  CHECK(c.entries("alert_period_missed").empty());
  CHECK(c.states() == state_list{"firing", "resolved"});
}

TEST_CASE("A1: a silence rule reports a period in which it was not running", "[node]") {
  alerting_cluster c;
  c.put("/documents/alert/oom", {{"question", "topic=web"}, {"over", "30s"}, {"fewer_than", 1}});
  c.push(0, "alive");
  c.stay_down(5min);
  c.push(0, "alive");
  c.world.run_for(20s);
  const api::standing_status status = c.rule_status();
  REQUIRE(status.missed);
  CHECK(status.missed->to - status.missed->from > 4min);
  CHECK(c.entries("alert_period_missed").size() == 1);
}

TEST_CASE("A1: matches from a pause are not reported as missed", "[node]") {
  alerting_cluster c;
  c.put_alert();
  c.put_alert({{"paused", true}});
  c.push(0, "OutOfMemory");
  c.world.run_for(2min);
  c.put_alert();
  c.world.run_for(30s);
  CHECK_FALSE(c.rule_status().missed);
  CHECK(c.notifications.empty());
}

TEST_CASE("A1: an interruption that ends with a pause is reported after the pause", "[node]") {
  alerting_cluster c(3);
  c.put_alert();
  // While most stores are down, the rule cannot read all lines.
  c.kill(1);
  c.kill(2);
  c.world.run_for(1min);
  const wall_time interrupted = c.client_env().clock.now();
  c.world.run_for(2min);
  REQUIRE(c.start(1));
  REQUIRE(c.start(2));
  c.put_alert({{"paused", true}});
  const wall_time paused = c.client_env().clock.now();
  c.world.run_for(2min);
  REQUIRE_FALSE(c.rule_status().missed);
  c.put_alert();
  c.world.run_for(30s);
  const api::standing_status status = c.rule_status();
  REQUIRE(status.missed);
  CHECK(status.missed->from < interrupted);
  CHECK(interrupted < status.missed->to);
  CHECK(status.missed->to < paused);
}

TEST_CASE("A1: progress that was saved while the clock was ahead hides no interruption", "[node]") {
  alerting_cluster c;
  c.put("/documents/alert/oom", {{"question", "topic=web"}, {"over", "30s"}, {"fewer_than", 1}});
  c.host(0).step_wall_clock(3h);
  c.world.run_for(1min);
  REQUIRE_FALSE(c.rule_status().missed);
  c.kill(0);
  c.host(0).step_wall_clock(-3h);
  c.world.run_for(2min);
  const wall_time interrupted = c.client_env().clock.now();
  c.world.run_for(2min);
  REQUIRE(c.start(0));
  c.world.run_for(20s);
  const api::standing_status status = c.rule_status();
  REQUIRE(status.missed);
  CHECK(status.missed->from < interrupted);
  CHECK(interrupted < status.missed->to);
}

TEST_CASE("A1: an interruption is reported even if the clock is set back during it", "[node]") {
  alerting_cluster c(3);
  c.put("/documents/alert/oom", {{"question", "topic=web"}, {"over", "30s"}, {"fewer_than", 1}});
  c.world.run_for(10min);
  const std::size_t evaluating = c.evaluating_node();
  for (const std::size_t offset : {1U, 2U}) c.kill((evaluating + offset) % 3);
  c.world.run_for(3min);
  for (std::size_t i = 0; i < 3; ++i) c.host(i).step_wall_clock(-8min);
  c.world.run_for(10s);
  for (const std::size_t offset : {1U, 2U}) REQUIRE(c.start((evaluating + offset) % 3));
  c.world.run_for(2min);
  const api::standing_status status = c.rule_status(evaluating);
  REQUIRE(status.missed);
  CHECK(status.missed->to - status.missed->from > 2min);
}

TEST_CASE("A1: a rule that learns its patterns again reports the whole interruption", "[node]") {
  alerting_cluster c;
  c.push(0, "all is well", 25h);
  c.put("/documents/alert/oom", {{"question", "topic=web"}, {"new", "2h"}});
  c.world.run_for(1min);
  c.stay_down(2min);
  c.world.run_for(1min);
  REQUIRE_FALSE(c.rule_status().missed);
  c.stay_down(3h);
  const wall_time restarted = c.client_env().clock.now();
  c.world.run_for(1min);
  const api::standing_status status = c.rule_status();
  REQUIRE(status.missed);
  CHECK(status.missed->to >= restarted - 5s);
}

TEST_CASE("A1: the part of an interruption whose lines have expired is reported", "[node]") {
  alerting_cluster c;
  c.restart_with_retention(1h);
  c.put_alert();
  c.world.run_for(1min);
  const wall_time stopped = c.client_env().clock.now();
  c.stay_down(4h);
  c.world.run_for(1min);
  const api::standing_status status = c.rule_status();
  REQUIRE(status.missed);
  CHECK(status.missed->from <= stopped);
  CHECK(status.missed->to >= stopped + 2h);
  CHECK(status.missed->to <= stopped + 3h + 1min);
}

TEST_CASE("A1: a condition that was waiting for -for is reported after a long outage", "[node]") {
  alerting_cluster c;
  c.put_alert({{"over", "5m"}, {"for", "2m"}});
  c.push(0, "OutOfMemory");
  c.world.run_for(30s);
  c.stay_down(GENERATE(20min, 120min));
  c.world.run_for(1min);
  CHECK(c.rule_status().missed);
  CHECK(c.notifications.empty());
}

TEST_CASE("A2: an alert that a substitute node sent is resolved when the usual node returns",
          "[node]") {
  alerting_cluster c(3);
  c.put_alert({{"over", "25s"}});
  const std::size_t usual = c.evaluating_node();
  const std::size_t other = (usual + 1) % 3;
  const bool is_frozen = GENERATE(true, false);
  is_frozen ? c.host(usual).pause() : c.cut({usual}, {other, (usual + 2) % 3});
  c.world.run_for(30s);
  c.push(other, "OutOfMemory");
  c.world.run_for(GENERATE(5s, 28s));
  REQUIRE(c.states() == state_list{"firing"});
  is_frozen ? c.host(usual).resume() : c.world.net().heal();
  c.world.run_for(2min);
  CHECK(c.open_alerts() == 0);
  for (const api::alert_status& alert : c.rule_status().alerts) CHECK(alert.state == "resolved");
}

TEST_CASE("A2: alerts that both sides of a split sent with different IDs are all resolved",
          "[node]") {
  alerting_cluster c(3);
  c.put_alert({{"over", "25s"}});
  const std::size_t usual = c.evaluating_node();
  const std::size_t other = (usual + 1) % 3;
  c.cut({usual}, {other, (usual + 2) % 3});
  c.world.run_for(30s);
  c.push(usual, "OutOfMemory");
  c.world.run_for(3s);
  c.push(other, "OutOfMemory");
  c.world.run_for(5s);
  REQUIRE(c.open_alerts() == 2);
  c.world.net().heal();
  c.world.run_for(2min);
  CHECK(c.open_alerts() == 0);
}

TEST_CASE("A2: removing a receiver from a rule resolves the alerts that it was sent", "[node]") {
  alerting_cluster c;
  c.put_alert({{"over", "1h"}});
  c.push(0, "OutOfMemory");
  c.world.run_for(5s);
  c.put_alert({{"over", "1h"}, {"notify", json::array()}});
  c.world.run_for(30s);
  REQUIRE(c.states() == state_list{"firing", "resolved"});
  CHECK(c.notifications[1]["id"] == c.notifications[0]["id"]);
  CHECK(c.notifications[1]["reason"] == "the rule no longer notifies this receiver");
}

TEST_CASE("A3: a share that fires on a partial result says so, and names the node", "[node]") {
  alerting_cluster c(3);
  c.put("/documents/alert/oom", {{"question", "topic=web"},
                                 {"over", "20s"},
                                 {"delay", "1s"},
                                 {"calc", "percent(status>=500)"},
                                 {"above", "50%"},
                                 {"notify", json::array({"http://sink/in"})}});
  const std::size_t evaluating = c.evaluating_node();
  const std::size_t frozen = (evaluating + 1) % 3;
  c.host(frozen).pause();
  c.push(evaluating, "status=500");
  REQUIRE(c.world.run_until([&c] { return !c.notifications.empty(); }, 1min));
  CHECK_THAT(c.notifications[0]["missing"].dump(), Catch::Contains(c.host(frozen).ip()));
  CHECK_THAT(text_in(c.notifications[0], "text"), Catch::Contains("This result may be partial"));
  c.host(frozen).resume();
}

TEST_CASE("A3: several quick restarts do not add up to a \"cannot check\" notification", "[node]") {
  alerting_cluster c;
  c.push(0, "alive");
  c.put("/documents/alert/oom", {{"question", "topic=web"},
                                 {"over", "1h"},
                                 {"fewer_than", 1},
                                 {"notify", json::array({"http://sink/in"})}});
  const bool is_clean = GENERATE(true, false);
  for (int i = 0; i < 6; ++i) {
    c.world.run_for(45s);
    is_clean ? c.restart(0) : c.stay_down(2s);
  }
  CHECK(c.states().empty());
}

TEST_CASE("A3: a node that was frozen does not fire a resolved silence alert again", "[node]") {
  alerting_cluster c(3);
  c.put("/documents/alert/oom", {{"question", "topic=web"},
                                 {"over", "20s"},
                                 {"fewer_than", 1},
                                 {"notify", json::array({"http://sink/in"})}});
  REQUIRE(c.world.run_until([&c] { return !c.notifications.empty(); }, 1min));
  const std::size_t frozen = c.evaluating_node();
  c.world.run_for(2s);
  c.host(frozen).pause();
  const int frozen_seconds = GENERATE(50, 80);
  for (int second = 0; second < frozen_seconds + 90; ++second) {
    if (second == frozen_seconds) c.host(frozen).resume();
    c.push((frozen + 1) % 3, "alive");
    c.world.run_for(1s);
  }
  CHECK(std::ranges::count(c.states(), "firing") == 1);
  CHECK(c.open_alerts() == 0);
}

TEST_CASE("A4: restarting each node in turn repeats no notification", "[node]") {
  alerting_cluster c(3);
  c.put_alert({{"over", "3m"}});
  c.push(0, "OutOfMemory");
  c.world.run_for(5s);
  for (int round = 0; round < 2; ++round) {
    for (std::size_t i = 0; i < 3; ++i) {
      c.restart(i);
      c.world.run_for(20s);
    }
    c.world.run_for(3min);
  }
  CHECK(c.states() == state_list{"firing", "resolved"});
  CHECK(c.entries("alert_period_missed").empty());
}

}  // namespace oklog::node_test
