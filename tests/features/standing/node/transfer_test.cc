// Tests in simulation that a managed output delivers each line at least once, even if the node, the
// reader or the destination fails.
#include "features/standing/node/transfer_loop.h"

#include <catch2/catch.hpp>
#include <map>

#include "features/bucket/node/bucket_cluster.h"
#include "features/standing/node/journal_files.h"
#include "features/standing/transfer_rule.h"
#include "node/some_nodes.h"
#include "oklog/api/saved_question.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

// Records the delivered lines. This state survives restarts of the sender.
struct arrived {
  std::map<std::string, int> lines;  // The number of deliveries of each line.
  std::vector<std::string> order;
  duration takes = 1ms;
  bool closed = false;
};

class other_side final : public output::output {
 public:
  other_side(env::environment env, std::shared_ptr<arrived> at) : env_(env), at_(std::move(at)) {}
  oklog::output::terms wants() const override { return {}; }
  awaitable<result<std::vector<oklog::output::refused_record>>> give(
      const batch& records) override {
    co_await env_.loop.sleep(at_->takes);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "stopped");
    if (at_->closed) co_return fail(errc::unavailable, "closed for today");
    records.for_each([this](const record_view& r) {
      ++at_->lines[std::string(r.text)];
      at_->order.emplace_back(r.text);
    });
    co_return std::vector<oklog::output::refused_record>();
  }

 private:
  env::environment env_;
  std::shared_ptr<arrived> at_;
};

// Runs an output on a client host. The output can be stopped, killed and restarted.
class running_transfer {
 public:
  running_transfer(sim::world& world, sim::host& on, std::string api, duration back = 1h)
      : world_(world), on_(on), api_(std::move(api)), tasks_(world.loop()) {
    from_ = unix_ms(on.env().clock.now() - back);
  }
  ~running_transfer() {
    if (life_) stop();
  }
  running_transfer(const running_transfer&) = delete;
  running_transfer& operator=(const running_transfer&) = delete;

  void start() {
    if (!on_.alive()) on_.start();
    life_ = std::make_unique<life>();
    life_->kept = node::open_local_journal(on_.env(), "/state");
    node::reading what;
    what.node = api_;
    what.question = standing::without_own_audit(api::parse_saved_query(question).value());
    what.name = question;
    what.from_ms = static_cast<std::uint64_t>(from_);
    what.to_ms = to_ms;
    life_->loop = std::make_unique<node::transfer_loop>(
        on_.env(), std::move(what), std::make_unique<other_side>(on_.env(), other), nullptr,
        *life_->kept);
    tasks_.spawn(live(*life_));
  }
  void stop() {
    life_->loop->stop();
    wait();
    life_.reset();
  }
  void kill() {
    on_.kill();
    life_->loop->stop();
    wait();
    life_.reset();
  }
  bool ended() const { return tasks_.size() == 0; }
  void wait() {
    REQUIRE(world_.run_until([this] { return ended(); }, 1min));
  }
  const node::transfer_loop& loop() const { return *life_->loop; }

  std::string question;
  std::optional<std::uint64_t> to_ms;
  std::shared_ptr<arrived> other = std::make_shared<arrived>();

 private:
  struct life {
    std::unique_ptr<node::state_journal> kept;
    std::unique_ptr<node::transfer_loop> loop;
  };
  static awaitable<void> live(life& l) { (void)co_await l.loop->run(); }

  sim::world& world_;
  sim::host& on_;
  std::string api_;
  std::int64_t from_ = 0;
  std::unique_ptr<life> life_;
  env::task_group tasks_;
};

std::string numbered_from(int first, int count) {
  std::string all;
  for (int i = first; i < first + count; ++i) all += "line " + std::to_string(i) + "\n";
  return all;
}

// Pushes lines whose timestamps are `ago` in the past.
void push_dated(one_node& n, duration ago, int first, int count, const std::string& padding = "") {
  http::client_request r;
  r.method = http::method::post;
  r.url = "/ingest/lines";
  const std::int64_t at = unix_ms(n.host.env().clock.now() - ago);
  for (int i = first; i < first + count; ++i) {
    r.body += R"({"ts":)" + std::to_string(at + i) + R"(,"n":"old )" + std::to_string(i);
    r.body += padding + "\"}\n";
  }
  const auto answer = n.world.run(n.asking(std::move(r)));
  REQUIRE(answer.status == 200);
}

int repeated(const arrived& a) {
  int more = 0;
  for (const auto& [line, times] : a.lines) more += times - 1;
  return more;
}

}  // namespace

