// Tests the event-loop side of the Kafka input with a simulated consumer group and sink. Partitions
// move between agents, agents are killed, and uncommitted messages are read again.
#include "input/kafka/kafka_input.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <deque>
#include <map>

#include "oklog/env/task_group.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;

class group_member;

struct group_partition {
  std::vector<std::string> messages;
  std::uint64_t committed = 0;
  std::uint64_t next = 0;  // The next offset to deliver.
  kafka_partition_ptr of;  // The partition as its current owner sees it.
  group_member* owner = nullptr;
};

struct consumer_group {
  std::vector<group_partition> partitions;
  std::vector<group_member*> members;

  void assign(std::size_t n, group_member* to);
  void step(prng& random);
  bool all_committed() const {
    return std::all_of(partitions.begin(), partitions.end(),
                       [](const group_partition& p) { return p.committed == p.messages.size(); });
  }
};

class group_member final : public kafka_source {
 public:
  group_member(env::environment env, consumer_group& group) : arrived_(env.loop), group_(group) {
    group_.members.push_back(this);
  }
  ~group_member() override { leave(); }

  env::awaitable<std::vector<kafka_event>> news() override {
    while (news_.empty()) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) break;
      co_await arrived_.wait();
    }
    co_return std::exchange(news_, {});
  }
  env::awaitable<std::vector<kafka_event>> notes() override {
    while (notes_.empty()) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) break;
      co_await arrived_.wait();
    }
    co_return std::exchange(notes_, {});
  }
  void safe(const kafka_partition_ptr& of, std::uint64_t offset) override {
    for (group_partition& p : group_.partitions) {
      if (p.of != of) continue;
      CHECK(offset > p.committed);
      CHECK(offset <= p.next);
      p.committed = offset;
    }
  }
  void stop() override { leave(); }

  void tell(kafka_event n) {
    (n.is >= kafka_event::kind::behind ? notes_ : news_).push_back(std::move(n));
    arrived_.notify();
  }

 private:
  void leave() {
    std::erase(group_.members, this);
    for (group_partition& p : group_.partitions) {
      if (p.owner == this) p.owner = nullptr;
    }
  }

  env::event arrived_;
  consumer_group& group_;
  std::vector<kafka_event> news_;
  std::vector<kafka_event> notes_;
};

void consumer_group::assign(std::size_t n, group_member* to) {
  group_partition& p = partitions[n];
  if (p.owner != nullptr) p.owner->tell({kafka_event::kind::revoked, p.of});
  p.owner = to;
  p.next = p.committed;
  p.of = std::make_shared<const kafka_partition>(
      kafka_partition{"c1", "orders", static_cast<std::int32_t>(n)});
  to->tell({kafka_event::kind::assigned, p.of});
}

void consumer_group::step(prng& random) {
  if (members.empty()) return;
  for (std::size_t n = 0; n < partitions.size(); ++n) {
    group_partition& p = partitions[n];
    if (p.owner == nullptr || random.chance(1, 100)) {
      assign(n, members[random.below(members.size())]);
    }
    for (auto some = random.below(5); some > 0 && p.next < p.messages.size(); --some) {
      const std::string& text = p.messages[p.next];
      kafka_event m;
      m.is = text.empty() ? kafka_event::kind::tombstone : kafka_event::kind::message;
      m.of = p.of;
      m.number = p.next++;
      m.ms = 1000 + m.number;
      m.text = text;
      p.owner->tell(std::move(m));
    }
  }
}

// Records are deduplicated by identity and number, as in a store. Records that are not yet durable
// are lost when their agent is killed.
using merged_records = std::map<std::pair<std::string, std::uint64_t>, std::string>;

class merging_sink final : public sink {
 public:
  merging_sink(env::environment env, merged_records& store)
      : env_(env), store_(store), changed_(env.loop) {}

