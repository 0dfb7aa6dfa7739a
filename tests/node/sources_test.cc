// Tests how a result's per-host coverage is computed from agents' reports. This code does no I/O.
#include "node/coverage/sources.h"

#include <catch2/catch.hpp>

using namespace oklog;
using namespace oklog::node;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t noon_ms = 1'795'262'400'000;  // 2026-11-21T12:00:00Z
constexpr boot_time noon_boot{1000h};

wall_time past_noon(duration d) {
  return from_unix_ms(noon_ms) + d;
}

struct told_book {
  holdings_table book;

  // Records a report, received `ago`, that the host has delivered its lines up to noon + `until`.
  void say(const std::string& host, duration until, std::uint64_t lines = 0, duration ago = 1s,
           std::vector<std::string> topics = {"web"}) {
    session::holdings h{host + "-1", host, noon_ms, 0, lines, std::move(topics), false, false};
    h.until_ms = static_cast<std::uint64_t>(unix_ms(past_noon(until)));
    book.hear({h, ulid{}, noon_boot - ago});
  }
  source_coverage ask(const query& q) const {
    return sources_of(q, hosts_of(q, book, noon_boot), past_noon(0s));
  }
  source_coverage ask(const parameters& params = {}) const {
    return ask(parse_query(params, past_noon(0s)).value());
  }
};

}  // namespace

TEST_CASE(
    "sources: a disconnected host is reported separately and does not make the other hosts appear "
    "to be behind",
    "[node]") {
  told_book b;
  for (int i = 0; i < 212; ++i) b.say("n" + std::to_string(i), -1s * (1 + i % 3));
  b.say("web7", -20min, 1208, 20min);
  const source_coverage s = b.ask();
  CHECK(s.hosts == 213);
  CHECK(s.complete == 212);
  CHECK(s.until == past_noon(-3s));
  CHECK_FALSE(s.to_the_end);
  REQUIRE(s.holding.size() == 1);
  CHECK(s.holding[0] == source_coverage::holder{"web7", 1208, past_noon(-20min), true});
}

TEST_CASE("sources: a host with several agents is only as up to date as its slowest agent",
          "[node]") {
  told_book b;
  b.say("web1", -1s);
  b.say("web2", -5min);
  CHECK(b.ask().until == past_noon(-1s));
  CHECK(b.ask().complete == 1);

  session::holdings second{"another", "web1", noon_ms, 0, 3, {"web"}, false, false};
  b.book.hear({second, ulid{}, noon_boot});
  const source_coverage s = b.ask();
  CHECK(s.hosts == 2);
  CHECK(s.until == past_noon(-5min));
  REQUIRE(s.holding.size() == 1);
  CHECK(s.holding[0] == source_coverage::holder{"web1", 3, std::nullopt, false});
}

TEST_CASE(
    "sources: a query's time range is complete once every host has delivered all its lines up to "
    "the end of the range",
    "[node]") {
  told_book b;
  b.say("web1", -1s);
  b.say("web2", -20min, 5, 20min);
  const std::string end = format_rfc3339(past_noon(-30min));
  const source_coverage s = b.ask({{"from", "2h"}, {"to", end}});
  CHECK(s.complete == 2);
  CHECK(s.to_the_end);
  CHECK(s.until == past_noon(-30min));
  CHECK(s.holding.empty());
}

TEST_CASE("sources: only the hosts that the query could match are counted", "[node]") {
  told_book b;
  b.say("web1", -1s);
  b.say("db1", -20min, 5, 20min, {"db"});
  CHECK(b.ask({{"topic", "web"}}).hosts == 1);
  CHECK(b.ask({{"topic", "web"}}).holding.empty());
  CHECK(b.ask().holding.size() == 1);
  CHECK_FALSE(b.ask().late);
  CHECK(b.ask({{"where", "host!=db1"}}).holding.empty());
  const source_coverage alone = b.ask({{"where", "host=db1"}});
  CHECK(alone.hosts == 1);
  CHECK(alone.until == past_noon(-20min));
  CHECK(alone.late);
  CHECK(alone.lags());
  CHECK(alone.late_hosts == std::vector<std::string>{"db1"});
  CHECK(b.ask({{"topic", "web"}}).late_hosts.empty());
  CHECK(b.ask({{"where", "host~^web"}}).hosts == 1);
  CHECK(b.ask({{"where", "status=500"}}).hosts == 2);
  CHECK(b.ask({{"where", "env=prod"}}).hosts == 2);
  CHECK(b.ask({{"topic", "mail"}}).hosts == 0);
}

