// Tests many alert rules on running nodes, including their memory budget and the warnings for rules
// that cannot follow new lines.
#include "features/standing/standing_api.h"
#include "node/memory_limits.h"
#include "node/whole_nodes.h"
#include "oklog/api/document_api.h"
#include "oklog/api/part_api.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

// A node with this much memory allows 4 live streams for clients.
constexpr std::uint64_t rule_node_mib = 64;

class rule_nodes : public whole_nodes {
 public:
  explicit rule_nodes(std::size_t count) : whole_nodes(count) {
    for (std::size_t i = 0; i < count; ++i) set_memory(i, rule_node_mib);
  }

  void set_memory(std::size_t i, std::uint64_t mib) {
    const std::string kb = std::to_string(mib * 1024) + " kB\n";
    host(i).stored().plant_file("/proc/meminfo", "MemTotal: " + kb + "MemAvailable: " + kb);
  }
  std::string url(std::size_t i) { return "http://" + host(i).ip() + ":7650"; }

  result<api::named_edition> add(std::size_t number, document::version before = {}) {
    const std::string name = std::to_string(number);
    const std::string text = R"({"question":"q=boom)" + name + R"(x","over":"10m","more_than":0})";
    return world.run(api::write_document(http::client(client_env()), url(0), {"alert", "a" + name},
                                         text, before));
  }
  void add_rules(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) REQUIRE(add(i));
    world.run_for(10s);
  }
  void send_matches(std::size_t to, std::size_t count) {
    std::string lines;
    for (std::size_t i = 0; i < count; ++i) lines += "boom" + std::to_string(i) + "x\n";
    REQUIRE(send(to, lines));
  }
  std::size_t alerts_in(const std::string& state) {
    const auto all = world.run(api::ask_standing(http::client(client_env()), url(0)));
    REQUIRE(all);
    std::size_t count = 0;
    for (const api::standing_status& rule : all->standing) {
      for (const api::alert_status& one : rule.alerts) count += one.state == state ? 1 : 0;
    }
    return count;
  }
  bool status_says(const std::string& text) {
    return get(0, "/-/status").find(text) != std::string::npos;
  }
};

// Occupies all streams that an ingester offers to other nodes, until the task is stopped.
awaitable<void> take_all_streams(env::environment from, std::string address, bool& full) {
  const query q = parse_query({{"q", "nothing"}}, from.clock.now()).value();
  std::vector<api::part_answer> held;
  while (!full) {
    auto answer = co_await api::ask_live(http::client(from), address, q);
    if (answer) held.push_back(std::move(*answer));
    full = !answer;
  }
  co_await from.loop.sleep(1h);
}

}  // namespace

TEST_CASE(
    "alert rules: evaluating alert rules does not use up the live streams that are reserved for "
    "clients") {
  const std::size_t nodes = GENERATE(1U, 3U);
  constexpr std::size_t rules = 45;
  rule_nodes c(nodes);
  c.start_all();
  REQUIRE(c.all_see(nodes));
  c.add_rules(rules);
  CHECK(c.alerts_in("firing") == 0);
  CHECK(c.metric(0, "oklog_store_streams") == "0");
  c.send_matches(nodes - 1, rules);
  c.world.run_for(2s);
  CHECK(c.alerts_in("firing") == rules);
  c.world.run_for(70s);
  CHECK(c.alerts_in("unjudged") == 0);
}

TEST_CASE("K30: an alert on a calculated value is rejected until all nodes support such rules") {
  rule_nodes c(2);
  c.config[1].reads = cluster::all_formats & ~cluster::calc_alerts_format;
  c.start_all();
  REQUIRE(c.all_see(2));
  const std::string text = R"({"calc":"rate","above":"1"})";
  const auto refused = c.world.run(api::write_document(http::client(c.client_env()), c.url(0),
                                                       {"alert", "a"}, text, document::version()));
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().what, Catch::Contains("alerts can only count lines"));
}

