// Tests the event-loop side of the journal input with a simulated journal and sink. Whenever the
// input is killed, it must resume after the last entry that the sink has stored.
#include "input/journal/journal_input.h"

#include <catch2/catch.hpp>
#include <deque>

#include "input/memory_sink.h"
#include "oklog/env/task_group.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;

// A journal with entries 1, 2, ... from two machines, each of which has its own read position.
struct test_journal {
  std::vector<std::pair<std::string, std::string>> entries;  // machine, text
  std::map<std::string, origin_ptr, std::less<>> origins;
  std::vector<journal_event> first;  // Events that are sent before the entries.
};

class test_journal_source final : public journal_source {
 public:
  test_journal_source(env::environment env, const test_journal& of, const journal_cursors& places)
      : env_(env) {
    for (const journal_event& n : of.first) waiting_.push_back(n);
    for (std::size_t i = 0; i < of.entries.size(); ++i) {
      const auto& [machine, text] = of.entries[i];
      const auto before = places.find(machine);
      if (before != places.end() && i + 1 <= std::stoul(before->second)) continue;
      journal_event n;
      n.record = {of.origins.find(machine)->second, text, i + 1, i + 1};
      n.machine = machine;
      n.cursor = std::to_string(i + 1);
      waiting_.push_back(std::move(n));
    }
  }

  env::awaitable<std::vector<journal_event>> news() override {
    std::vector<journal_event> some;
    co_await env_.loop.sleep(1ms);
    const auto stopped = co_await env::is_cancelled();
    for (auto n = 1 + env_.random.below(9); !stopped && n > 0 && !waiting_.empty(); --n) {
      some.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
    while (some.empty() && !stopped) {
      co_await env_.loop.sleep(1h);
      const auto ended = co_await env::is_cancelled();
      if (ended) break;
    }
    co_return some;
  }
  std::uint64_t waiting() const override { return waiting_.size(); }
  void stop() override {}

 private:
  env::environment env_;
  std::deque<journal_event> waiting_;
};

test_journal make_journal(std::size_t entries) {
  test_journal j;
  for (const char* machine : {"m1", "m2"}) {
    auto of = std::make_shared<origin>();
    of->labels = std::make_shared<const label_set>(std::vector<label>{{"host", machine}});
    j.origins.emplace(machine, std::move(of));
  }
  for (std::size_t i = 0; i < entries; ++i) {
    j.entries.emplace_back(i % 3 == 0 ? "m2" : "m1", "entry " + std::to_string(i));
  }
  return j;
}

env::awaitable<void> run_journal(journal_input* in, memory_sink* to) {
  (void)co_await in->run(*to);
}

env::awaitable<result<mark>> forget_journal(journal_input* in, memory_sink* to) {
  const result<mark> forgotten = co_await in->forget_places(*to);
  co_return forgotten;
}

}  // namespace

TEST_CASE("journal input: each entry is stored exactly once, however often the agent is killed",
          "[input]") {
  const test_journal journal = make_journal(400);
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    sim::world world(seed);
    env::environment env = world.add_host("a").env();
    const auto start = [env, &journal](const journal_cursors& places) {
      return std::make_unique<test_journal_source>(env, journal, places);
    };
    memory_sink kept;
    for (int life = 0; life < 6; ++life) {
      journal_input input(env, "/j", start);
      env::task_group tasks(env.loop);
      tasks.spawn(run_journal(&input, &kept));
      world.run_for(life == 5 ? duration(10s) : duration(std::chrono::milliseconds(20)));
      tasks.stop();
      world.run(tasks.join());
      if (life < 5) kept.lose_some(env.random, 5);
    }
    std::vector<std::string> texts = kept.texts();
    std::sort(texts.begin(), texts.end());
    std::vector<std::string> wanted;
    for (const auto& [machine, text] : journal.entries) wanted.push_back(text);
    std::sort(wanted.begin(), wanted.end());
    REQUIRE(texts == wanted);
    for (const kept_record& r : kept.records()) {
      const std::size_t number = std::stoul(r.text.substr(6));
      REQUIRE(*kept.origin_of(r.stream).labels->find("host") == journal.entries[number].first);
    }
  }
}

