// Tests the event-loop side of the RabbitMQ input with a simulated broker and sink. Connections
// break, messages are redelivered late and out of order, and a killed agent forgets everything that
// is not in its spool.
#include "input/amqp/amqp_input.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <deque>
#include <map>
#include <set>

#include "oklog/env/task_group.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;

class test_source;

class test_broker {
 public:
  // `breaks` is the number of steps per 1000 that break the connection.
  test_broker(env::environment env, std::uint64_t breaks) : env_(env), breaks_(breaks) {}

  void publish(std::string text) { ready_.push_back({std::move(text), false}); }
  void set_breaks(std::uint64_t breaks) { breaks_ = breaks; }
  // Simulates a crash and restart. The broker forgets the latest acknowledgements and marks all
  // messages as redelivered.
  void crash();
  std::size_t open() const { return open_.size(); }
  // Returns true if all messages were consumed and none can be redelivered.
  bool empty() const { return ready_.empty() && open_.empty() && lost_.empty(); }

  env::awaitable<void> run() {
    while (true) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      const duration pause = std::chrono::milliseconds(env_.random.below(20));
      co_await env_.loop.sleep(pause);
      requeue();
      if (source_ != nullptr) step();
    }
  }

  std::vector<std::string> rejected;

 private:
  friend class test_source;
  struct message {
    std::string text;
    bool again;
  };
  struct delivered {
    std::uint64_t tag;
    message what;
  };
  struct late {
    boot_time due;
    message what;
  };

  void step();
  void carry_out_answers();
  void break_connection(bool tell);
  // Requeues messages at the front of the queue, as real brokers do.
  void requeue() {
    while (!lost_.empty() && lost_.back().due <= env_.clock.boot()) {
      ready_.push_front({lost_.back().what.text, true});
      lost_.pop_back();
    }
  }

  env::environment env_;
  std::uint64_t breaks_;
  std::deque<message> ready_;
  std::deque<delivered> open_;
  std::deque<late> lost_;  // Unacknowledged messages, until the broker notices the lost connection.
  std::deque<std::string> acknowledged_;  // Messages that this agent has acknowledged.
  test_source* source_ = nullptr;
  std::uint64_t connection_ = 0;
  std::uint64_t last_tag_ = 0;
};

class test_source final : public amqp_source {
 public:
  test_source(env::environment env, test_broker& broker) : arrived_(env.loop), broker_(broker) {
    broker_.source_ = this;
  }
  ~test_source() override {
    if (broker_.source_ == this) broker_.break_connection(false);
    broker_.source_ = nullptr;
    broker_.acknowledged_.clear();
  }

  env::awaitable<std::vector<amqp_event>> news() override {
    while (news_.empty()) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) break;
      co_await arrived_.wait();
    }
    co_return std::exchange(news_, {});
  }
  void allow(std::uint16_t messages) override { allowed_ = messages; }
  void acknowledge(amqp_tag up_to) override { answers_.push_back({up_to, false}); }
  void reject(amqp_tag one) override { answers_.push_back({one, true}); }
  void stop() override {}

 private:
  friend class test_broker;
  void tell(amqp_event n) {
    news_.push_back(std::move(n));
    arrived_.notify();
  }
  env::event arrived_;
  test_broker& broker_;
  std::uint16_t allowed_ = 0;
  std::vector<amqp_event> news_;
  std::deque<std::pair<amqp_tag, bool>> answers_;
};

void test_broker::step() {
  if (env_.random.chance(breaks_, 1000)) return break_connection(true);
  if (connection_ == 0 || last_tag_ == 0) {
    ++connection_;
    last_tag_ = 1;  // This also keeps the tags of two connections distinct.
    source_->tell({amqp_event::kind::connected, {connection_, 0}, "here"});
  }
  if (env_.random.chance(1, 2)) carry_out_answers();
  if (last_tag_ == 0) return;  // The connection is broken.
  for (auto n = env_.random.below(5); n > 0 && !ready_.empty() && open_.size() < source_->allowed_;
       --n) {
    message m = std::move(ready_.front());
    ready_.pop_front();
    open_.push_back({++last_tag_, m});
    const std::uint64_t content = std::hash<std::string>()(m.text);
    source_->tell({amqp_event::kind::message, {connection_, last_tag_}, m.text, m.again, content});
  }
}

