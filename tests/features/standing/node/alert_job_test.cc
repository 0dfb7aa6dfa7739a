// Tests an alert as a node runs it, using the API of a complete node and a webhook that sometimes
// fails.
#include "features/standing/node/alert_job.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "node/one_node.h"
#include "node/whole_nodes.h"
#include "oklog/base/json.h"
#include "oklog/http/server.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

class kept_in_memory final : public node::state_journal {
 public:
  awaitable<result<std::vector<std::string>>> read() override { co_return pieces; }
  awaitable<result<>> add(std::string piece) override {
    pieces.push_back(std::move(piece));
    co_return result<>{};
  }
  awaitable<result<>> replace(std::string whole) override {
    pieces = {std::move(whole)};
    co_return result<>{};
  }
  std::size_t loose_bytes() const override { return 0; }

  std::vector<std::string> pieces;
};

struct hook_call {
  duration at;
  json body;
};

// Runs a webhook receiver on its own host.
class hook_host {
 public:
  explicit hook_host(sim::world& world) : world_(world), host_(world.add_host("hook")) {
    auto got = host_.env().net.listen({host_.ip(), 80});
    REQUIRE(got);
    listener_ = std::move(*got);
    routes_.add(http::route(
        http::method::post, "/", http::scope::write,
        [this](const http::request& r, http::responder& out) { return answer_call(r, out); }));
    server_.emplace(host_.env(), *listener_, routes_, limits_, metrics_);
    tasks_.spawn(server_->run());
  }
  ~hook_host() {
    tasks_.stop();
    (void)world_.run_until([&] { return tasks_.size() == 0; }, 1h);
  }

  std::vector<std::string> states() const {
    std::vector<std::string> all;
    for (const hook_call& c : calls) all.push_back(c.body.value("state", ""));
    return all;
  }

  unsigned status = 200;
  std::vector<hook_call> calls;  // The calls that got status 200.

 private:
  awaitable<result<>> answer_call(const http::request& r, http::responder& out) {
    if (status == 200) {
      calls.push_back({world_.elapsed(), json::parse(r.body, nullptr, false)});
    }
    http::header_list none;
    co_return co_await out.send(status, std::move(none), "");
  }

  sim::world& world_;
  sim::host& host_;
  http::server_limits limits_;
  metrics_registry registry_;
  http::server_metrics metrics_{registry_};
  http::router routes_;
  std::unique_ptr<env::listener> listener_;
  std::optional<http::server> server_;
  env::task_group tasks_{world_.loop()};
};

// Follows a node's lines over its API, so that the rule keeps running when the node stops.
class lines_over_api final : public node::rule_source {
 public:
  explicit lines_over_api(one_node& n) : n_(n), turns_(n.world.loop(), 1) {}

  awaitable<result<>> follow(query q, api::late_request, const taker& take) override {
    const http::client client(n_.client.env());
    CO_TRY_LET(auto stream, co_await api::follow_records(client, n_.api(), std::move(q)));
    while (true) {
      CO_TRY_LET(auto piece, co_await stream.next());
      if (!piece) co_return result<>{};
      const node::rule_chunk whole{std::move(*piece), ""};
      CO_TRY(co_await take(whole));
    }
  }
  node::turns& turns_for(duration) override { return turns_; }

 private:
  one_node& n_;
  node::turns turns_;
};

// Runs a rule outside the node, in the same way that a node would run it.
class alert_runner {
 public:
  alert_runner(one_node& n, const std::string& parts) : n_(n), lines_(n) {
    const std::string times = parts.starts_with(R"("new")") ? "" : R"("over":"10s","delay":"2s",)";
    document_.text = R"({"question":"q=bad","notify":["http://hook/"],)" + times + parts + "}";
    const auto fit = node::check_alert(document_.text);
    INFO(fit);
    REQUIRE(fit);
  }
  ~alert_runner() { die(); }

