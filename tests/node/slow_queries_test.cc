// Tests which queries a node logs as slow. explain_test.py checks the entries of
// every kind of query.
#include "node/query/slow_queries.h"

#include <catch2/catch.hpp>

#include "node/one_node.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

constexpr const char* slow_queries_metric = "oklog_store_slow_queries_total";

std::vector<std::string> slow_entries(one_node& n) {
  std::vector<std::string> entries;
  for (const sim::log_line& line : n.host.log()) {
    if (line.text.find("a query was slow") != std::string::npos) entries.push_back(line.text);
  }
  return entries;
}

}  // namespace

TEST_CASE("slow queries: a query is logged only if it exceeds a threshold that is not zero",
          "[node]") {
  const bool switched_on = GENERATE(true, false);
  one_node n;
  n.config.st.slow_query = switched_on ? 1s : 0s;
  REQUIRE(n.start());
  REQUIRE(n.send(n.durable(), "user=hunter2 paid\n"));
  CHECK(n.lines("q=hunter2").size() == 1);
  CHECK(slow_entries(n).empty());

  n.host.set_pool_delay(2s, 2s);
  CHECK(n.lines("q=hunter2&where=user%3Dhunter2").size() == 1);
  n.host.set_pool_delay(1ms, 1ms);
  n.world.run_for(5s);
  CHECK(n.number(slow_queries_metric) == (switched_on ? 1 : 0));
  REQUIRE(slow_entries(n).size() == (switched_on ? 1U : 0U));
  CHECK(n.logged("fields=user terms=2 matches=1 ") == switched_on);
  CHECK(!n.logged("hunter2"));
}

TEST_CASE("slow queries: waiting for a client or for new lines does not count", "[node]") {
  one_node n;
  n.config.st.slow_query = 5s;
  n.world.net().set_window(4096);
  REQUIRE(n.start());
  REQUIRE(n.send(n.durable(), joined(std::vector<std::string>(2000, std::string(200, 'x')))));
  auto pager = n.connect({n.host.ip(), 7650});
  n.write(*pager, "GET " + query_target("") + " HTTP/1.1\r\nHost: node\r\n\r\n");
  auto follower = n.connect({n.host.ip(), 7650});
  n.write(*follower, "GET /store/stream?from=1h&q=absent HTTP/1.1\r\nHost: node\r\n\r\n");
  n.world.run_for(30s);
  CHECK(n.number("oklog_store_streams") == 1);
  pager.reset();
  follower.reset();
  n.world.run_for(10s);
  CHECK(n.number("oklog_api_clients_gone_total") >= 1);
  CHECK(n.number(slow_queries_metric) == 0);
}

TEST_CASE("slow queries: the log is rate-limited, and reports how many entries it left out",
          "[node]") {
  one_node n;
  n.config.st.slow_query = 1ns;
  REQUIRE(n.start());
  REQUIRE(n.send(n.durable(), "a line\n"));
  constexpr unsigned most = node::slow_query_log::entries_per_minute;
  for (unsigned i = 0; i < most + 3; ++i) REQUIRE(n.lines().size() == 1);
  CHECK(slow_entries(n).size() == most);
  CHECK(n.number(slow_queries_metric) == most + 3);

  n.world.run_for(1min);
  REQUIRE(n.lines().size() == 1);
  n.world.run_for(1s);
  CHECK(slow_entries(n).size() == most + 1);
  CHECK(n.logged("not_logged=3"));
}