void test_broker::carry_out_answers() {
  while (!source_->answers_.empty()) {
    const auto [tag, reject] = source_->answers_.front();
    source_->answers_.pop_front();
    if (tag.connection != connection_) continue;
    const auto named =
        std::find_if(open_.begin(), open_.end(),
                     [number = tag.number](const auto& d) { return d.tag == number; });
    REQUIRE(named != open_.end());  // A real broker would close the channel.
    if (reject) {
      rejected.push_back(named->what.text);
      open_.erase(named);
    } else {
      for (auto d = open_.begin(); d != named + 1; ++d) acknowledged_.push_back(d->what.text);
      open_.erase(open_.begin(), named + 1);
      // The connection may break before the input learns that the operation succeeded.
      if (env_.random.chance(breaks_, 100)) return break_connection(true);
      source_->tell({amqp_event::kind::settled, tag, ""});
    }
  }
}

void test_broker::break_connection(bool tell) {
  const boot_time due = env_.clock.boot() + std::chrono::seconds(env_.random.below(60));
  for (delivered& d : open_) lost_.push_front({due, std::move(d.what)});
  std::stable_sort(lost_.begin(), lost_.end(),
                   [](const late& a, const late& b) { return a.due > b.due; });
  open_.clear();
  last_tag_ = 0;
  if (tell) source_->tell({amqp_event::kind::broken, {connection_, 0}, "it broke"});
}

void test_broker::crash() {
  if (last_tag_ == 0 || open_.empty()) return;
  std::deque<message> all;
  const std::size_t forgotten = env_.random.below(acknowledged_.size() + 1);
  for (std::size_t i = acknowledged_.size() - forgotten; i < acknowledged_.size(); ++i) {
    all.push_back({acknowledged_[i], true});
  }
  for (const delivered& d : open_) all.push_back({d.what.text, true});
  for (const message& m : ready_) all.push_back({m.text, true});
  ready_ = std::move(all);
  acknowledged_.clear();
  open_.clear();
  last_tag_ = 0;
  // The connection number changes so that the tags of two connections differ.
  source_->tell({amqp_event::kind::broken, {connection_, 0}, "it broke"});
  source_->tell({amqp_event::kind::broken, {++connection_, 0}, "nobody is there"});
}

// The state that survives a restart of the agent.
struct test_spool {
  std::vector<std::string> records;
  std::map<std::string, std::string, std::less<>> states;
};

// A sink whose records reach the spool after a delay and become durable after a further delay.
class test_sink final : public sink {
 public:
  test_sink(env::environment env, test_spool& spool)
      : env_(env), spool_(spool), states_(spool.states), changed_(env.loop) {}

  env::awaitable<void> run() {
    while (true) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      const duration pause = std::chrono::milliseconds(env_.random.below(100));
      co_await env_.loop.sleep(pause);
      for (auto n = env_.random.below(4); n > 0 && !waiting_.empty(); --n) spool_first();
      safe_ += env_.random.below(spooled_ - safe_ + 1);
      changed_.notify();
    }
  }

  const std::map<std::string, std::string, std::less<>>& states() const override { return states_; }
  void forget(std::string_view name) override {
    waiting_.push_back({{}, std::string(name), std::nullopt, spooled_});
  }
  stream_number open(const origin& of) override {
    opened = of;
    return 7;
  }
  void close(stream_number) override {}
  env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                   position after) override {
    const duration pause = env_.random.chance(1, 50) ? duration(20s) : duration(1ms);
    co_await env_.loop.sleep(pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    added next{{}, after.source, after.state, ++last_};
    CHECK((pieces.empty() || to == 7));
    for (const piece& p : pieces) {
      if (p.text.starts_with("poison")) co_return fail(errc::invalid, "nobody takes this");
    }
    for (const piece& p : pieces) {
      CHECK(p.lines == 0);
      dated.push_back(p.ms);
      if (p.continuation) next.records.back() += p.text;
      if (!p.continuation) next.records.emplace_back(p.text);
    }
    waiting_.push_back(std::move(next));
    co_return last_;
  }
  std::uint64_t room() const override { return room_now; }
  mark safe() const override { return safe_; }
  env::awaitable<result<>> until_safe(mark wanted) override {
    while (safe_ < wanted) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
      co_await changed_.wait();
    }
    co_return result<>{};
  }

  origin opened;
  std::vector<std::uint64_t> dated;
  std::uint64_t room_now = 1'000'000'000;

 private:
  struct added {
    std::vector<std::string> records;
    std::string source;
    std::optional<std::string> state;
    mark at;
  };

  void spool_first() {
    added& first = waiting_.front();
    for (std::string& r : first.records) spool_.records.push_back(std::move(r));
    if (first.state) {
      spool_.states[first.source] = *first.state;
      spooled_ = first.at;
    } else {
      spool_.states.erase(first.source);
    }
    waiting_.pop_front();
  }

  env::environment env_;
  test_spool& spool_;
  std::map<std::string, std::string, std::less<>> states_;  // A snapshot from startup.
  env::event changed_;
  std::deque<added> waiting_;
  mark last_ = 0;
  mark spooled_ = 0;
  mark safe_ = 0;
};