TEST_CASE("K30: shares, min_lines and working hours are rejected until all nodes support them") {
  rule_nodes c(2);
  c.config[1].reads = cluster::all_formats & ~cluster::sorting_format;
  c.start_all();
  REQUIRE(c.all_see(2));
  for (const std::string text :
       {R"j({"calc":"percent(a>1)","above":"5%"})j", R"j({"calc":"count(a>1)","above":"5"})j",
        R"({"calc":"rate","above":"1","min_lines":5})", R"({"more_than":0,"during":["Mon"]})"}) {
    const auto refused = c.world.run(api::write_document(
        http::client(c.client_env()), c.url(0), {"alert", "a"}, text, document::version()));
    REQUIRE_FALSE(refused);
    CHECK_THAT(refused.error().what, Catch::Contains("does not support shares"));
  }
  CHECK(c.add(1));
}

TEST_CASE("K30: mutes, reminders and timed pauses are rejected until all nodes support them") {
  rule_nodes c(2);
  c.config[1].reads = cluster::all_formats & ~cluster::alert_controls_format;
  c.start_all();
  REQUIRE(c.all_see(2));
  for (const std::string members : {R"("repeat":"1h")", R"("mutes":[{"until":"1h"}])",
                                    R"("paused":true,"paused_until":"1h")"}) {
    const std::string text = R"({"more_than":0,)" + members + "}";
    const auto refused = c.world.run(api::write_document(
        http::client(c.client_env()), c.url(0), {"alert", "a"}, text, document::version()));
    REQUIRE_FALSE(refused);
    CHECK_THAT(refused.error().what, Catch::Contains("would ignore mutes"));
  }
}

TEST_CASE(
    "alert rules: a new rule is rejected if it would exceed the memory budget, but existing rules "
    "keep running") {
  CHECK(node::limits_for(1'000'000'000).rules == 2000);
  const std::size_t most = node::limits_for(rule_node_mib << 20).rules;
  rule_nodes c(1);
  c.start_all();
  c.add_rules(most - 1);
  const auto last = c.add(most - 1);
  REQUIRE(last);
  const auto refused = c.add(most);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == errc::no_space);
  CHECK_THAT(refused.error().what,
             Catch::Contains("has enough memory for only " + std::to_string(most)));

  REQUIRE(c.stop(0) == 0);
  c.set_memory(0, rule_node_mib / 2);
  REQUIRE(node::limits_for(rule_node_mib << 19).rules < most);
  REQUIRE(c.start(0));
  CHECK(c.add(most - 1, last->is.at));  // Existing rules can still be changed.
  c.send_matches(0, most);
  c.world.run_for(5s);
  CHECK(c.alerts_in("firing") == most);
}

TEST_CASE(
    "alert rules: a rule that cannot read new lines from an ingester is reported, and catches up "
    "later") {
  constexpr std::size_t rules = 12;
  rule_nodes c(2);
  c.config[1].store = false;
  c.config[0].st.replication_factor = 1;
  c.start_all();
  REQUIRE(c.all_see(2));
  bool full = false;
  env::task_group holder(c.world.loop());
  holder.spawn(take_all_streams(c.client_env(), c.host(1).ip() + ":7650", full));
  CHECK(c.world.run_until([&] { return full; }, 5min));
  c.add_rules(rules);
  c.send_matches(1, rules);
  c.world.run_for(40s);
  CHECK(c.alerts_in("unjudged") == 0);
  c.world.run_for(20s);
  CHECK(c.alerts_in("firing") == 0);
  CHECK(c.alerts_in("unjudged") == rules);
  CHECK(c.metric(0, R"(oklog_alert_unjudged{name="a11"})") == "1");
  CHECK(c.status_says("the alert a0 cannot be evaluated: cannot follow new lines from ingester"));
  CHECK(c.status_says("3 more alerts cannot be evaluated"));

  holder.stop();
  REQUIRE(c.world.run_until([&] { return holder.size() == 0; }, 1min));
  c.world.run_for(30s);
  CHECK(c.alerts_in("firing") == rules);
  CHECK(c.alerts_in("unjudged") == 0);
  CHECK_FALSE(c.status_says("cannot be evaluated"));
}

}  // namespace oklog::node_test
