// Tests how alert rules on running nodes handle lines that arrive long after their timestamps.
#include "features/standing/standing_api.h"
#include "node/ingest/live.h"
#include "node/whole_nodes.h"
#include "oklog/api/document_api.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

class late_line_nodes : public whole_nodes {
 public:
  using whole_nodes::whole_nodes;

  // Starts node 0 as the only store, so that it evaluates all rules, and node 1 as an ingester.
  void start_store_and_ingester() {
    config[0].st.replication_factor = 1;
    config[1].store = false;
    start_all();
    REQUIRE(all_see(2));
  }
  void add_rule(const std::string& name, const std::string& text) {
    REQUIRE(world.run(api::write_document(http::client(client_env()), url(), {"alert", name}, text,
                                          document::version())));
  }
  void send_aged(std::size_t to, duration age, const std::string& text, unsigned status = 200) {
    const std::string line = format_rfc3339(client_env().clock.now() - age) + " " + text + "\n";
    REQUIRE(post(to, "/ingest/lines?time=line", line) == status);
  }
  void disconnect() {
    cut({0}, {1});
    world.net().reset("n0", "n1");
  }
  api::standing_status rule_status(const std::string& name) {
    const auto all = world.run(api::ask_standing(http::client(client_env()), url()));
    REQUIRE(all);
    const auto found = std::ranges::find(all->standing, name, &api::standing_status::name);
    REQUIRE(found != all->standing.end());
    return *found;
  }
  std::size_t firing(const std::string& name) {
    const api::standing_status status = rule_status(name);
    return static_cast<std::size_t>(
        std::ranges::count(status.alerts, "firing", &api::alert_status::state));
  }

 private:
  std::string url() { return "http://" + host(0).ip() + ":7650"; }
};

std::shared_ptr<const batch> batch_at(wall_time time, std::size_t bytes) {
  batch lines;
  const std::string text(bytes, 'x');
  lines.add({ulid::make(static_cast<std::uint64_t>(unix_ms(time)), 1, 1), "web", text});
  return std::make_shared<const batch>(std::move(lines));
}

}  // namespace

TEST_CASE("K48: a late line counts at any node, and a line that is too late is reported") {
  // With this little memory, all but four rules of each store share one stream.
  constexpr int rules = 18;
  late_line_nodes c(3);
  for (std::size_t i = 0; i < 3; ++i) {
    c.host(i).stored().plant_file("/proc/meminfo", "MemTotal: 65536 kB\nMemAvailable: 65536 kB\n");
  }
  c.start_all();
  REQUIRE(c.all_see(3));
  for (int i = 0; i < rules; ++i) {
    c.add_rule("a" + std::to_string(i),
               R"({"question":"q=boom","by":"app","over":"1h","delay":"10m","more_than":0})");
  }
  c.world.run_for(20s);
  for (std::size_t i = 0; i < 3; ++i) {
    c.send_aged(i, 69min, "boom app=late" + std::to_string(i));
    c.send_aged(i, 71min, "boom app=ignored" + std::to_string(i));
    c.send_aged(i, 71min, "no match");
  }
  c.world.run_for(20s);
  for (int i = 0; i < rules; ++i) {
    const std::string name = "a" + std::to_string(i);
    INFO(name);
    CHECK(c.firing(name) == 3);
    const api::standing_status status = c.rule_status(name);
    CHECK(status.error.empty());
    CHECK_FALSE(status.late_unchecked);
    CHECK(status.late.value_or(api::late_status()).lines == 3);
  }
}

TEST_CASE("K48: a rule finds the late lines that arrived while an ingester was unreachable") {
  const duration outage = GENERATE(as<duration>(), 3s, 15min);
  late_line_nodes c(2);
  c.start_store_and_ingester();
  c.add_rule("oom", R"({"question":"q=boom","by":"app","over":"1h","more_than":0})");
  c.add_rule("short", R"({"question":"q=boom","by":"app","over":"9m","more_than":0})");
  c.world.run_for(20s);
  c.disconnect();
  // An old line is written, but it is not acknowledged until the store knows of it (rule K27).
  c.send_aged(1, 5min, "boom app=a", 503);
  c.send_aged(1, 30min, "boom app=b", 503);
  c.world.run_for(outage);
  CHECK(c.firing("oom") == 0);
  c.world.net().heal();
  c.world.run_for(2min);
  CHECK(c.firing("oom") == 2);
  CHECK(c.firing("short") == (outage == 3s ? 1U : 0U));
}

TEST_CASE("K48: a calculation includes a late line that leaves the window before the next query") {
  late_line_nodes c(2);
  c.start_store_and_ingester();
  c.add_rule("slow", R"x({"calc":"max(took)","above":"2s","over":"1h"})x");
  c.world.run_for(20s);
  c.send_aged(1, 1h, "took=9s");
  c.send_aged(1, 2h, "took=9s");
  c.world.run_for(7min);
  CHECK(c.firing("slow") == 1);
  CHECK(c.rule_status("slow").late.value_or(api::late_status()).lines == 1);
}

TEST_CASE("K48: late lines never make a live stream miss new lines") {
  late_line_nodes c(1);
  const env::environment env = c.client_env();
  const wall_time now = env.clock.now();
  node::live_feed feed;
  feed.limit(1000);
  node::live_watcher rule(feed, env.loop, 1000);
  rule.request_late({.age_max = 1h});
  node::live_watcher client(feed, env.loop, 1000);
  for (int i = 0; i < 100; ++i) feed.publish(batch_at(now - 24h, 99), now, env.clock.boot());
  feed.publish(batch_at(now, 399), now, env.clock.boot());
  CHECK_FALSE(rule.overrun());
  CHECK_FALSE(rule.missed());
  CHECK(rule.take_tally().unchecked_ms == static_cast<std::uint64_t>(unix_ms(now - 24h)));
  CHECK(client.late() == 100);
  CHECK(c.world.run(client.next_within(1s))->bytes() == 400);
}

TEST_CASE("K45: a rule for new patterns reads a gap again if its node restarts during the gap") {
  late_line_nodes c(2);
  c.start_store_and_ingester();
  c.send_aged(0, 25h, "all is well");
  c.add_rule("odd", R"({"question":"q=bad","new":"2h"})");
  c.world.run_for(1min);
  REQUIRE(c.rule_status("odd").state == "running");
  c.disconnect();
  c.send_aged(1, 0s, "bad gateway");
  c.world.run_for(25min);
  REQUIRE(c.stop(0) == 0);
  REQUIRE(c.start(0));
  c.world.run_for(1min);
  CHECK(c.firing("odd") == 0);
  c.world.net().heal();
  c.world.run_for(5min);
  CHECK(c.firing("odd") == 1);
}

}  // namespace oklog::node_test