struct agent {
  agent(env::environment env, test_broker& broker, test_spool& spool, std::string aside = "")
      : sink(env, spool),
        input(
            env, "orders", std::move(aside),
            [env, &broker](auto) -> result<std::unique_ptr<amqp_source>> {
              return std::unique_ptr<amqp_source>(std::make_unique<test_source>(env, broker));
            },
            20),
        tasks(env.loop) {
    tasks.spawn(sink.run());
    tasks.spawn(run_input());
  }
  env::awaitable<void> run_input() {
    const result<> ended = co_await input.run(sink);
    CHECK(ended);
  }

  test_sink sink;
  amqp_input input;
  env::task_group tasks;
};

// A source that delivers scripted batches of events and records the input's responses.
class scripted_source final : public amqp_source {
 public:
  struct script {
    explicit script(env::environment env) : more(env.loop) {}
    env::event more;
    std::vector<amqp_event> next;
    std::vector<std::uint64_t> acknowledged;
    std::uint16_t allowed = 0;
  };
  explicit scripted_source(script& s) : script_(s) {}
  env::awaitable<std::vector<amqp_event>> news() override {
    while (script_.next.empty()) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) break;
      co_await script_.more.wait();
    }
    co_return std::exchange(script_.next, {});
  }
  void allow(std::uint16_t messages) override { script_.allowed = messages; }
  void acknowledge(amqp_tag up_to) override { script_.acknowledged.push_back(up_to.number); }
  void reject(amqp_tag) override {}
  void stop() override {}

 private:
  script& script_;
};

env::awaitable<void> run_until_stopped(input& reads, sink& to) {
  const result<> ended = co_await reads.run(to);
  CHECK(ended);
}

void end(sim::world& world, env::task_group& tasks) {
  tasks.stop();
  world.run(tasks.join());
}

}  // namespace

TEST_CASE("amqp: each message is stored exactly once despite broken connections and crashes",
          "[input]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 40));
  INFO("seed " << seed);
  sim::world world(seed);
  const env::environment env = world.add_host("agent").env();
  test_broker broker(env, seed % 4 * 5);
  env::task_group tasks(env.loop);
  tasks.spawn(broker.run());
  test_spool spool;
  std::multiset<std::string> published;
  auto running = std::make_unique<agent>(env, broker, spool);
  for (int i = 0; i < 300; ++i) {
    const std::string text = "message " + std::to_string(i);
    broker.publish(text);
    published.insert(text);
    world.run_for(std::chrono::milliseconds(world.random().below(40)));
    if (seed % 3 == 0 || !world.random().chance(1, 60)) continue;
    end(world, running->tasks);
    running = std::make_unique<agent>(env, broker, spool);
  }
  broker.set_breaks(0);
  const bool quiet = world.run_until([&] { return broker.empty(); }, 1h);
  CHECK(quiet);
  end(world, tasks);
  // The saved state is removed once no message can be redelivered.
  world.run_for(amqp_ledger::again_max + 10s);
  CHECK(spool.states.empty());
  end(world, running->tasks);
  running.reset();
  CHECK(std::multiset<std::string>(spool.records.begin(), spool.records.end()) == published);
}

