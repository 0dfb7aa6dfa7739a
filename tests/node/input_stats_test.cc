// Tests the statistics on the lines that each input has received and rejected.
#include "node/ingest/input_stats.h"

#include <catch2/catch.hpp>

#include "testing/sim/world.h"

namespace oklog::node {
namespace {

using namespace std::chrono_literals;

struct noted_inputs {
  sim::world world{1};
  metrics_registry registry;
  input_stats book{world.add_host("n1").env(), registry};

  api::input_status of(const std::string& name) {
    for (api::input_status& i : book.now()) {
      if (i.name == name) return std::move(i);
    }
    FAIL("no input " + name);
    return {};
  }
};

boot_time after(duration d) {
  return boot_time(1h + d);
}

}  // namespace

TEST_CASE("inputs: a rate is averaged over the last minute", "[node]") {
  recent_rate n;
  CHECK(n.per_second(after(0s)) == 0);
  n.add(50, after(0s));
  CHECK(n.per_second(after(0s)) == 50);
  CHECK(n.per_second(after(10s)) == 5);
  for (int s = 1; s < 600; ++s) n.add(10, after(s * 1s));
  CHECK(n.per_second(after(600s)) == Approx(10).epsilon(0.02));
  CHECK(n.per_second(after(630s)) < 6);
  CHECK(n.per_second(after(700s)) == 0);
  n.add(6, after(2h));
  CHECK(n.per_second(after(2h)) < 1);
}

TEST_CASE(
    "inputs: each input reports its senders, when it last received a line, and why lines were "
    "rejected",
    "[node]") {
  noted_inputs all;
  all.book.note_open("lines :7651");
  CHECK_FALSE(all.of("lines :7651").last);
  all.book.note("loki", {"web1"}, 3, 30);
  all.world.run_for(5s);
  all.book.note("loki", {"web2"}, 1, 10);
  all.book.note_refused("loki", {"web1"}, "a token is needed", rejection::whole, 2);
  all.world.run_for(2s);
  const api::input_status loki = all.of("loki");
  CHECK(loki.lines == 4);
  CHECK(loki.refused == 2);
  CHECK(loki.senders == 2);
  CHECK(loki.last == 2s);
  REQUIRE(loki.peers.size() == 2);
  CHECK(loki.peers[0].from == "web1");
  CHECK(loki.peers[0].error == "a token is needed");
  CHECK(loki.peers[0].error_ago == 2s);
  CHECK(loki.peers[0].last == 7s);
  CHECK(all.registry.text().find("oklog_input_lines_total{input=\"loki\"} 4") != std::string::npos);
}

TEST_CASE("inputs: an input counts a connection only while the connection is open", "[node]") {
  noted_inputs all;
  {
    tracked_sender one(all.book, "fluent :24224", {"10.0.0.7"});
    one.id().alias = "agents";
    one.note(1, 1);
    CHECK(all.of("fluent :24224").connected == 1);
  }
  CHECK(all.of("fluent :24224").connected == 0);
  CHECK(all.of("fluent :24224").peers.at(0).from == "agents");
}

TEST_CASE("inputs: the number of sender names that are tracked is limited, and old names expire",
          "[node]") {
  noted_inputs all;
  for (std::size_t i = 0; i < input_stats::peers_max + 500; ++i) {
    all.book.note("loki", {"pod-" + std::to_string(i) + std::string(1000, 'x')}, 1, 1);
  }
  CHECK(all.of("loki").senders == input_stats::peers_max + 1);
  CHECK(all.of("loki").lines == input_stats::peers_max + 500);
  CHECK(all.of("loki").peers.size() == input_stats::peers_told);
  all.world.run_for(input_stats::remembered);
  CHECK(all.of("loki").senders == 0);
  all.book.note("loki", {"pod"}, 1, 1);
  CHECK(all.of("loki").peers.at(0).from == "pod");
  for (int i = 0; i < 100; ++i) all.book.note("input " + std::to_string(i), {"web1"}, 1, 1);
  CHECK(all.book.now().size() == input_stats::inputs_max + 1);
  CHECK(all.of("others").lines > 0);
}

}  // namespace oklog::node