  void begin() {
    const auto make = node::alert_maker(
        n_.client.env(), {n_.api(), [] { return std::string("https://logs"); }, &lines_}, metrics);
    job = make("oom", document_, journal);
    tasks_.emplace(n_.world.loop());
    tasks_->spawn(job->run());
    n_.world.run_for(3s);
  }
  // Stops the job as if its node were killed, so that nothing more is sent or saved.
  void die() {
    if (!tasks_) return;
    tasks_->stop();
    REQUIRE(n_.world.run_until([&] { return tasks_->size() == 0; }, 1min));
    tasks_.reset();
    job.reset();
  }

  kept_in_memory journal;
  metrics_registry metrics;
  std::unique_ptr<node::standing_job> job;

 private:
  one_node& n_;
  lines_over_api lines_;
  document::edition document_;
  std::optional<env::task_group> tasks_;
};

// Sends a line whose timestamp is `ago` in the past.
void send_dated_line(one_node& n, duration ago, const std::string& text) {
  http::client_request what;
  what.method = http::method::post;
  what.url = "/ingest/lines?time=line";
  what.body = format_rfc3339(n.client.env().clock.now() - ago) + " " + text + "\n";
  const auto answer = n.world.run(n.asking(std::move(what)));
  REQUIRE(answer.status == 200);
}

using state_list = std::vector<std::string>;

}  // namespace