TEST_CASE("amqp: messages that a broker redelivers after it crashes are recognized as duplicates",
          "[input]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 40));
  INFO("seed " << seed);
  sim::world world(seed);
  const env::environment env = world.add_host("agent").env();
  test_broker broker(env, 0);
  env::task_group tasks(env.loop);
  tasks.spawn(broker.run());
  test_spool spool;
  std::multiset<std::string> published;
  agent running(env, broker, spool);
  for (int i = 0; i < 500; ++i) {
    // Identical messages may be stored an extra time, but must never be lost.
    const std::string text = i % 5 == 4 ? "ping" : "message " + std::to_string(i);
    broker.publish(text);
    published.insert(text);
    world.run_for(std::chrono::milliseconds(world.random().below(40)));
    if (world.random().chance(1, 60)) broker.crash();
  }
  CHECK(world.run_until([&] { return broker.empty(); }, 1h));
  end(world, running.tasks);
  end(world, tasks);
  const std::multiset<std::string> stored(spool.records.begin(), spool.records.end());
  for (const std::string& text : published) {
    INFO(text);
    if (text != "ping") CHECK(stored.count(text) == 1);
  }
  CHECK(stored.count("ping") >= published.count("ping"));
}

TEST_CASE("amqp: the agent warns when it skips redelivered messages", "[input]") {
  sim::world world(1);
  sim::host& host = world.add_host("agent");
  const env::environment env = host.env();
  test_broker broker(env, 0);
  env::task_group tasks(env.loop);
  tasks.spawn(broker.run());
  test_spool spool;
  agent running(env, broker, spool);
  const auto warnings = [&] {
    return std::ranges::count_if(host.log(), [](const sim::log_line& line) {
      return line.text.find("that RabbitMQ redelivered") != std::string::npos;
    });
  };
  for (int i = 0; i < 100; ++i) broker.publish("message " + std::to_string(i));
  CHECK(world.run_until([&] { return spool.records.size() >= 50 && broker.open() > 0; }, 1h));
  CHECK(warnings() == 0);

  broker.crash();
  CHECK(world.run_until([&] { return broker.empty(); }, 1h));
  CHECK(spool.records.size() == 100);
  CHECK(warnings() > 0);
  end(world, running.tasks);
  end(world, tasks);
}

TEST_CASE("amqp: messages stay in the broker's queue while the agent's buffer is full", "[input]") {
  sim::world world(1);
  const env::environment env = world.add_host("agent").env();
  test_broker broker(env, 0);
  env::task_group tasks(env.loop);
  tasks.spawn(broker.run());
  test_spool spool;
  agent running(env, broker, spool);
  running.sink.room_now = 0;
  for (int i = 0; i < 100; ++i) broker.publish(std::string(1000, 'x'));
  world.run_for(1min);
  CHECK(broker.open() == 0);
  CHECK(spool.records.empty());
  running.sink.room_now = 1'000'000;
  CHECK(world.run_until([&] { return broker.empty(); }, 1h));
  CHECK(spool.records.size() == 100);
  end(world, running.tasks);
  end(world, tasks);
}

TEST_CASE("amqp: the agent resumes reading a stream after the last message in its spool",
          "[input]") {
  sim::world world(1);
  const env::environment env = world.add_host("agent").env();
  scripted_source::script script(env);
  test_spool spool;
  std::vector<std::optional<std::uint64_t>> begun;
  for (const std::uint64_t first : {0U, 3U}) {
    test_sink sink(env, spool);
    amqp_input reads(
        env, "orders", "",
        [&](std::optional<std::uint64_t> offset) -> result<std::unique_ptr<amqp_source>> {
          begun.push_back(offset);
          return std::unique_ptr<amqp_source>(std::make_unique<scripted_source>(script));
        },
        1000);
    env::task_group tasks(env.loop);
    tasks.spawn(sink.run());
    tasks.spawn(run_until_stopped(reads, sink));
    for (std::uint64_t i = first; i < first + 3; ++i) {
      amqp_event m{amqp_event::kind::message, {1 + first, i + 1}, std::to_string(i), false, i, 0};
      m.offset = i;
      script.next.push_back(std::move(m));
    }
    script.more.notify();
    CHECK(world.run_until([&] { return spool.records.size() == first + 3; }, 1h));
    world.run_for(amqp_ledger::again_max + 1min);
    end(world, tasks);
  }
  CHECK(begun == std::vector<std::optional<std::uint64_t>>{std::nullopt, 3});
  CHECK(spool.records == std::vector<std::string>{"0", "1", "2", "3", "4", "5"});
}

