#include "oklog/loss/log.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "oklog/loss/kinds.h"
#include "testing/sim/world.h"

namespace oklog::loss {
namespace {

using namespace std::chrono_literals;

// Returns the code of a kind that is remembered, is only a note, and may come from an agent.
std::string note_code() {
  const auto fits = [](const kind& k) {
    return k.origin == origin::agent && k.effect == effect::lost && !k.problem_after;
  };
  return std::string(std::ranges::find_if(all_kinds(), fits)->code);
}

struct one_log {
  one_log() { start(); }
  void start() {
    losses.reset();
    registry.emplace();
    losses.emplace(host.env(), *registry);
    world.run(losses->open("/data"));
  }
  env::environment env() { return losses->environment(host.env()); }
  void pass(duration time) { host.leap_clocks(time); }
  std::size_t log_lines() const { return host.log().size(); }
  entry only_entry() {
    const std::vector<entry> all = losses->entries();
    REQUIRE(all.size() == 1);
    return all.front();
  }
  entry agents_entry(const std::string& subject, std::uint64_t lines) {
    entry e;
    e.code = note;
    e.subject = subject;
    e.id = 7;
    e.lines = e.times = lines;
    e.from = e.to = e.began = e.last = host.env().clock.now();
    return e;
  }

  sim::world world{1};
  sim::host& host = world.add_host("a");
  bool has_directory = host.env().fs.make_dirs("/data").has_value();
  std::optional<metrics_registry> registry;
  std::optional<log> losses;
  std::string note = note_code();
};

TEST_CASE_METHOD(one_log, "loss log: events of one subject add up until an hour passes without one",
                 "[loss]") {
  const wall_time start = host.env().clock.now();
  report(env(), note, {.subject = "a", .lines = 3, .from = start - 5min});
  pass(59min);
  report(env(), note, {.subject = "a", .lines = 4});
  CHECK(values_of(only_entry()).at("lines") == "7 lines");
  CHECK(only_entry().from == start - 5min);
  CHECK(only_entry().to == host.env().clock.now());
  report(env(), note, {.subject = "a"});
  CHECK(values_of(only_entry()).at("lines") == "at least 7 lines");
  CHECK(registry->text().find("oklog_loss_lines_total{kind=\"" + note + "\"} 7") !=
        std::string::npos);
  pass(61min);
  report(env(), note, {.subject = "a", .lines = 1});
  CHECK(losses->entries().size() == 2);
}

TEST_CASE_METHOD(one_log, "loss log: an entry survives a crash and is shown for seven days",
                 "[loss]") {
  report(env(), note, {.subject = "a\xff", .lines = 3, .topic = "web"});
  world.run(losses->tick());
  const entry before = only_entry();
  host.crash();
  host.start();
  start();
  CHECK(only_entry().subject == before.subject);
  CHECK(only_entry().topic == "web");
  CHECK(only_entry().lines == 3);
  CHECK(!only_entry().ongoing);
  pass(7 * 24h - 1min);
  CHECK(losses->entries().size() == 1);
  pass(2min);
  CHECK(losses->entries().empty());
}

TEST_CASE_METHOD(one_log, "loss log: a damaged file is reported and does not prevent a start",
                 "[loss]") {
  REQUIRE(env::write_file(host.env().fs, "/data", "losses.json", "{\"losses\": [{"));
  start();
  CHECK(host.log().back().text.find("cannot read the loss log") != std::string::npos);
  CHECK(losses->entries().empty());
}

TEST_CASE_METHOD(one_log, "loss log: a flood stays bounded, and keeps its total and other kinds",
                 "[loss]") {
  report(env(), "labels_cut", {.subject = "first", .lines = 1});
  for (int i = 0; i < 2000; ++i) {
    const std::string subject = std::to_string(i).append(5000, 'x');
    report(env(), note, {.subject = subject, .lines = 2, .values = {{"reason", subject}}});
  }
  std::uint64_t lines = 0;
  const std::vector<entry> all = losses->entries();
  for (const entry& e : all) {
    lines += e.lines;
    CHECK(json_text(to_json(e)).size() < 2000);
  }
  CHECK(all.size() == entries_per_kind_max + 2);
  CHECK(lines == 4001);
  CHECK(std::ranges::count(all, "first", &entry::subject) == 1);
  CHECK(log_lines() == 2);
}

TEST_CASE_METHOD(one_log, "loss log: a condition that continues is logged every ten minutes",
                 "[loss]") {
  for (int i = 0; i < 100; ++i) {
    report(env(), note, {.subject = "a"});
    pass(15s);
  }
  CHECK(log_lines() == 3);
  report(env(), note, {.subject = "b"});
  CHECK(log_lines() == 4);
}

TEST_CASE_METHOD(one_log, "loss log: a stall becomes a problem at its threshold and then vanishes",
                 "[loss]") {
  {
    stall failing(env(), "input_failing");
    failing.begin({.subject = "a"});
    pass(29s);
    failing.assign({{.subject = "a", .values = {{"reason", "new"}}}});
    world.run(losses->tick());
    CHECK(!only_entry().problem);
    CHECK(log_lines() == 0);
    pass(1s);
    world.run(losses->tick());
    world.run(losses->tick());
    CHECK(only_entry().problem);
    CHECK(only_entry().values.at("reason") == "new");
    CHECK(log_lines() == 1);

    losses->set_dismissals({{"", "", host.env().clock.now()}});
    CHECK(only_entry().problem);
    failing.assign({{.subject = "b"}});
    CHECK(!only_entry().problem);
  }
  CHECK(losses->entries().empty());
}

TEST_CASE_METHOD(one_log, "loss log: a jump of the wall clock does not make a stall a problem",
                 "[loss]") {
  stall failing(env(), "input_failing");
  failing.begin({.subject = "a"});
  host.step_wall_clock(1h);
  CHECK(!only_entry().problem);
}

TEST_CASE_METHOD(one_log, "loss log: a dismissal ends a problem until its cause has ended once",
                 "[loss]") {
  const auto keep_failing = [this] {
    for (int i = 0; i < 4; ++i) {
      pass(10s);
      report(env(), "input_failing", {.subject = "a"});
    }
  };
  keep_failing();
  CHECK(only_entry().problem);
  losses->set_dismissals({{"input_failing", "b", host.env().clock.now()}});
  CHECK(only_entry().problem);
  losses->set_dismissals({{"input_failing", "a", host.env().clock.now()}});
  CHECK(losses->entries().empty());
  keep_failing();
  CHECK(!only_entry().problem);
  CHECK(only_entry().times == 4);
  report_end(env(), "input_failing", "a");
  keep_failing();
  CHECK(only_entry().problem);
}

TEST_CASE_METHOD(one_log,
                 "loss log: a dismissal applies to an older problem that is reported later",
                 "[loss]") {
  losses->set_dismissals({{"", "", host.env().clock.now()}});
  pass(1min);
  report(env(), "input_failing", {.subject = "a", .lasted = 2min});
  CHECK(!only_entry().problem);
}

TEST_CASE_METHOD(one_log, "loss log: a dismissal that arrives after another event still applies",
                 "[loss]") {
  report(env(), note, {.subject = "a", .lines = 4000});
  pass(1min);
  const wall_time dismissed_at = host.env().clock.now();
  pass(1s);
  report(env(), note, {.subject = "a", .lines = 1});
  losses->set_dismissals({{"", "", dismissed_at}});
  CHECK(only_entry().began > dismissed_at);
  CHECK(values_of(only_entry()).at("lines") == "some lines");
}

TEST_CASE_METHOD(one_log, "loss log: an agent's totals replace its earlier ones", "[loss]") {
  entry foreign = agents_entry("b", 1);
  foreign.code = "labels_cut";
  entry unknown = agents_entry("c", 1);
  unknown.code = "from_a_newer_agent";
  losses->accept("id", "web1", {agents_entry("a", 3), foreign, unknown});
  losses->accept("id", "web1", {agents_entry("a", 5)});
  CHECK(only_entry().lines == 5);
  CHECK(sentence_of(only_entry()).starts_with("agent web1: "));
}

TEST_CASE_METHOD(one_log, "loss log: an agent's stall ends when the agent stops repeating it",
                 "[loss]") {
  entry stalled = agents_entry("a", 0);
  stalled.code = "input_failing";
  stalled.held = stalled.ongoing = true;
  stalled.lasted = 40s;
  losses->accept("id", "web1", {stalled});
  losses->accept("other", "web2", {});
  CHECK(only_entry().problem);
  SECTION("it reports without the stall") {
    losses->accept("id", "web1", {});
  }
  SECTION("it falls silent") {
    pass(3 * agents_repeat_every);
  }
  CHECK(losses->entries().empty());
}

TEST_CASE_METHOD(one_log, "loss log: nodes' counts add up, but an agent's are counted once",
                 "[loss]") {
  std::vector<entry> all{agents_entry("a", 3), agents_entry("a", 5)};
  all[0].nodes = {"n1"};
  all[1].nodes = {"n2"};
  all[1].last += 1s;
  REQUIRE(merged(all).size() == 1);
  CHECK(merged(all)[0].lines == 8);
  CHECK(merged(all)[0].nodes == std::vector<std::string>{"n1", "n2"});
  all[0].agent = all[1].agent = "id";
  REQUIRE(merged(all).size() == 1);
  CHECK(merged(all)[0].lines == 5);
}

TEST_CASE_METHOD(one_log, "loss log: an entry that an agent repeats with a token is listed once",
                 "[loss]") {
  std::vector<entry> all{agents_entry("a", 3), agents_entry("a", 5)};
  all[0].agent = "id";
  all[0].topic = "billing";
  all[1].agent = "shop/id";
  REQUIRE(merged(all).size() == 1);
  CHECK(merged(all)[0].lines == 5);
  SECTION("a smaller loss does not replace the entry") {
    all[1].lines = 2;
  }
  SECTION("the entry of another token is kept") {
    all[0].agent = "billing/id";
  }
  SECTION("the entry of another topic is kept") {
    all[1].topic = "shop";
  }
  CHECK(merged(all).size() == 2);
}

}  // namespace
}  // namespace oklog::loss
