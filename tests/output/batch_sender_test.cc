#include "oklog/output/batch_sender.h"

#include <catch2/catch.hpp>
#include <numeric>

#include "testing/sim/world.h"

namespace oklog::output {
namespace {

using namespace std::chrono_literals;

// An output that accepts batches after a delay, and can be set to fail a number of times.
class patient_side final : public output {
 public:
  explicit patient_side(env::environment env) : env_(env) {}
  terms wants() const override { return wanted; }
  env::awaitable<result<std::vector<refused_record>>> give(const batch& records) override {
    at.push_back(env_.clock.boot());
    ++now;
    most = std::max(most, now);
    const duration needed = takes + per_record * records.records();
    co_await env_.loop.sleep(std::min(needed, timeout));
    --now;
    if (needed > timeout) co_return fail(errc::timeout, "no response");
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "stopped");
    if (fails > 0) {
      --fails;
      co_return fail(errc::unavailable, "nobody is at home");
    }
    batches.push_back(records.records());
    records.for_each([this](const record_view& r) { lines.emplace_back(r.text); });
    co_return refuses;
  }
  env::awaitable<result<>> finish() override {
    ++finished;
    co_return result<>{};
  }

  terms wanted;
  duration takes = 1ms;
  duration per_record{};
  duration timeout = 24h;
  unsigned fails = 0;
  std::vector<refused_record> refuses;
  std::vector<std::string> lines;
  std::vector<std::uint32_t> batches;
  std::vector<boot_time> at;
  unsigned now = 0;
  unsigned most = 0;
  unsigned finished = 0;

 private:
  env::environment env_;
};

batch numbered(std::uint64_t first, std::uint32_t count, std::size_t width = 0) {
  batch b;
  const std::uint32_t topic = b.topic_index("default");
  for (std::uint64_t n = first; n < first + count; ++n) {
    b.add(ulid::make(1000, 1, n), topic, std::to_string(n) + std::string(width, '.'));
  }
  return b;
}

struct sender_world {
  sim::world world{7};
  sim::host& host = world.add_host("a");
  patient_side side{host.env()};
  std::uint64_t taken = 0;
  std::vector<std::uint32_t> kept;
  std::unique_ptr<batch_sender> to;
  std::unique_ptr<env::task_group> tasks = std::make_unique<env::task_group>(host.env().loop);

  void start() {
    batch_sender_hooks hooks;
    hooks.taken = [this](const batch& b) { taken += b.records(); };
    hooks.keep = [this](const batch&, const std::vector<refused_record>& which) {
      for (const auto& r : which) kept.push_back(r.number);
      return done();
    };
    to = std::make_unique<batch_sender>(host.env(), side, std::move(hooks));
    tasks->spawn(to->run());
  }
  static env::awaitable<result<>> done() { co_return result<>{}; }
  void stop(duration patience = 0s) {
    to->stop(patience);
    world.run(tasks->join());
  }
};

}  // namespace

TEST_CASE("batch sender: records arrive in order, in the batch size that the output requests") {
  sender_world w;
  w.side.wanted.records_max = 10;
  w.start();
  for (std::uint64_t n = 0; n < 100; n += 7) w.to->add(numbered(n, 7));
  REQUIRE(w.world.run(w.to->finish()));
  REQUIRE(w.side.lines.size() == 105);
  for (std::size_t n = 0; n < 105; ++n) CHECK(w.side.lines[n] == std::to_string(n));
  CHECK(*std::max_element(w.side.batches.begin(), w.side.batches.end()) <= 10);
  CHECK(w.side.most == 1);
  CHECK(w.side.finished == 1);
  CHECK(w.taken == 105);
  CHECK(w.to->state().waiting_bytes == 0);
  w.stop();
}

TEST_CASE("batch sender: a large batch is split, and a small one waits briefly for more records") {
  sender_world w;
  w.side.wanted.bytes_max = 1000;
  w.side.wanted.wait_max = 200ms;
  w.start();
  w.to->add(numbered(0, 100, 97));
  w.world.run_for(50ms);
  CHECK(w.side.lines.size() >= 90);
  w.world.run_for(1s);
  CHECK(w.side.lines.size() == 100);
  const std::size_t before = w.side.batches.size();
  w.to->add(numbered(100, 1));
  w.to->add(numbered(101, 1));
  w.world.run_for(100ms);
  CHECK(w.side.batches.size() == before);
  w.world.run_for(200ms);
  CHECK(w.side.batches.size() == before + 1);
  CHECK(w.side.lines.back() == "101" + std::string());
  w.stop();
}