TEST_CASE("journal input: entries are read again after the saved position is reset", "[input]") {
  const test_journal journal = make_journal(9);
  sim::world world(1);
  env::environment env = world.add_host("a").env();
  std::vector<journal_cursors> begun;
  const auto start = [env, &journal, &begun](const journal_cursors& places) {
    begun.push_back(places);
    return std::make_unique<test_journal_source>(env, journal, journal_cursors());
  };
  memory_sink kept;
  journal_input input(env, "/j", start, {"web"});
  for (int run = 0; run < 2; ++run) {
    env::task_group tasks(env.loop);
    tasks.spawn(run_journal(&input, &kept));
    world.run_for(1s);
    tasks.stop();
    world.run(tasks.join());
    if (run == 0) REQUIRE(world.run(forget_journal(&input, &kept)));
  }
  CHECK(kept.texts().size() == 18);
  const std::string beginning(journal_beginning);
  CHECK(begun == std::vector<journal_cursors>{{}, {{"m1", beginning}, {"m2", beginning}}});
  const std::vector<source_status> status = input.status();
  REQUIRE(status.size() == 1);
  CHECK(status[0].name == "systemd journal /j (web)");
  CHECK(status[0].input == "web");
  CHECK(status[0].lines == 18);
}

TEST_CASE("K73: the journal input remembers how far an earlier version has read", "[input]") {
  class observed_source final : public journal_source {
   public:
    explicit observed_source(std::uint64_t* until) : until_(until) {}
    result<> start(const journal_settings& settings) override {
      *until_ = settings.earlier_rule_until;
      return {};
    }
    env::awaitable<std::vector<journal_event>> news() override {
      co_return std::vector<journal_event>();
    }
    std::uint64_t waiting() const override { return 0; }
    void stop() override {}

   private:
    std::uint64_t* until_;
  };
  for (const bool is_upgraded : {true, false}) {
    sim::world world(1);
    std::uint64_t until = 1;
    journal_input input(world.add_host("a").env(), "/j", [&until](const journal_cursors&) {
      return std::make_unique<observed_source>(&until);
    });
    memory_sink kept;
    if (is_upgraded) kept.plant_state("journal:/j#", "s=ab;i=1;t=10");
    for (int run = 0; run < 3; ++run) {
      world.run(run_journal(&input, &kept));
      CHECK(until == (is_upgraded ? 16U : 0U));
      if (run == 0) kept.plant_state("journal:/j#", "s=ab;i=2;t=20");
      if (run == 1) REQUIRE(world.run(forget_journal(&input, &kept)));
    }
  }
}

TEST_CASE("journal input: the status reports an error until the journal recovers", "[input]") {
  sim::world world(1);
  env::environment env = world.add_host("a").env();
  test_journal journal = make_journal(0);
  const auto say = [&journal](journal_event::kind what, std::string text) {
    journal_event n;
    n.is = what;
    n.text = std::move(text);
    journal.first.push_back(std::move(n));
  };
  say(journal_event::kind::trouble, "no rights");
  say(journal_event::kind::broken, "cannot open");
  const auto start = [env, &journal](const journal_cursors& places) {
    return std::make_unique<test_journal_source>(env, journal, places);
  };
  const auto error_after = [&] {
    memory_sink kept;
    journal_input input(env, "", start);
    env::task_group tasks(env.loop);
    tasks.spawn(run_journal(&input, &kept));
    world.run_for(1s);
    tasks.stop();
    world.run(tasks.join());
    CHECK(input.status().front().name == "systemd journal");
    return input.status().front().error;
  };
  CHECK(error_after() == "no rights");
  say(journal_event::kind::trouble, "");
  CHECK(error_after() == "cannot open");
  say(journal_event::kind::opened, "");
  CHECK(error_after().empty());
}

}  // namespace oklog::input
