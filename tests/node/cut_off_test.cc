// Tests what a cluster reports about an ingester that is cut off but keeps accepting lines.
#include "node/output_cluster.h"
#include "oklog/query/coverage.h"

namespace oklog::node_test::cut_off_tests {
namespace {

using namespace std::chrono_literals;

// Three nodes, the last of which can be cut off from the other two.
class split_cluster : public output_cluster {
 public:
  split_cluster() : output_cluster(3) {
    send_lines("started");
    world.run_for(10s);
  }

  void isolate(duration time) {
    cut({0, 1}, {2});
    world.run_for(time);
  }
  void heal() {
    world.net().heal();
    REQUIRE(all_see(3, "alive", 2min));
    world.run_for(30s);
  }
  void send_backlog(std::uint64_t lines) { send_hour(2, hour() - 3, lines, secret); }

  struct count_result {
    std::uint64_t lines = 0;
    coverage covered;
  };
  count_result count_lines(const std::string& range) {
    const json counted = parse_json(get(0, "/store/histogram?q=" + secret + "&" + range));
    return {count_in(counted, "total"), parse_summary(counted["answer"].dump()).value().covered};
  }
  count_result count_backlog() { return count_lines("from=5h&to=1h"); }
  void forget(const std::string& node_id) {
    REQUIRE(post(0, "/-/forget?accept-loss&name=" + node_id) / 100 == 2);
    world.run_for(10s);
  }
};

TEST_CASE("K19: a result names a cut-off ingester until that ingester has returned", "[node]") {
  split_cluster c;
  const std::string isolated = c.id(2);
  c.isolate(40s);
  c.send_backlog(100);
  const auto without = c.count_backlog();
  CHECK(without.lines == 0);
  CHECK(without.covered.state == coverage_state::degraded);
  REQUIRE(without.covered.unreachable_ingesters().size() == 1);
  CHECK(without.covered.unreachable_ingesters().front().node == isolated);

  // By now, the store's replicas have been replaced, and the partial range has passed.
  c.world.run_for(20min);
  REQUIRE(c.send(2, c.secret + "\n"));
  const auto recent = c.count_lines("from=5m");
  CHECK(recent.lines == 0);
  CHECK(recent.covered.state == coverage_state::full);
  CHECK(recent.covered.may_lack_lines());

  c.heal();
  CHECK(c.count_backlog().lines == 100);
  CHECK_FALSE(c.count_backlog().covered.may_lack_lines());
  CHECK_FALSE(c.count_lines("from=5m").covered.may_lack_lines());
}

TEST_CASE("K19: a node that was stopped is not called unreachable, even if it kept its queue",
          "[node]") {
  output_cluster c(2);
  c.config[1].in.log.flush_age = 1h;
  c.config[1].drain_timeout = {};
  c.restart(1);
  c.world.run_for(10s);
  REQUIRE(c.send(1, "queued\n"));
  (void)c.stop(1);
  const auto covered = [&c](const std::string& range) {
    return parse_summary(parse_json(c.get(0, "/store/histogram?" + range))["answer"].dump())
        .value()
        .covered;
  };
  c.world.run_for(10s);
  REQUIRE(covered("from=5m").state == coverage_state::partial);
  CHECK_FALSE(covered("from=5h&to=1h").may_lack_lines());
  c.restart(0);  // Only the roster remembers the other node now.
  c.world.run_for(1min);
  CHECK_FALSE(covered("from=5h&to=1h").may_lack_lines());
}

TEST_CASE("K19: a declared loss lasts until the declaration, and ends if the node returns",
          "[node]") {
  split_cluster c;
  const std::string isolated = c.id(2);
  c.isolate(15min);
  REQUIRE(c.send(2, c.secret + "\n"));
  const wall_time last_line = c.client_env().clock.now();
  c.forget(isolated);
  CHECK_FALSE(c.count_backlog().covered.may_lack_lines());
  CHECK(c.only("node_lines_lost").to >= last_line - 1ms);
  const coverage_gaps notes = c.count_lines("from=2m").covered.given_up;
  REQUIRE(notes.size() == 1);
  CHECK(notes.front().node == isolated);

  c.heal();
  CHECK(c.count_lines("from=1h").lines == 1);
  CHECK(c.count_lines("from=1h").covered.given_up.empty());
  CHECK(c.entries("node_lines_lost").empty());
  REQUIRE(c.stop(2) == 0);  // A clean stop must not bring the warning back.
  c.world.run_for(10s);
  CHECK(c.count_lines("from=1h").covered.given_up.empty());
}

TEST_CASE("K19: a silence notification names the ingester that may have the lines", "[node]") {
  split_cluster c;
  std::vector<std::string> notifications;
  c.respond = [&](const std::string& body) {
    const json sent = parse_json(body);
    if (!sent.contains("problem")) notifications.push_back(text_in(sent, "text"));
    return output_cluster::response{};
  };
  const std::string isolated = c.id(2);
  c.isolate(10min);
  c.put("/documents/alert/quiet", {{"question", "q=heartbeat"},
                                   {"over", "1m"},
                                   {"fewer_than", 1},
                                   {"notify", json::array({"http://sink/in"})}});
  REQUIRE(c.soon([&] { return !notifications.empty(); }));
  CHECK_THAT(notifications.front(), Catch::Contains(isolated) && Catch::Contains("unreachable"));
}

const loss_scenario hidden_scenario("lines_hidden", [] {
  split_cluster c;
  c.isolate(10s);
  REQUIRE(c.send(2, "before the node has noticed\n"));
  c.world.run_for(30s);
  c.send_backlog(100);
  c.heal();
  REQUIRE(c.send(2, "after the node has returned\n"));
  c.world.run_for(5s);
  const loss::entry hidden = c.only("lines_hidden");
  CHECK(hidden.lines == 101);
  CHECK(hidden.from == c.hours_ago(3) + 1s);
  CHECK(hidden.to > hidden.last - 2min);
  return c.report(2);
});

TEST_CASE("K19: no lines are reported as hidden while the other store is stopped", "[node]") {
  output_cluster c(2);
  REQUIRE(c.stop(1) == 0);
  c.world.run_for(1min);
  c.send_lines("tea");
  c.world.run_for(1min);
  CHECK(c.entries("lines_hidden").empty());
}

}  // namespace
}  // namespace oklog::node_test::cut_off_tests
