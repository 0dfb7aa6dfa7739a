// Tests that the timestamps of pushed lines are replaced according to their topic's retention.
#include <catch2/catch.hpp>

#include "node/whole_nodes.h"

// This namespace prevents name clashes, because test files are compiled together.
namespace oklog::node_test::push_retention_tests {
namespace {

using namespace std::chrono_literals;

// Node 0 has the only store, and node 1 is only an ingester.
struct retention_cluster : whole_nodes {
  retention_cluster() : whole_nodes(2) {
    config[1].store = false;
    start_all();
    REQUIRE(all_see(2));
    keep("topic=gold&disk=90d");
    keep("topic=debug&disk=1d");
    world.run_for(2h);  // The shorter period is now in effect too.
  }

  void keep(const std::string& rule) {
    http::client_request request;
    request.method = http::method::put;
    request.url = "http://" + host(0).ip() + ":7650/-/keep?" + rule;
    const unsigned status = world.run(status_of_request(std::move(request)));
    REQUIRE(status == 200);
  }
  awaitable<unsigned> status_of_request(http::client_request request) {
    http::client client(client_env());
    auto sending = client.send(std::move(request));
    const auto response = co_await std::move(sending);
    co_return response ? response->status() : 0;
  }

  // Returns a Loki stream with two lines of the given age.
  std::string stream(const std::string& topic, duration age) {
    const std::int64_t ms = unix_ms(host(0).env().clock.now() - age);
    return R"({"stream":{"job":")" + topic + R"("},"values":[[")" + std::to_string(ms) +
           R"(000000","a"],[")" + std::to_string(ms + 1) + R"(000001","b"]]})";
  }
  void push(std::size_t node, const std::string& streams) {
    const std::string body = R"({"streams":[)" + streams + "]}";
    REQUIRE(post(node, "/loki/api/v1/push?topic=%7Bjob%7D", body) / 100 == 2);
  }

  // Waits until the lines are in the store, and describes the timestamps of a topic's lines.
  std::string timestamps(const std::string& topic) {
    world.run_for(20s);
    const auto count = [&](duration range) {
      const auto now = static_cast<std::uint64_t>(unix_ms(host(0).env().clock.now()));
      const auto from = static_cast<std::uint64_t>(unix_ms(host(0).env().clock.now() - range));
      return std::stoi(get(0, "/store/query?count=1&topic=" + topic +
                                  "&from=" + format(ulid::lowest(from)) +
                                  "&to=" + format(ulid::highest(now))));
    };
    const int replaced = count(10min);
    return std::to_string(count(100 * 24h) - replaced) + " kept, " + std::to_string(replaced) +
           " replaced";
  }
};

}  // namespace

TEST_CASE("pushed: each topic of a request has its own cutoff, and a retry creates no duplicates",
          "[node]") {
  retention_cluster c;
  const std::string streams = c.stream("gold", 20 * 24h) + "," + c.stream("web", 20 * 24h) + "," +
                              c.stream("shop", 3 * 24h) + "," + c.stream("debug", 3 * 24h);
  const std::size_t node = GENERATE(0U, 1U);
  c.push(node, streams);
  c.world.run_for(70s);
  c.push(node, streams);
  CHECK(c.timestamps("gold") == "2 kept, 0 replaced");
  CHECK(c.timestamps("web") == "0 kept, 2 replaced");
  CHECK(c.timestamps("shop") == "2 kept, 0 replaced");
  CHECK(c.timestamps("debug") == "0 kept, 2 replaced");
}

TEST_CASE("pushed: a changed retention rule applies to the next push", "[node]") {
  retention_cluster c;
  c.keep("topic=web&disk=30d");
  c.push(0, c.stream("web", 20 * 24h));
  CHECK(c.timestamps("web") == "2 kept, 0 replaced");
  // These lines would expire as soon as the shorter period takes effect.
  c.keep("topic=shop&disk=1d");
  c.push(0, c.stream("shop", 3 * 24h));
  CHECK(c.timestamps("shop") == "0 kept, 2 replaced");
}

TEST_CASE("pushed: an ingester that has just started uses the rules that were added in its absence",
          "[node]") {
  retention_cluster c;
  CHECK(c.stop(1) == 0);
  c.keep("topic=shop&disk=1d");
  c.keep("topic=web&disk=30d");
  c.world.run_for(2h);
  REQUIRE(c.start(1));
  c.push(1, c.stream("shop", 3 * 24h) + "," + c.stream("web", 20 * 24h) + "," +
                c.stream("other", 20 * 24h));
  CHECK(c.timestamps("shop") == "0 kept, 2 replaced");
  CHECK(c.timestamps("web") == "2 kept, 0 replaced");
  CHECK(c.timestamps("other") == "0 kept, 2 replaced");
}

}  // namespace oklog::node_test::push_retention_tests
