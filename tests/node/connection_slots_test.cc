#include "node/ingest/connection_slots.h"

#include <catch2/catch.hpp>

#include "node/memory_limits.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/log.h"
#include "testing/sim/world.h"

using namespace oklog;
using namespace oklog::node;
using namespace std::chrono_literals;
using std::chrono::seconds;

namespace {

// A fake connection that stays idle until say() is called.
class quiet_stream final : public env::stream {
 public:
  quiet_stream(env::scheduler& loop, std::string ip) : ip_(std::move(ip)), said_(loop) {}
  env::awaitable<result<std::size_t>> read_some(char*, std::size_t) override {
    co_return std::size_t{0};
  }
  env::awaitable<result<>> wait_readable() override {
    co_await said_.wait();
    co_return closed ? fail(errc::cancelled, "closed") : result<>{};
  }
  result<std::size_t> read_now(char*, std::size_t) override { return std::size_t{0}; }
  result<std::size_t> write_now(std::string_view bytes) override { return bytes.size(); }
  env::awaitable<result<>> write(std::string_view) override { co_return result<>{}; }
  result<> shutdown_send() override {
    half_closed = true;
    return {};
  }
  void close(bool abort) override {
    closed = true;
    reset = abort;
    said_.notify();
  }
  env::endpoint remote() const override { return {ip_, 1}; }
  void say() { said_.notify(); }

  bool half_closed = false;
  bool closed = false;
  bool reset = false;

 private:
  std::string ip_;
  env::event said_;
};

struct crowded_port {
  sim::world world{1};
  metrics_registry registry;
  loss::log losses{world.add_host("port").env(), registry};
  env::environment env = losses.environment(world.at("port").env());
  connection_slots places;
  env::task_group tasks{world.loop()};
  std::vector<std::unique_ptr<quiet_stream>> all;

  explicit crowded_port(std::size_t most,
                        connection_slots::eviction how = connection_slots::eviction::half_close)
      : places(env, "port", most, how) {}
  ~crowded_port() {
    tasks.stop();
    for (const auto& s : all) s->say();
    world.run_until([this] { return tasks.size() == 0; }, 1min);
  }

  env::awaitable<void> serve(quiet_stream* s, std::unique_ptr<connection_slots::place> slot) {
    const auto here = std::move(slot);
    while (!s->closed) {
      const auto ready = co_await places.wait(*s);
      const bool stopped = co_await env::is_cancelled();
      if (!ready || stopped) break;
    }
  }
  // Connects from `ip`. Returns nullptr if the connection is refused.
  quiet_stream* come(const std::string& ip) {
    all.push_back(std::make_unique<quiet_stream>(world.loop(), ip));
    auto slot = places.admit(*all.back());
    if (!slot) return nullptr;
    tasks.spawn(serve(all.back().get(), std::move(slot)));
    world.run_for(10ms);
    return all.back().get();
  }
  void speak(quiet_stream* s) {
    s->say();
    world.run_for(10ms);
  }
};

}  // namespace

TEST_CASE(
    "sender places: at the connection limit, the connection that has been idle longest is closed") {
  crowded_port p(3);
  quiet_stream* const first = p.come("a");
  quiet_stream* const second = p.come("a");
  quiet_stream* const third = p.come("a");
  CHECK(p.losses.entries().empty());
  p.speak(first);
  REQUIRE(p.come("a") != nullptr);
  CHECK(second->closed);
  CHECK_FALSE(second->reset);  // No reset is needed, because the client had sent nothing.
  CHECK_FALSE(first->closed);
  CHECK_FALSE(third->closed);
  CHECK(p.places.refusals().empty());
  CHECK_THAT(loss::sentence_of(p.losses.entries().at(0)),
             Catch::Contains("all 3 connections") && Catch::Contains("by a"));
  p.world.run_for(11min);
  CHECK(p.losses.entries().empty());
}

TEST_CASE(
    "sender places: if only one connection slot is free, two simultaneous connections cannot both "
    "take it") {
  crowded_port p(1);
  quiet_stream first(p.world.loop(), "a");
  quiet_stream second(p.world.loop(), "a");
  const auto taken = p.places.admit(first);
  CHECK(taken != nullptr);
  CHECK(p.places.admit(second) == nullptr);
}

TEST_CASE("sender places: an evicted connection is half-closed first, and reset if it stays open") {
  crowded_port p(1);
  quiet_stream* const first = p.come("a");
  p.speak(first);
  CHECK(p.come("b") == nullptr);  // The first sender may be about to send more lines.
  CHECK_THAT(p.places.refusals(), Catch::Contains("senders are being refused"));
  p.world.run_for(seconds(4));
  REQUIRE(p.come("b") != nullptr);
  CHECK(first->half_closed);
  CHECK_FALSE(first->closed);
  p.places.close_evicted();
  CHECK_FALSE(first->closed);
  p.world.run_for(seconds(1));
  p.places.close_evicted();
  CHECK(first->reset);
  p.world.run_for(seconds(60));
  CHECK(p.places.refusals().empty());
}

TEST_CASE(
    "sender places: if all connections are busy, one is closed for the address that has the most "
    "connections") {
  crowded_port p(4, connection_slots::eviction::reset);
  quiet_stream* const other = p.come("b");
  const std::vector<quiet_stream*> greedy{p.come("a"), p.come("a"), p.come("a")};
  for (quiet_stream* s : greedy) p.speak(s);
  CHECK(p.come("a") == nullptr);  // Address "a" has the most slots, and all are busy.
  REQUIRE(p.come("c") != nullptr);
  CHECK(greedy[0]->reset);
  CHECK_FALSE(other->closed);
  REQUIRE(p.come("a") == nullptr);
}

TEST_CASE("memory limits: the limits for clients scale with the memory available to the process") {
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  const memory_limits unknown = limits_for(0);
  CHECK(unknown.queries == queries_max);
  CHECK(limits_for(mib * 1024 * 64).streams == streams_max);
  for (const std::uint64_t total : {128 * mib, 256 * mib, 1024 * mib, 4096 * mib}) {
    const memory_limits m = limits_for(total);
    INFO(total / mib);
    // Each query and stream needs a few MiB in addition to its buffered results.
    CHECK(m.matches + m.queries * 4 * mib <= total / 2);
    CHECK(m.stream_shared + m.streams * (m.stream_queue + 2 * mib) <= total / 2);
    CHECK(m.matches >= m.parts * mib);
    CHECK(m.matches >= m.queries * mib);
  }
}
