// Tests lines in a followed file that are older than the retention period. They must be stored in
// order, and must not appear to be new.
#include <algorithm>
#include <catch2/catch.hpp>

#include "agent/forward.h"
#include "node/whole_nodes.h"
#include "oklog/input/files.h"

// This namespace prevents name clashes, because test files are compiled together.
namespace oklog::node_test::old_lines_tests {
namespace {

using namespace std::chrono_literals;
using file_texts = std::vector<std::string>;

constexpr duration whole_day = 24h;

// Sends one record with a given timestamp, as a pipe or a broker does.
class one_record final : public input::input {
 public:
  one_record(oklog::input::origin from, wall_time time) : from_(std::move(from)), time_(time) {}
  awaitable<result<>> run(oklog::input::sink& to) override {
    const std::vector<oklog::input::piece> pieces{
        {"old", 0, static_cast<std::uint64_t>(unix_ms(time_))}};
    auto adding = to.add(to.open(from_), pieces, {});
    CO_TRY(co_await std::move(adding));
    co_return result<>{};
  }
  std::vector<oklog::input::source_status> status() const override { return {}; }

 private:
  oklog::input::origin from_;
  wall_time time_;
};

// Node n0 keeps lines for a week, and n1 is only an ingester. An agent follows /logs/app.log.
struct followed_log : whole_nodes {
  followed_log() : whole_nodes(2), machine(world.add_host("sender")), tasks(world.loop()) {
    config[0].st.replication_factor = 1;
    config[0].st.log.retention.retain = 7 * whole_day;
    config[0].st.keep_delay = 1s;
    config[1].store = false;
    start_all();
    world.run_for(10s);
    begun = machine.env().clock.now();
  }
  ~followed_log() {
    if (agent) agent->stop();
    if (!world.run_until([this] { return tasks.size() == 0; }, 1min)) FAIL_CHECK("it does not end");
  }

  std::string line(duration ago, const std::string& text) const {
    return format_rfc3339(begun - ago) + " " + text + "\n";
  }
  void follow(const std::string& content, const std::string& node = "n0") {
    REQUIRE(machine.disk().make_dirs("/logs"));
    REQUIRE(env::write_file(machine.disk(), "/logs", "app.log", content));
    input::file_rule rule;
    rule.paths = {"/logs/app.log"};
    rule.topic = "app";
    run_agent(std::make_unique<input::file_input>(machine.env(), std::vector{rule}), node);
  }
  void run_agent(std::unique_ptr<input::input> source, const std::string& node = "n0") {
    node::forward_config how;
    how.host = "sender";
    how.targets.push_back({node, 7652, env::lookup_kind::system});
    std::vector<std::unique_ptr<input::input>> inputs;
    inputs.push_back(std::move(source));
    agent = std::make_unique<node::forwarder>(machine.env(), how, std::move(inputs));
    tasks.spawn(live());
    world.run_for(40s);
  }
  void put(const std::string& target, const std::string& body = "") {
    http::client_request r;
    r.method = http::method::put;
    r.url = "http://" + host(0).ip() + ":7650" + target;
    r.headers = {{"Content-Type", "application/json"}, {"If-None-Match", "*"}};
    r.body = body;
    const auto status = world.run(status_of(std::move(r)));
    REQUIRE(status / 100 == 2);
    world.run_for(10s);
  }

  std::vector<found> stored() { return parse_records(get(0, query_target(""))); }
  // Returns the stored lines without their leading timestamps.
  file_texts stored_texts() {
    file_texts all = lines_of(stored());
    for (std::string& one : all) one.erase(0, one.find(' ') + 1);
    return all;
  }
  duration age_of(const found& record) const {
    return begun - from_unix_ms(static_cast<std::int64_t>(parse_ulid(record.id).value().ms()));
  }
  duration age_of(std::string_view text) {
    const std::vector<found> all = stored();
    const auto it =
        std::ranges::find_if(all, [&](const found& f) { return f.line.ends_with(text); });
    REQUIRE(it != all.end());
    return age_of(*it);
  }
  // Adds up the agent's warnings about lines that were older than the retention period.
  int redated_lines() const {
    constexpr std::string_view before = "the agent gave ";
    int lines = 0;
    for (const sim::log_line& l : machine.log()) {
      if (l.text.find("kind=file_redated") == l.text.npos) continue;
      std::string number = l.text.substr(l.text.find(before) + before.size());
      std::erase(number, ',');
      lines += std::stoi(number);
    }
    return lines;
  }
  bool agent_logged(std::string_view first, std::string_view second) const {
    return std::ranges::any_of(machine.log(), [&](const sim::log_line& l) {
      return l.text.find(first) != l.text.npos && l.text.find(second) != l.text.npos;
    });
  }

  sim::host& machine;
  env::task_group tasks;
  wall_time begun;
  std::unique_ptr<node::forwarder> agent;