  env::awaitable<void> run() {
    while (true) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      const duration pause = std::chrono::milliseconds(env_.random.below(200));
      co_await env_.loop.sleep(pause);
      for (auto n = env_.random.below(4); n > 0 && !waiting_.empty(); --n) {
        store_.merge(waiting_.front());
        waiting_.pop_front();
        ++safe_;
      }
      changed_.notify();
    }
  }

  const std::map<std::string, std::string, std::less<>>& states() const override { return none_; }
  void forget(std::string_view) override {}
  stream_number open(const origin& of) override {
    open_.emplace(++last_stream_, of);
    return last_stream_;
  }
  void close(stream_number stream) override { CHECK(open_.erase(stream) == 1); }
  env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                   position) override {
    const duration pause = std::chrono::milliseconds(env_.random.below(20));
    co_await env_.loop.sleep(pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    const origin& of = open_.at(to);
    merged_records one;
    for (const piece& p : pieces) one.emplace(std::pair(of.identity, p.number), p.text);
    waiting_.push_back(std::move(one));
    co_return ++last_;
  }
  mark safe() const override { return safe_; }
  env::awaitable<result<>> until_safe(mark wanted) override {
    while (safe_ < wanted) {
      const auto stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
      co_await changed_.wait();
    }
    co_return result<>{};
  }

  const std::map<stream_number, origin>& open_streams() const { return open_; }

 private:
  env::environment env_;
  merged_records& store_;
  std::map<std::string, std::string, std::less<>> none_;
  env::event changed_;
  std::map<stream_number, origin> open_;
  stream_number last_stream_ = 0;
  std::deque<merged_records> waiting_;
  mark last_ = 0;
  mark safe_ = 0;
};

struct kafka_agent {
  kafka_agent(env::environment env, consumer_group& group, merged_records& store,
              kafka_input::settings how)
      : sink(env, store),
        input(env, std::move(how),
              [env, &group](const kafka_start_offsets&) -> result<std::unique_ptr<kafka_source>> {
                return std::unique_ptr<kafka_source>(std::make_unique<group_member>(env, group));
              }),
        tasks(env.loop) {
    tasks.spawn(sink.run());
    tasks.spawn(run_input());
  }
  env::awaitable<void> run_input() {
    const result<> ended = co_await input.run(sink);
    CHECK(ended);
  }
  void end(sim::world& world) {
    tasks.stop();
    world.run(tasks.join());
    CHECK(sink.open_streams().empty());
  }

  merging_sink sink;
  kafka_input input;
  env::task_group tasks;
};

kafka_input::settings read_orders() {
  kafka_input::settings how;
  how.broker = "k1:9092";
  how.topics = {"orders"};
  return how;
}

}  // namespace

TEST_CASE("kafka: no message is lost or duplicated when agents crash or partitions are reassigned",
          "[input]") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 40));
  INFO("seed " << seed);
  sim::world world(seed);
  const env::environment env = world.add_host("agent").env();
  consumer_group group;
  group.partitions.resize(4);
  merged_records store;
  std::vector<std::unique_ptr<kafka_agent>> agents;
  agents.reserve(3);
  for (int i = 0; i < 3; ++i) {
    agents.push_back(std::make_unique<kafka_agent>(env, group, store, read_orders()));
  }
  merged_records sent;
  for (int i = 0; i < 400; ++i) {
    const std::size_t n = world.random().below(group.partitions.size());
    auto& messages = group.partitions[n].messages;
    const std::string text = i % 10 == 0 ? "" : "message " + std::to_string(i);
    const std::string identity = "kafka:c1/orders/" + std::to_string(n);
    if (!text.empty()) sent.emplace(std::pair(identity, messages.size()), text);
    messages.push_back(text);
    world.run_for(std::chrono::milliseconds(world.random().below(40)));
    group.step(world.random());
    if (!world.random().chance(1, 50)) continue;
    auto& dies = agents[world.random().below(agents.size())];
    dies->end(world);
    dies = std::make_unique<kafka_agent>(env, group, store, read_orders());
  }
  for (int i = 0; i < 10'000 && !group.all_committed(); ++i) {
    group.step(world.random());
    world.run_for(50ms);
  }
  CHECK(group.all_committed());
  for (const auto& a : agents) a->end(world);
  CHECK(store == sent);
}