TEST_CASE("batch sender: a failed batch is retried with backoff, and later batches wait for it") {
  sender_world w;
  w.side.fails = 12;
  w.side.wanted.wait_max = 0ms;
  w.start();
  w.to->add(numbered(1, 1));
  w.world.run_for(1s);
  CHECK(w.to->state().trouble);
  w.to->add(numbered(2, 1));
  const std::uint64_t mark = w.to->mark();
  CHECK_FALSE(w.to->passed(mark));
  REQUIRE(w.world.run(w.to->wait_until_passed(mark)));
  CHECK(w.side.lines == std::vector<std::string>{"1", "2"});
  CHECK(w.side.at[1] - w.side.at[0] <= 300ms);
  CHECK(w.side.at[12] - w.side.at[11] >= 15s);
  CHECK(w.side.at[12] - w.side.at[11] <= 31s);
  CHECK_FALSE(w.to->state().trouble);
  CHECK(w.to->state().last_error == "nobody is at home");
  w.stop();
}

TEST_CASE("batch sender: requests shrink after a timeout, and grow once the destination is fast") {
  sender_world w;
  w.side.wanted.records_max = 5000;
  w.side.per_record = 50ms;
  w.side.timeout = 1min;
  w.start();
  w.to->add(numbered(0, 10'000));
  REQUIRE(w.world.run_until([&] { return w.taken == 10'000; }, 11min));
  CHECK(w.to->state().failures == 2);
  w.side.per_record = {};
  w.to->add(numbered(10'000, 20'000));
  REQUIRE(w.world.run(w.to->finish()));
  CHECK(w.side.batches.back() == 5000);
  std::vector<std::string> expected;
  expected.reserve(30'000);
  for (int n = 0; n < 30'000; ++n) expected.push_back(std::to_string(n));
  CHECK(w.side.lines == expected);
  CHECK(w.to->state().waiting_bytes == 0);
  w.stop();
}

TEST_CASE("batch sender: several batches are in flight if the destination does not require order") {
  sender_world w;
  w.side.wanted.at_once = 50;
  w.side.wanted.records_max = 1;
  w.side.takes = 100ms;
  w.start();
  w.to->add(numbered(0, 64));
  const std::uint64_t mark = w.to->mark();
  w.world.run_for(150ms);
  CHECK(w.side.most == 16);
  CHECK_FALSE(w.to->passed(mark));
  w.world.run_for(400ms);
  CHECK(w.to->passed(mark));
  CHECK(w.taken == 64);
  w.stop();
}

TEST_CASE("batch sender: no more records are accepted while 32 MiB are waiting to be sent") {
  sender_world w;
  w.side.fails = 1000;
  w.start();
  std::uint64_t added = 0;
  while (true) {
    const bool room = w.world.run(w.to->has_room(5s));
    if (!room) break;
    w.to->add(numbered(added, 1000, 1000));
    added += 1000;
    REQUIRE(added < 100'000);
  }
  CHECK(w.to->state().waiting_bytes >= queued_bytes_max);
  CHECK(w.to->state().waiting_bytes < queued_bytes_max + 2'000'000);
  w.side.fails = 0;
  const bool room = w.world.run(w.to->has_room(1min));
  CHECK(room);
  REQUIRE(w.world.run(w.to->finish()));
  CHECK(w.taken == added);
  w.stop();
}

TEST_CASE("batch sender: permanently rejected records are saved and count as processed") {
  sender_world w;
  w.side.refuses = {{1, "no such field"}};
  w.start();
  w.to->add(numbered(0, 3));
  REQUIRE(w.world.run(w.to->finish()));
  CHECK(w.kept == std::vector<std::uint32_t>{1});
  CHECK(w.to->state().refused == 1);
  CHECK(w.taken == 3);
  w.stop();
}

TEST_CASE("batch sender: batches in flight can still complete during shutdown") {
  sender_world w;
  w.side.takes = 2s;
  w.side.wanted.wait_max = 0ms;
  w.start();
  w.to->add(numbered(0, 3));
  w.world.run_for(1s);
  SECTION("a batch in flight completes before the shutdown timeout") {
    w.stop(3s);
    CHECK(w.taken == 3);
  }
  SECTION("a batch in flight does not complete before the shutdown timeout") {
    w.stop(500ms);
    CHECK(w.taken == 0);
    CHECK_FALSE(w.to->passed(w.to->mark()));
  }
}

TEST_CASE("batch sender: the output is flushed after 30 seconds without a record") {
  sender_world w;
  w.start();
  w.to->add(numbered(0, 3));
  w.world.run_for(20s);
  CHECK(w.side.finished == 0);
  w.world.run_for(20s);
  CHECK(w.side.finished == 1);
  w.world.run_for(10min);
  CHECK(w.side.finished == 1);
  w.stop();
}

}  // namespace oklog::output