TEST_CASE(
    "transfer: an output sends the stored lines in order and then the new lines, each exactly once",
    "[node]") {
  one_node n(1);
  REQUIRE(n.start());
  REQUIRE(n.send(n.durable(), numbered_from(0, 500)));
  n.world.run_for(90min);
  REQUIRE(n.send(n.durable(), numbered_from(500, 500)));
  n.world.run_for(20s);
  running_transfer t(n.world, n.client, n.api(), 3h);
  t.start();
  n.world.run_for(5s);
  REQUIRE(t.other->order.size() == 1000);
  for (std::size_t i = 0; i < 1000; ++i) CHECK(t.other->order[i] == "line " + std::to_string(i));
  CHECK(t.loop().read().live);
  REQUIRE(n.send(n.durable(), numbered_from(1000, 10)));
  n.world.run_for(1s);
  CHECK(t.other->order.size() == 1010);
  // The output checks the whole partition again after its hour has ended.
  n.world.run_for(2h);
  CHECK(t.other->lines.size() == 1010);
  CHECK(repeated(*t.other) == 0);
  CHECK(t.loop().behind() < 2s);
  t.stop();
}

TEST_CASE(
    "transfer: an output sends only lines that match its query, and excludes the cluster's audit "
    "log",
    "[node]") {
  one_node n(2);
  REQUIRE(n.start());
  running_transfer t(n.world, n.client, n.api());
  t.question = "q=7";
  REQUIRE(n.send(n.durable(), numbered_from(0, 50)));
  t.start();
  n.world.run_for(5s);
  REQUIRE(n.send(n.durable(), numbered_from(70, 10)));
  n.world.run_for(5s);
  CHECK(t.other->lines.size() == 5 + 10);
  t.stop();
}

TEST_CASE("transfer: lines that arrive hours late are sent, and a restart resumes the output",
          "[node]") {
  one_node n(3);
  REQUIRE(n.start());
  REQUIRE(n.send(n.durable(), numbered_from(0, 100)));
  running_transfer t(n.world, n.client, n.api(), 24h);
  t.start();
  n.world.run_for(1min);
  push_dated(n, 5h, 0, 100);
  n.world.run_for(1min);
  CHECK(t.other->lines.size() == 200);
  t.stop();
  push_dated(n, 5h, 100, 50);
  push_dated(n, 10h, 200, 50);
  REQUIRE(n.send(n.durable(), numbered_from(100, 50)));
  n.world.run_for(1min);
  t.start();
  n.world.run_for(1min);
  CHECK(t.other->lines.size() == 350);
  CHECK(repeated(*t.other) == 0);
  t.stop();
}

TEST_CASE("transfer: every line arrives, with few duplicates, whichever process is killed",
          "[node]") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    INFO("seed " << seed);
    one_node n(seed);
    REQUIRE(n.start());
    running_transfer t(n.world, n.client, n.api());
    t.other->takes = 50ms;
    t.start();
    int sent = 0;
    for (int round = 0; round < 8; ++round) {
      REQUIRE(n.send(n.durable(), numbered_from(sent, 40)));
      sent += 40;
      n.world.run_for(std::chrono::milliseconds(n.world.random().below(1500)));
      if (round % 2 == 0) {
        t.kill();
        t.start();
      } else if (round % 4 == 1) {
        n.kill();
        REQUIRE(n.start());
      }
    }
    n.world.run_for(3min);
    CHECK(t.other->lines.size() == static_cast<std::size_t>(sent));
    // Lines that were delivered in the half second before a kill may not have been saved as sent.
    CHECK(repeated(*t.other) <= 4 * 80);
    t.stop();
    const int before = repeated(*t.other);
    t.start();
    n.world.run_for(1min);
    CHECK(repeated(*t.other) == before);
    t.stop();
  }
}

