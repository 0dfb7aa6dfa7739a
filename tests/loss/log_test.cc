#include "oklog/loss/log.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "loss/slot.h"
#include "testing/sim/world.h"

namespace oklog::loss {
namespace {

using namespace std::chrono_literals;

// This kind is remembered, is only a note, and may come from an agent.
constexpr kind_code note = "spool_full";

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
    e.code = note.row().code;
    e.subject = subject;
    e.id = 7;
    e.lines = e.times = lines;
    e.from = e.to = e.began = e.last = host.env().clock.now();
    return e;
  }
  std::ptrdiff_t entries_of(const std::string& host_name) {
    const auto is_listed = [&](const entry& e) { return !e.overflow && e.host == host_name; };
    return std::ranges::count_if(losses->entries(), is_listed);
  }
  entry only_overflow() {
    std::vector<entry> all = losses->entries();
    std::erase_if(all, [](const entry& e) { return !e.overflow; });
    REQUIRE(all.size() == 1);
    return all.front();
  }

  sim::world world{1};
  sim::host& host = world.add_host("a");
  bool has_directory = host.env().fs.make_dirs("/data").has_value();
  std::optional<metrics_registry> registry;
  std::optional<log> losses;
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
  CHECK(registry->text().find("oklog_loss_lines_total{kind=\"spool_full\"} 7") !=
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

TEST_CASE_METHOD(one_log, "K51: a damaged loss log is reported until the report is cleared",
                 "[loss]") {
  const std::string text = GENERATE("", "{}", R"({"losses": [{)", R"({"losses": [{"code": 1}]})");
  REQUIRE(env::write_file(host.env().fs, "/data", "losses.json", text));
  start();
  CHECK(is_sign_of_damage(only_entry()));
  CHECK(host.disk().contents("/data/losses.json.damaged") == text);
  const wall_time noticed = only_entry().last;
  pass(1h);
  host.crash();
  host.start();
  start();
  world.run(losses->tick());
  CHECK(only_entry().last == noticed);
  SECTION("by a dismissal") {
    losses->set_dismissals({{"loss_log_damaged", "", host.env().clock.now()}});
  }
  SECTION("by deleting the damaged file") {
    REQUIRE(host.env().fs.remove("/data/losses.json.damaged"));
    world.run(losses->tick());
    start();
  }
  SECTION("by the time at which the forgotten entries would have expired") {
    pass(remembered_for);
  }
  CHECK(losses->entries().empty());
}

TEST_CASE_METHOD(one_log, "K51: damage is reported although the new file was never written",
                 "[loss]") {
  REQUIRE(env::write_file(host.env().fs, "/data", "losses.json.damaged", "{"));
  start();
  CHECK(is_sign_of_damage(only_entry()));
}

TEST_CASE_METHOD(one_log, "K51: a host that floods every kind evicts only its own entries",
                 "[loss]") {
  for (std::size_t i = 0; i < entries_per_kind_max; ++i) {
    losses->accept("db", "db1", {agents_entry(std::to_string(i), 1)});
  }
  for (int run = 0; run < 30; ++run) {
    pass(1min);
    for (const kind& k : all_kinds()) {
      entry e = agents_entry("", 1);
      e.code = k.code;
      losses->accept("cron#" + std::to_string(run), "web1", {e});
    }
  }
  CHECK(entries_of("db1") == 25);
  CHECK(entries_of("web1") == 200);
}

TEST_CASE_METHOD(one_log, "K51: one sender's entries do not evict those of another", "[loss]") {
  report(env(), "labels_cut", {.subject = "quiet"});
  for (int i = 0; i < 150; ++i) {
    pass(61min);
    report(env(), "labels_cut", {.subject = "noisy"});
  }
  CHECK(std::ranges::count(losses->entries(), "quiet", &entry::subject) == 1);
  CHECK(only_overflow().entries == 125);
}

TEST_CASE_METHOD(one_log,
                 "loss log: if many hosts fill a kind, the one with the most entries yields",
                 "[loss]") {
  for (std::size_t i = 0; i < shared_entries_per_kind_max + 5; ++i) {
    pass(1s);
    const std::string id = std::to_string(i);
    losses->accept(id, i >= 50 && i < 60 ? "busy" : id, {agents_entry("", 1)});
  }
  CHECK(entries_of("0") == 1);
  CHECK(entries_of("busy") == 5);
}

TEST_CASE_METHOD(one_log, "loss log: an overflow entry counts an agent's repeated totals once",
                 "[loss]") {
  entry first = agents_entry("", 3);
  losses->accept("first", "web1", {first});
  for (std::size_t run = 0; run <= entries_per_kind_max; ++run) {
    pass(1s);
    losses->accept(std::to_string(run), "web1", {agents_entry("", 2)});
  }
  CHECK(sentence_of(only_overflow()) ==
        "agent web1: the loss log has no room for 2 more entries of the kind spool_full, which "
        "affect 5 lines");
  CHECK(remedy_of(only_overflow()) == note.row().remedy);
  world.run(losses->flush());
  start();
  first.lines = first.times = 4;
  losses->accept("first", "web1", {first});
  losses->accept("first", "web1", {first});
  CHECK(only_overflow().lines == 6);
  CHECK(only_overflow().entries == 2);
}

TEST_CASE_METHOD(one_log, "loss log: entries that an agent has summed up are not counted again",
                 "[loss]") {
  metrics_registry agents_registry;
  log agents_log(host.env(), agents_registry);
  for (int i = 0; i < 40; ++i) {
    agents_log.report(note, {.subject = std::to_string(i), .lines = 1});
    pass(2min);
    losses->accept("id", "web1", agents_log.entries());
  }
  CHECK(entries_of("web1") == 25);
  CHECK(only_overflow().entries == 15);
  CHECK(only_overflow().lines == 15);
}

TEST_CASE_METHOD(one_log, "loss log: later reasons do not hide earlier ones", "[loss]") {
  const auto reject = [this](const std::string& reason) {
    report(env(), "stranger_rejected", {.subject = "a", .values = {{"reason", reason}}});
  };
  reject("invalid");
  reject("invalid");
  CHECK(values_of(only_entry()).at("reason") == "invalid");
  reject("slow");
  world.run(losses->flush());
  start();
  CHECK(values_of(only_entry()).at("reason") == "slow (once); earlier: invalid (2 times)");
  for (int i = 0; i < 100; ++i) reject("retry in " + std::to_string(i) + " seconds");
  reject("too large");
  for (std::size_t i = 1; i < 20; ++i) reject(std::string(i, 'x'));
  CHECK(only_entry().reasons.size() == reasons_max);
  CHECK_THAT(sentence_of(only_entry()),
             Catch::Contains("invalid (2 times)") && Catch::Contains("too large (once)"));
}

TEST_CASE_METHOD(one_log, "loss log: renaming an agent's token does not duplicate its entries",
                 "[loss]") {
  entry e = agents_entry("a", 3);
  e.topic = "shop";
  losses->accept("old/id", "web1", {e});
  const entry on_another_node = only_entry();
  losses->accept("new/id", "web1", {e});
  CHECK(only_entry().agent == "new/id");
  CHECK(merged({on_another_node, only_entry()}).size() == 1);
  CHECK(merged({only_entry(), on_another_node}).size() == 1);
  e.topic = "billing";
  losses->accept("billing/id", "web1", {e});
  CHECK(merged(losses->entries()).size() == 2);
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