TEST_CASE(
    "sources: for a token limited to certain topics, only agents known to send those topics are "
    "counted",
    "[node]") {
  told_book b;
  b.say("web1", -1s);
  session::holdings any{"many-1", "many", noon_ms, noon_ms, 0, {"db"}, true, false};
  b.book.hear({any, ulid{}, noon_boot});
  query q = parse_query({{"topic", "web"}}, past_noon(0s)).value();
  CHECK(b.ask(q).hosts == 2);
  q.without_totals = true;
  CHECK(b.ask(q).hosts == 1);
}

TEST_CASE(
    "sources: if many hosts have undelivered lines, the result names the hosts that are furthest "
    "behind",
    "[node]") {
  told_book b;
  for (int i = 0; i < 20; ++i) b.say("ok" + std::to_string(i), -1s);
  for (int i = 0; i < 9; ++i) b.say("cut" + std::to_string(i), -1min * (i + 1), 7, 1min);
  const source_coverage s = b.ask();
  REQUIRE(s.holding.size() == source_coverage::named_max);
  CHECK(s.holding.front().host == "cut8");
  CHECK(s.more == 4);
}

TEST_CASE("sources: if most hosts are late, the result names those that are furthest behind",
          "[node]") {
  told_book b;
  b.say("ok", -1s);
  for (int i = 0; i < 5; ++i) b.say("cut" + std::to_string(i), -1min - 1s * i, 0, 1min);
  const source_coverage s = b.ask();
  CHECK(s.holding.empty());
  CHECK(s.late_hosts == std::vector<std::string>{"cut4", "cut3", "cut2"});
}

TEST_CASE("sources: an agent that stopped cleanly is not counted until it returns", "[node]") {
  told_book b;
  b.say("web1", -1s);
  session::holdings gone{"web1-1", "web1", noon_ms + 10, noon_ms, 0, {}, false, true};
  b.book.hear({gone, ulid{}, noon_boot});
  CHECK(b.ask().hosts == 0);
  gone.at_ms += 10;
  gone.leaving = false;
  b.book.hear({gone, ulid{}, noon_boot});
  CHECK(b.ask().hosts == 1);
}

TEST_CASE(
    "sources: an agent is no longer tracked if it has not reported for a day or the table of "
    "agents is full",
    "[node]") {
  told_book b;
  b.say("web1", -1s, 0, 23h);
  b.say("web2", -1s, 0, 25h);
  b.book.forget_silent(noon_boot);
  CHECK(b.ask().hosts == 1);
  for (std::size_t i = 0; i < holdings_table::agents_max; ++i) b.say("n" + std::to_string(i), -1s);
  CHECK(b.book.all().size() == holdings_table::agents_max);
  CHECK_FALSE(b.book.all().contains("web1-1"));
}

TEST_CASE("sources: an agent's report can be serialised by one node and parsed by another",
          "[node]") {
  const ulid by = ulid::make(7, 8, 9);
  const session::holdings h{"web1-1", "web 1", noon_ms, noon_ms - 5, 3, {"web"}, false, false};
  const std::string line = format(received_backlog{h, by, noon_boot - 5s}, noon_boot);
  REQUIRE(line.ends_with('\n'));
  const auto read = parse_heard_holdings(line.substr(0, line.size() - 1), noon_boot + 1h);
  REQUIRE(read);
  CHECK(read->by == by);
  CHECK(read->heard == noon_boot + 1h - 5s);
  CHECK(format(read->said) == format(h));
  for (const char* wrong : {"", "x", "x y", "x y z", "HELD agent=a", "01 -5 HELD agent=a"}) {
    CHECK_FALSE(parse_heard_holdings(wrong, noon_boot));
  }
}