TEST_CASE("transfer: a destination that is down for hours receives every line later", "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  running_transfer t(n.world, n.client, n.api());
  t.start();
  n.world.run_for(10s);
  t.other->closed = true;
  const std::string wide(20'000, '.');
  int sent = 0;
  for (int hour = 0; hour < 3; ++hour) {
    for (int i = 0; i < 10; ++i) {
      std::string some;
      for (int k = 0; k < 100; ++k) some += std::to_string(sent++) + wide + "\n";
      REQUIRE(n.send(n.durable(), some));
      n.world.run_for(6min);
    }
  }
  CHECK(t.loop().given().waiting_bytes < 40'000'000);
  CHECK(t.loop().behind() > 2h);
  t.other->closed = false;
  n.world.run_for(10min);
  CHECK(t.other->lines.size() == static_cast<std::size_t>(sent));
  CHECK(repeated(*t.other) == 0);
  CHECK(t.loop().behind() < 2s);
  t.stop();
}

TEST_CASE("A5: an output keeps looking for late lines after an outage has blocked it", "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  running_transfer t(n.world, n.client, n.api(), 24h);
  t.start();
  n.world.run_for(5s);
  // These lines overfill the output's queue, so reading them takes as long as the outage.
  t.other->closed = true;
  for (int i = 0; i < 24; ++i) push_dated(n, 5h, i * 100, 100, std::string(20'000, '.'));
  n.world.run_for(20min);
  t.other->closed = false;
  n.world.run_for(1min);
  REQUIRE(t.other->lines.size() == 2400);
  push_dated(n, 10h, 2400, 10);
  n.world.run_for(3min);
  CHECK(t.other->lines.size() == 2410);
  CHECK(repeated(*t.other) == 0);
  t.stop();
}

TEST_CASE("K45: an output whose end time passes while it follows also sends what its stream missed",
          "[node]") {
  one_node n(5);
  REQUIRE(n.start());
  running_transfer t(n.world, n.client, n.api());
  t.to_ms = static_cast<std::uint64_t>(unix_ms(n.client.env().clock.now() + 12s));
  t.start();
  n.world.run_for(11s);
  push_dated(n, 20min, 0, 3);  // A stream omits lines that are this late.
  t.wait();
  CHECK(t.other->lines.size() == 3);
  CHECK(t.loop().read().missing.empty());
}

TEST_CASE("transfer: an output with an end time finishes and reports any missing nodes", "[node]") {
  whole_nodes c(2);
  c.start_all();
  REQUIRE(c.all_see(2));
  REQUIRE(c.send(0, "one\n"));
  REQUIRE(c.send(1, "two\n"));
  auto& client = c.world.add_host("reader");
  running_transfer t(c.world, client, "http://" + c.host(0).ip() + ":7650");
  t.to_ms = static_cast<std::uint64_t>(unix_ms(client.env().clock.now()));
  SECTION("the output finishes while all nodes are up") {
    t.start();
    t.wait();
    CHECK(t.other->lines.size() == 2);
    CHECK(t.loop().read().missing.empty());
  }
  SECTION("the output finishes while one node is down") {
    c.world.run_for(20s);
    REQUIRE(c.send(1, "three\n"));
    c.kill(1);
    t.to_ms = static_cast<std::uint64_t>(unix_ms(client.env().clock.now()));
    t.start();
    t.wait();
    CHECK(t.other->lines.size() >= 2);
    CHECK_FALSE(t.loop().read().missing.empty());
  }
}

TEST_CASE(
    "K12: an output neither skips nor repeats lines when topics with a shorter retention period "
    "expire",
    "[node]") {
  some_nodes c(1);
  store_log& log = c[0].storer->log();
  log.set_keep_rules({{168h, {}}, {{"debug", {24h, {}}}}});
  const std::uint64_t old_ms = static_cast<std::uint64_t>(unix_ms(c.client.env().clock.now() - 9h));
  c.put_into_store(0, test::lines(old_ms, 0, 10, "web", 1));
  c.put_into_store(0, test::lines(old_ms, 10, 10, "debug", 2));
  c.consume();
  running_transfer t(c.world, c.client, c.url(0), 100h);
  t.start();
  c.world.run_for(30s);
  CHECK(t.other->lines.size() == 20);
  log.set_keep_rules({{168h, {}}, {{"debug", {1h, {}}}}});
  c.world.run_for(2min);
  REQUIRE(log.segments() == 1);
  c.put_into_store(0, test::lines(old_ms, 20, 10, "web", 3));
  c.world.run_for(1min);
  CHECK(t.other->lines.size() == 30);
  CHECK(repeated(*t.other) == 0);
}

TEST_CASE("B4: an output neither skips nor repeats lines when partitions move to the bucket",
          "[node]") {
  bucket_cluster c(1);
  c.start_cluster();
  const auto move = [&c](std::uint64_t ago, const std::string& word) {
    c.send_hour(0, c.hour() - ago, 10, word);
    REQUIRE(c.soon([&] { return !c.hours_on_disk(0).empty(); }));
    REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty(); }, 20min));
  };
  move(70, "before");
  running_transfer t(c.world, c.host(0), "http://" + c.host(0).ip() + ":7650", 100h);
  t.start();
  c.world.run_for(30s);
  CHECK(t.other->lines.size() == 10);
  move(60, "meanwhile");
  CHECK(t.other->lines.size() == 20);
  // Moving a partition does not change its digest, so nothing is read again.
  const std::size_t reads = c.requests("GET", "hours/");
  c.world.run_for(1min);
  CHECK(c.requests("GET", "hours/") == reads);

  t.stop();
  move(60, "late");
  t.start();
  c.world.run_for(1min);
  CHECK(t.other->lines.size() == 30);
  CHECK(repeated(*t.other) == 0);
}