 private:
  awaitable<void> live() { (void)co_await agent->run(); }
  awaitable<unsigned> status_of(http::client_request r) {
    http::client client(client_env());
    const auto answer = co_await client.send(std::move(r));
    co_return answer ? answer->status() : 0;
  }
};

TEST_CASE_METHOD(
    followed_log,
    "old lines: lines past retention get the timestamp of the first line within retention",
    "[node]") {
  // The larger count spans several reads and blocks.
  const int count = GENERATE(2, 6000);
  std::string content;
  file_texts wanted;
  for (int i = 0; i < count; ++i) {
    wanted.push_back("old " + std::to_string(i) + std::string(100, '.'));
    content += line(400 * whole_day - i * 1s, wanted.back());
  }
  follow(content + line(2 * whole_day, "first kept") + line(20min, "last"));
  wanted.insert(wanted.end(), {"first kept", "last"});
  REQUIRE((stored_texts() == wanted));
  CHECK(age_of(stored().front()) == age_of("first kept"));
  CHECK(std::chrono::round<std::chrono::minutes>(age_of("first kept")) == 2 * whole_day);
  CHECK(redated_lines() == count);
}

TEST_CASE_METHOD(followed_log,
                 "old lines: a line that is too old to store gets a new timestamp that leaves at "
                 "least half of the retention period",
                 "[node]") {
  const bool any_kept = GENERATE(true, false);
  follow(line(400 * whole_day, "old") + (any_kept ? line(6 * whole_day, "kept") : ""));
  CHECK(age_of("old") <= 84h);
  CHECK(age_of("old") > 83h);
  if (any_kept) CHECK(age_of("kept") >= 6 * whole_day);
}

TEST_CASE_METHOD(
    followed_log,
    "old lines: old lines in a file are not dropped if their topic has a short retention period",
    "[node]") {
  const std::string node = GENERATE("n0", "n1");
  put("/-/keep?topic=app&disk=1d");
  follow(line(400 * whole_day, "ancient") + line(3 * whole_day, "old for app") + line(2h, "kept"),
         node);
  CHECK(stored_texts() == file_texts{"ancient", "old for app", "kept"});
  CHECK(age_of("ancient") == age_of("kept"));
}

TEST_CASE_METHOD(
    followed_log,
    "old lines: old lines in a file are not dropped if another topic has a long retention period",
    "[node]") {
  const std::string node = GENERATE("n0", "n1");
  put("/-/keep?topic=audit&disk=90d");
  follow(line(30 * whole_day, "old") + line(2h, "kept"), node);
  CHECK(stored_texts() == file_texts{"old", "kept"});
  CHECK(age_of("old") == age_of("kept"));
}

TEST_CASE_METHOD(followed_log,
                 "old lines: a line that is too old to store gets a new timestamp that is still "
                 "too old to trigger any alert",
                 "[node]") {
  duration span = 5min + 15s;  // The minimum age, in case an alert is added later.
  if (GENERATE(false, true)) {
    put("/documents/alert/errors", R"({"question":"q=ERROR","over":"2h","more_than":0})");
    span = 2h;
  }
  follow(line(400 * whole_day, "ERROR old") + line(0s, "fresh"));
  CHECK(stored_texts() == file_texts{"ERROR old", "fresh"});
  CHECK(age_of("ERROR old") >= span);
  CHECK(age_of("ERROR old") < span + 2min);
}

TEST_CASE_METHOD(followed_log,
                 "old lines: old lines that were read while no node was reachable are not stored "
                 "as recent lines",
                 "[node]") {
  const bool short_rule = GENERATE(false, true);
  if (short_rule) put("/-/keep?topic=app&disk=1d");
  host(0).pause();
  follow(line((short_rule ? 3 : 400) * whole_day, "old") + line(2h, "kept"));
  host(0).resume();
  world.run_for(2min);
  CHECK(stored_texts() == file_texts{"old", "kept"});
  CHECK(age_of("old") <= (short_rule ? 12h : 84h));
  CHECK(agent_logged("older than the retention period", "gave 1 line a new timestamp"));
}

TEST_CASE_METHOD(followed_log,
                 "old lines: a line from a pipe or a broker gets a new timestamp if it is too old "
                 "for its own topic",
                 "[node]") {
  const bool is_shared = GENERATE(false, true);
  const std::string topic = GENERATE("", "app", "gold");
  CAPTURE(is_shared, topic);
  put("/-/keep?topic=gold&disk=90d");
  const input::origin from{topic, nullptr, false, is_shared ? "a partition" : ""};
  // Two agents that read the same partition must choose the same timestamp.
  for (int round = 0; round < (is_shared ? 2 : 1); ++round) {
    run_agent(std::make_unique<one_record>(from, begun - 20 * whole_day));
    REQUIRE(tasks.size() == 0);
  }
  REQUIRE(stored().size() == 1);
  CHECK((age_of("old") > 1h) == (topic == "gold"));
}

}  // namespace
}  // namespace oklog::node_test::old_lines_tests