TEST_CASE(
    "K40: when a rule is replaced, its firing alert is resolved exactly once, even if the receiver "
    "and the node were down",
    "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  hook_host hook(n.world);
  const auto save = [&n](const std::string& parts, const std::string& version) {
    http::client_request what;
    what.method = http::method::put;
    what.url = "/documents/alert/pay";
    what.headers.push_back({version.empty() ? "If-None-Match" : "If-Match",
                            version.empty() ? std::string("*") : version});
    what.body = R"({"over":"1h",)" + parts + "}";
    const auto answer = n.world.run(n.asking(std::move(what)));
    REQUIRE(answer.status == 200);
    return text_in(parse_json(answer.body), "version");
  };
  const auto restart = [&n] {
    REQUIRE(n.stop() == 0);
    REQUIRE(n.start());
    n.world.run_for(2min);
  };
  std::string version = save(R"("question":"q=bad","more_than":0,"notify":["http://hook/"])", "");
  REQUIRE(n.send(n.fast(), "bad 1\nbad 2\n"));
  n.world.run_for(30s);
  version = save(R"("question":"q=bad","more_than":1,"notify":["http://hook/"])", version);
  n.world.run_for(30s);
  CHECK(hook.states() == state_list{"firing"});  // A new threshold does not reset the alert.

  hook.status = 503;
  save(R"("question":"q=worse","more_than":0)", version);
  n.world.run_for(30s);
  restart();
  hook.status = 200;
  n.world.run_for(2min);
  restart();
  REQUIRE(hook.states() == state_list{"firing", "resolved"});
  CHECK(hook.calls[1].body["replaced"] == true);
  CHECK(hook.calls[1].body["lines"].empty());
}

TEST_CASE(
    "alert job: the webhook is called within two seconds of the matching line, and again when the "
    "alert resolves",
    "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  hook_host hook(n.world);
  alert_runner alert(n, R"("more_than":1,"by":"app")");
  alert.begin();
  REQUIRE(n.send(n.fast(), "bad app=web1 1\nbad app=web2 1\ngood app=web1\n"));
  n.world.run_for(3s);
  CHECK(hook.calls.empty());
  const duration begun = n.world.elapsed();
  REQUIRE(n.send(n.fast(), "bad app=web1 2\n"));
  REQUIRE(n.world.run_until([&] { return !hook.calls.empty(); }, 10s));
  CHECK(hook.calls[0].at - begun < 2s);
  const auto& body = hook.calls[0].body;
  CHECK(body["by"]["app"] == "web1");
  CHECK(body["lines"] == json{"bad app=web1 1", "bad app=web1 2"});
  CHECK(body["link"].get<std::string>().starts_with("https://logs/ui/?q=bad&where=app%3Dweb1"));
  const api::standing_status now = alert.job->status();
  REQUIRE(now.alerts.size() == 1);
  CHECK(now.alerts[0].state == "firing");
  CHECK(now.alerts[0].count == 2);
  CHECK(now.to == "http://hook/");
  CHECK(alert.metrics.text().find("oklog_alert_firing{name=\"oom\"} 1") != std::string::npos);
  n.world.run_for(30s);
  CHECK(hook.states() == state_list{"firing", "resolved"});
  CHECK(alert.metrics.text().find("oklog_alert_firing{name=\"oom\"} 0") != std::string::npos);
}

TEST_CASE("alert job: after a crash, no notification is repeated and no resolution is lost",
          "[node]") {
  one_node n(6);
  REQUIRE(n.start());
  hook_host hook(n.world);
  alert_runner alert(n, R"("more_than":0)");
  alert.begin();
  REQUIRE(n.send(n.fast(), "bad\n"));
  REQUIRE(n.world.run_until([&] { return !hook.calls.empty(); }, 10s));
  n.world.run_for(500ms);
  alert.die();
  n.world.run_for(2s);
  alert.begin();
  n.world.run_for(5s);
  CHECK(hook.states() == state_list{"firing"});
  alert.die();
  n.world.run_for(1min);
  alert.begin();
  n.world.run_for(5s);
  CHECK(hook.states() == state_list{"firing", "resolved"});
  CHECK(hook.calls[0].body["id"] == hook.calls[1].body["id"]);
}

TEST_CASE(
    "alert job: a webhook that was down later receives the firing and resolved notifications in "
    "order",
    "[node]") {
  one_node n(7);
  REQUIRE(n.start());
  hook_host hook(n.world);
  hook.status = 500;
  alert_runner alert(n, R"("more_than":0)");
  alert.begin();
  REQUIRE(n.send(n.fast(), "bad\n"));
  n.world.run_for(1min);
  CHECK(alert.job->status().state == "retrying");
  CHECK(alert.job->status().error.find("500") != std::string::npos);
  hook.status = 200;
  n.world.run_for(2min);
  CHECK(hook.states() == state_list{"firing", "resolved"});
  CHECK(alert.job->status().state == "running");
}

TEST_CASE("alert job: an absence alert fires, and an unreachable cluster is reported separately",
          "[node]") {
  one_node n(8);
  REQUIRE(n.start());
  hook_host hook(n.world);
  REQUIRE(n.send(n.fast(), "bad\n"));
  alert_runner alert(n, R"("fewer_than":1)");
  alert.begin();
  CHECK(hook.calls.empty());
  n.world.run_for(20s);
  CHECK(hook.states() == state_list{"firing"});
  for (int i = 0; i < 10; ++i) {
    REQUIRE(n.send(n.fast(), "bad\n"));
    n.world.run_for(2s);
  }
  CHECK(hook.states() == state_list{"firing", "resolved"});
  REQUIRE(n.stop() == 0);
  n.world.run_for(100s);
  CHECK(hook.calls.size() == 2);
  n.world.run_for(60s);
  REQUIRE(hook.calls.size() == 3);
  CHECK(hook.calls[2].body["problem"] == "unjudged");
  CHECK(hook.calls[2].body["link"].get<std::string>().find("&alert_kind=unjudged&") !=
        std::string::npos);
  CHECK_FALSE(hook.calls[2].body["missing"].empty());
  REQUIRE(n.start());
  n.world.run_for(40s);
  REQUIRE(hook.calls.size() == 5);  // Evaluation has resumed, and the absence alert fires.
  CHECK(std::count_if(hook.calls.begin() + 3, hook.calls.end(), [](const hook_call& c) {
          return c.body["state"] == "resolved" && c.body["problem"] == "unjudged";
        }) == 1);
}

TEST_CASE(
    "alert job: a rule reports the state `unjudged` if it has been unable to read new lines for a "
    "minute",
    "[node]") {
  one_node n(12);
  REQUIRE(n.start());
  send_dated_line(n, 30h, "all is well");
  alert_runner alert(n, GENERATE(R"("more_than":0)", R"("new":"7d")"));
  alert.begin();
  n.world.run_for(2min);
  REQUIRE(n.stop() == 0);
  n.world.run_for(50s);
  CHECK(alert.job->status().alerts.empty());
  n.world.run_for(20s);
  const api::standing_status now = alert.job->status();
  REQUIRE(now.alerts.size() == 1);
  CHECK(now.alerts[0].state == "unjudged");
  CHECK(now.alerts[0].error.starts_with("cannot follow new lines: "));
  CHECK(alert.metrics.text().find("oklog_alert_unjudged{name=\"oom\"} 1") != std::string::npos);
  REQUIRE(n.start());
  n.world.run_for(20s);
  CHECK(alert.job->status().alerts.empty());
}

TEST_CASE(
    "alert job: each new pattern is reported once, with at least a minute between notifications, "
    "even after a crash",
    "[node]") {
  one_node n(9);
  REQUIRE(n.start());
  hook_host hook(n.world);
  send_dated_line(n, 30h, "all is well");
  REQUIRE(n.send(n.fast(), "bad disk 1 is full\n"));
  n.world.run_for(10s);
  alert_runner alert(n, R"("new":"7d")");
  alert.begin();
  CHECK(alert.job->status().state == "running");
  REQUIRE(n.send(n.fast(), "bad disk 2 is full\nbad fan 3 has stopped\ngood news at last\n"));
  n.world.run_for(3s);
  REQUIRE(hook.calls.size() == 1);
  CHECK(hook.calls[0].body["lines"] == json{"bad fan <*> has stopped"});
  CHECK(hook.calls[0].body["condition"] == "patterns not seen in 7d");
  CHECK(hook.calls[0].body["link"].get<std::string>().find("&tab=patterns&") != std::string::npos);

  REQUIRE(n.send(n.fast(), "bad password for root\nbad fan 4 has stopped\n"));
  n.world.run_for(5s);
  alert.die();
  REQUIRE(n.send(n.fast(), "bad gateway\n"));
  alert.begin();
  n.world.run_for(3min);
  REQUIRE(hook.calls.size() == 2);
  CHECK(hook.calls[1].at - hook.calls[0].at > 59s);
  CHECK(hook.calls[1].body["lines"] == json{"bad password for root", "bad gateway"});
  CHECK(hook.calls[1].body["id"] != hook.calls[0].body["id"]);
  const api::standing_status now = alert.job->status();
  CHECK(now.shapes_known == 4);
  REQUIRE(now.alerts.size() == 1);
  CHECK(now.alerts[0].count == 3);
}

TEST_CASE("alert job: a notification that has been given up is not reported as being retried",
          "[node]") {
  one_node n(7);
  REQUIRE(n.start());
  hook_host hook(n.world);
  hook.status = 500;
  alert_runner alert(n, R"("more_than":0)");
  alert.begin();
  REQUIRE(n.send(n.fast(), "bad\n"));
  n.world.run_for(1min);
  CHECK(alert.job->status().state == "retrying");
  n.world.run_for(24h + 10min);
  CHECK(alert.job->status().state == "undelivered");
  CHECK(alert.job->status().error.find("500") != std::string::npos);
  hook.status = 200;
  REQUIRE(n.send(n.fast(), "bad\n"));
  n.world.run_for(1min);
  CHECK(alert.job->status().state == "running");
}

TEST_CASE("alert job: queued notifications about new patterns are still sent a minute apart",
          "[node]") {
  one_node n(10);
  REQUIRE(n.start());
  hook_host hook(n.world);
  hook.status = 500;
  send_dated_line(n, 30h, "all is well");
  alert_runner alert(n, R"("new":"7d")");
  alert.begin();
  for (const char* line : {"bad gateway\n", "bad password for root\n"}) {
    REQUIRE(n.send(n.fast(), line));
    n.world.run_for(65s);
  }
  CHECK(alert.job->status().state == "retrying");
  hook.status = 200;
  n.world.run_for(3min);
  REQUIRE(hook.calls.size() == 2);
  CHECK(hook.calls[0].body["lines"] == json{"bad gateway"});
  CHECK(hook.calls[1].at - hook.calls[0].at >= 1min);
}

TEST_CASE("alert job: new patterns are not reported until a full day of earlier lines is available",
          "[node]") {
  one_node n(11);
  REQUIRE(n.start());
  hook_host hook(n.world);
  alert_runner alert(n, R"("new":"7d")");
  alert.begin();
  CHECK(alert.job->status().state == "learning");
  CHECK_FALSE(alert.job->status().begins);
  send_dated_line(n, 24h - 1min, "all is well");
  n.world.run_for(20s);
  REQUIRE(n.send(n.fast(), "bad gateway\n"));
  n.world.run_for(10s);
  CHECK(alert.job->status().state == "learning");
  CHECK(alert.job->status().begins);
  n.world.run_for(40s);
  REQUIRE(n.send(n.fast(), "bad gateway\nbad password for root\n"));
  n.world.run_for(5s);
  REQUIRE(hook.calls.size() == 1);
  CHECK(hook.calls[0].body["lines"] == json{"bad password for root"});
}

namespace {

// Returns a zoneinfo file in which it is now 01:58, and the clocks jump from 02:00 to 03:00.
std::string zone_before_summer(wall_time now) {
  const std::int64_t change = unix_ms(now) / 60'000 * 60 + 120;
  const std::int64_t winter = 7200 - change % 86'400;
  std::string bytes = "TZif" + std::string(28, '\0');
  const auto append = [&bytes](std::int64_t number, int size) {
    while (size-- > 0) bytes += static_cast<char>(number >> (8 * size));
  };
  for (const int count : {1, 2, 0}) append(count, 4);  // The numbers of changes, offsets and names.
  append(change, 4);
  append(1, 1);
  for (const std::int64_t offset : {winter, winter + 3600}) {
    append(offset, 4);
    append(0, 2);
  }
  return bytes;
}

}  // namespace

TEST_CASE("working hours: a rule follows summer time, and notifies only once despite a failover",
          "[node]") {
  whole_nodes c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  hook_host hook(c.world);
  const std::string zone = zone_before_summer(c.client_env().clock.now());
  for (std::size_t i = 0; i < 3; ++i)
    c.host(i).stored().plant_file("/usr/share/zoneinfo/Test", zone);
  const std::string text = R"({"question":"q=bad","more_than":0,"over":"1h","zone":"Test",)"
                           R"("during":["02:30-03:03"],"notify":["http://hook/"]})";
  REQUIRE(c.world.run(api::write_document(http::client(c.client_env()),
                                          "http://" + c.host(0).ip() + ":7650", {"alert", "a"},
                                          text, document::version())));
  REQUIRE(c.send(0, "bad 1\n"));
  c.world.run_for(40s);
  const api::standing_status status =
      api::parse_standing(c.get(0, "/standing")).value().standing.at(0);
  CHECK(status.hours_begin.has_value());
  CHECK(hook.calls.empty());
  const bool fails_while_firing = GENERATE(false, true);
  if (fails_while_firing) c.world.run_for(100s);
  for (std::size_t i = 0; i < 3; ++i) {
    if (c.id(i) == status.node) c.kill(i);
  }
  c.world.run_for(5min);
  REQUIRE(hook.states() == state_list{"firing", "resolved"});
  CHECK(hook.calls[0].body["since"] == format_rfc3339(status.hours_begin.value_or(wall_time())));
  CHECK(hook.calls[1].body["reason"] == "the rule's working hours ended");
}

TEST_CASE("working hours: a missing time zone is reported until it is installed", "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  alert_runner alert(n, R"("more_than":0,"during":["8-20"],"zone":"Test")");
  alert.begin();
  n.world.run_for(70s);
  CHECK(alert.job->status().state == "waiting");
  CHECK(alert.job->status().alerts.at(0).state == "unjudged");
  n.client.stored().plant_file("/usr/share/zoneinfo/Test",
                               zone_before_summer(n.client.env().clock.now()));
  n.world.run_for(20s);
  CHECK(alert.job->status().state == "running");
  CHECK(alert.job->status().hours_begin.has_value());
}