TEST_CASE(
    "kafka: a partition that is created after the agent's first start is always read from the "
    "beginning",
    "[input]") {
  const kafka_partition pay{"c1", "pay", 2, "g"};
  const std::vector<std::string> topics{"orders", "^pa[xy]"};
  kafka_start_offsets places(
      {{"amqp:x", "1"}, {"kafka:c1/g/pay/2", "17"}, {"kafka:c1/g/pay/3", "x"}});
  CHECK(places.find(pay) == 17);
  CHECK_FALSE(places.find({"c1", "pay", 3, "g"}));
  CHECK_FALSE(places.find({"c1", "pay", 2, "h"}));
  CHECK(places.is_new(pay, topics));
  CHECK(places.note(kafka_start_offsets::name_of(pay, "orders"), "begun"));
  CHECK(places.is_new(pay, topics));
  CHECK(places.note(kafka_start_offsets::name_of(pay, "^pa[xy]"), "begun"));
  CHECK_FALSE(places.note(kafka_start_offsets::name_of(pay, "^pa[xy]"), "begun"));
  CHECK_FALSE(places.is_new(pay, topics));
  CHECK(places.is_new({"c1", "pay", 2, "h"}, topics));
  CHECK(places.is_new(pay, {"pay"}));
}

TEST_CASE("kafka: labels record where a message came from, and can also include the message key",
          "[input]") {
  sim::world world(1);
  const env::environment env = world.add_host("agent").env();
  consumer_group group;
  merged_records store;
  kafka_input::settings how = read_orders();
  how.topics = {"^o.*"};
  how.topic = "shop";
  how.labels = {{"env", "prod"}};
  how.label_partition = true;
  kafka_agent agent(env, group, store, how);
  world.run_for(1s);
  REQUIRE(group.members.size() == 1);
  CHECK(agent.input.status().front().name == "kafka k1:9092/^o.*");
  const auto of = std::make_shared<const kafka_partition>(kafka_partition{"c1", "orders", 3});
  group.members.front()->tell({kafka_event::kind::assigned, of});
  for (std::uint64_t n = 0; n < 5000; ++n) {  // Use more keys than the limit on streams.
    kafka_event m;
    m.of = of;
    m.number = n;
    m.text = "x";
    m.key = std::to_string(n);
    group.members.front()->tell(std::move(m));
    if (n % 100 == 0) world.run_for(3s);
  }
  group.members.front()->tell({kafka_event::kind::behind, of, 7});
  group.members.front()->tell({kafka_event::kind::trouble, nullptr, 0, 0, "no broker is there"});
  REQUIRE(world.run_until([&] { return store.size() == 5000; }, 1h));
  CHECK(agent.sink.open_streams().size() <= 2100);
  const origin& last = agent.sink.open_streams().rbegin()->second;
  CHECK(last.topic == "shop");
  for (const label& l : {label{"source", "orders"}, {"partition", "3"}, {"env", "prod"}}) {
    REQUIRE(last.labels->find(l.name) != nullptr);
    CHECK(*last.labels->find(l.name) == l.value);
  }
  CHECK(last.labels->find("key") != nullptr);
  world.run_for(1s);
  std::vector<source_status> all = agent.input.status();
  REQUIRE(all.size() == 1);
  CHECK(all.front().name == "kafka k1:9092/orders");
  CHECK(all.front().lines == 5000);
  CHECK(all.front().behind == 7);
  CHECK(all.front().error == "no broker is there");
  group.members.front()->tell({kafka_event::kind::well});
  world.run_for(1s);
  CHECK(agent.input.status().front().error.empty());
  agent.end(world);
}

}  // namespace oklog::input