TEST_CASE("amqp: a message that cannot be stored does not block other messages", "[input]") {
  const std::string aside = GENERATE("", "/aside");
  sim::world world(1);
  const env::environment env = world.add_host("agent").env();
  test_broker broker(env, 0);
  env::task_group tasks(env.loop);
  tasks.spawn(broker.run());
  test_spool spool;
  agent running(env, broker, spool, aside);
  for (const char* text : {"a", "poison 1", "b", "c\nd\n", "poison 2", "", "\n"}) {
    broker.publish(text);
  }
  broker.publish(std::string(amqp_input::message_bytes_max + 1, 'x'));
  broker.publish(std::string(300'000, 'y'));
  broker.publish("e");
  CHECK(world.run_until([&] { return broker.empty(); }, 1h));
  end(world, running.tasks);
  end(world, tasks);
  const std::vector<std::string> taken{"a", "b", "c\nd", "", "", std::string(300'000, 'y'), "e"};
  CHECK(spool.records == taken);
  CHECK(running.input.status().front().dropped == 3);
  CHECK(running.input.status().front().lines == taken.size());
  CHECK(running.sink.dated == std::vector<std::uint64_t>(taken.size(), 0));
  CHECK(*running.sink.opened.labels->find("source") == "orders");
  CHECK(broker.rejected.size() == (aside.empty() ? 3 : 0));
  if (!aside.empty()) {
    std::multiset<std::uint64_t> sizes;
    for (const auto& f : env.fs.list(aside).value()) sizes.insert(f.bytes);
    CHECK(sizes == std::multiset<std::uint64_t>{8, 8, amqp_input::message_bytes_max + 1});
  }
}

TEST_CASE(
    "amqp: skipping a bad message does not acknowledge other messages that are not yet stored "
    "durably",
    "[input]") {
  sim::world world(1);
  const env::environment env = world.add_host("agent").env();
  scripted_source::script script(env);
  test_spool spool;
  test_sink sink(env, spool);
  amqp_input reads(
      env, "orders", "/aside",
      [&](auto) -> result<std::unique_ptr<amqp_source>> {
        return std::unique_ptr<amqp_source>(std::make_unique<scripted_source>(script));
      },
      1000);
  env::task_group tasks(env.loop);
  env::task_group disk(env.loop);
  disk.spawn(sink.run());
  tasks.spawn(run_until_stopped(reads, sink));
  const auto message = [](std::uint64_t tag, std::string text) {
    return amqp_event{amqp_event::kind::message, {1, tag}, std::move(text), false, tag, 0};
  };
  script.next = {message(1, "a")};
  script.more.notify();
  CHECK(world.run_until([&] { return !script.acknowledged.empty(); }, 1h));

  // From this point on, no record becomes durable.
  end(world, disk);
  const std::string large(amqp_input::message_bytes_max + 1, 'x');
  script.next = {message(2, "b"), message(3, "c"), message(4, large), message(5, "d")};
  script.more.notify();
  world.run_for(1min);
  CHECK(env.fs.list("/aside").value().size() == 1);
  CHECK(script.acknowledged == std::vector<std::uint64_t>{1});
  end(world, tasks);
}

TEST_CASE("amqp: identical messages are stored as many times as they were sent", "[input]") {
  amqp_ledger ledger;
  const boot_time now{};
  ledger.connected(now);
  ledger.took({1, 1}, 42, 1);
  ledger.took({1, 2}, 42, 1);
  ledger.took({1, 3}, 43, 2);
  CHECK(ledger.waits_for() == 1);
  CHECK(ledger.acknowledge(1) == amqp_tag{1, 2});
  CHECK_FALSE(ledger.acknowledge(1));
  ledger.settled({1, 1});
  ledger.broken();
  // The first message is settled. The other two may be redelivered, but only once each.
  const amqp_ledger restarted(ledger.state({}));
  for (amqp_ledger l : {ledger, restarted}) {
    CHECK(l.has(42, now));
    CHECK_FALSE(l.has(42, now));
    CHECK(l.has(43, now));
    CHECK(l.empty(now));
  }
  ledger.connected(now);
  CHECK_FALSE(ledger.has(42, now + amqp_ledger::again_max + 1s));
}

}  // namespace oklog::input
