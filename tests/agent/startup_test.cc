// Tests what an agent's API reports while the agent opens its spool on a slow disk.
#include <catch2/catch.hpp>

#include "node/one_node.h"
#include "oklog/input/lines.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

class starting_agent {
 public:
  explicit starting_agent(duration disk_delay) {
    host_.set_pool_delay(disk_delay, disk_delay);
    node::forward_config config;
    config.targets.push_back({"nobody", 7652, env::lookup_kind::system});
    config.api = env::endpoint{"0.0.0.0", 7660};
    config.spool = "/spool";
    const env::environment env = node::with_loss_log(host_.env(), config);
    auto text = std::make_shared<typed_input::text>(world.loop());
    std::vector<std::unique_ptr<input::input>> inputs;
    inputs.push_back(
        std::make_unique<input::line_input>(env, std::make_unique<typed_input>(text), ""));
    forwarder_.emplace(env, config, std::move(inputs));
    running_.spawn(run());
  }
  ~starting_agent() {
    speed_up_disk();
    forwarder_->stop();
    world.run_until([this] { return running_.size() == 0; }, world_patience);
  }

  answer get(std::string path) { return world.run(fetch(std::move(path))); }
  void speed_up_disk() { host_.set_pool_delay(1ms, 1ms); }

  sim::world world{1};

 private:
  awaitable<void> run() { (void)co_await forwarder_->run(); }
  awaitable<answer> fetch(std::string path) {
    http::client client(client_.env());
    std::string url = "http://agent:7660" + path;
    auto response = co_await client.get(std::move(url));
    REQUIRE(response);
    const auto body = co_await response->read_all(1 << 20);
    REQUIRE(body);
    answer out;
    out.status = response->status();
    out.body = *body;
    co_return out;
  }

  sim::host& host_ = world.add_host("agent");
  sim::host& client_ = world.add_host("client");
  std::optional<node::forwarder> forwarder_;
  env::task_group running_{world.loop()};
};

}  // namespace

TEST_CASE("The first status of a starting agent lists its spool and its inputs", "[node]") {
  starting_agent agent(200ms);
  const answer status = agent.get("/-/status");
  CHECK(status.status == 200);
  CHECK_THAT(status.body, Catch::Contains("\"/spool\"") && Catch::Contains("standard input"));
  CHECK(agent.world.elapsed() < 3s);
}

TEST_CASE("A starting agent is healthy, but not ready until its spool is open", "[node]") {
  starting_agent agent(1min);
  CHECK(agent.get("/-/healthy").status == 200);
  for (const char* path : {"/-/ready", "/-/status"}) {
    INFO(path);
    const answer refused = agent.get(path);
    CHECK(refused.status == 503);
    CHECK_THAT(refused.body, Catch::Contains("still opening its spool"));
  }
  agent.speed_up_disk();
  agent.world.run_for(1min);
  CHECK(agent.get("/-/ready").status == 200);
  CHECK(agent.get("/-/status").status == 200);
}

}  // namespace oklog::node_test
