// Tests which senders may send lines to a node, to which topics, and under which sender name.
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "node/access/sender_pace.h"
#include "node/one_node.h"
#include "node/rights.h"
#include "node/session_peer.h"

namespace oklog::sender_test {

using namespace node_test;
using namespace std::chrono_literals;

namespace {

constexpr std::uint8_t agents = 1, web_agents = 2, ann = 3, ops = 4, stranger = 5, slow = 6;

const std::string file = by_token("agents write *", agents) +
                         by_token("web-agents write web", web_agents) +
                         by_token("ann read *", ann) + by_token("ops admin *", ops) +
                         by_token("slow write *", slow, " limit=1MB/s");

// A node that uses the given text as its access file.
struct guarded_node : one_node {
  explicit guarded_node(const std::string& text) {
    config.access.file = "access";
    host.disk().plant_file("access", text);
  }
  std::string found(const std::string& parameters) {
    return ask(http::method::get, query_target(parameters), bearer(ops)).body;
  }
  std::string from_here(const std::string& topics) const {
    return "old write " + topics + " from:" + client.ip() + "\n";
  }
};

std::string greeting(std::uint8_t who, const std::string& more) {
  return "OKLOG/2 token=" + token_of(who) + " " + more + "\n";
}

}  // namespace

TEST_CASE("access: plain text lines are accepted only from addresses listed in the access file",
          "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  session_peer refused(n.world, n.client.env(), n.fast());
  REQUIRE(refused.say("secret\n"));
  CHECK(refused.hears("ERR 401 "));
  refused.end();
  CHECK_FALSE(refused.closes());  // A clean close would imply that the line was stored.
  CHECK(refused.over());
  CHECK(n.found("").empty());
  n.host.disk().plant_file("access", file + n.from_here("default"));
  n.world.run_for(30s);
  CHECK(n.send(n.fast(), "hello\n"));
  CHECK(n.send(n.durable(), "again\n"));
  CHECK(n.found("count=1") == "2\n");
  CHECK(n.found("count=1&where=sender%3Dold") == "2\n");
}

TEST_CASE(
    "access: an ingest port refuses plain text lines from a sender that may not write to the "
    "port's topic",
    "[node]") {
  guarded_node n(file);
  n.host.disk().plant_file("access", file + n.from_here("web"));
  REQUIRE(n.start());
  session_peer p(n.world, n.client.env(), n.fast());
  REQUIRE(p.say("hello\n"));
  CHECK(p.hears("ERR 403 "));
  CHECK_FALSE(p.closes());
}

TEST_CASE("access: a line for a forbidden topic is dropped and counted", "[node]") {
  guarded_node n(file);
  n.host.disk().plant_file("access", file + n.from_here("web,db"));
  n.config.in.log.receive.mode = ingest::topic_mode::dynamic;
  REQUIRE(n.start());
  CHECK(n.send(n.fast(), "web one\nbilling two\ndb three\noklog-audit forged\n- no topic\nweb " +
                             std::string(3'000'000, 'x') + "\nbilling " +
                             std::string(3'000'000, 'y') + "\n"));
  CHECK(n.found("count=1&topic=web") == "4\n");  // The long line is split into three.
  CHECK(n.found("count=1&topic=db") == "1\n");
  for (const char* topic : {"billing", "default", "oklog-audit"}) {
    CHECK(n.found("count=1&q=forged&q=two&q=yyy&q=no+topic&topic=" + std::string(topic)) == "0\n");
  }
  const answer metrics = n.ask(http::method::get, "/metrics", bearer(ops));
  CHECK(metrics.body.find("oklog_ingest_forbidden_lines_total 4") != std::string::npos);
}

TEST_CASE("access: an agent session is authenticated by the token in its first message", "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  const auto said = [&](const std::string& words) {
    session_peer p(n.world, n.client.env(), n.durable());
    REQUIRE(p.say(words + "line\n"));
    p.end();
    n.world.run_until([&] { return p.over(); }, 1min);
    return p.heard();
  };
  CHECK(said(greeting(agents, "topic=web")).ends_with("ACK 1\n"));
  CHECK(said(greeting(stranger, "topic=web")).starts_with("ERR 401 "));
  CHECK(said("OKLOG/2 topic=web\n").starts_with("ERR 401 "));
  CHECK(said(greeting(ann, "topic=web")).starts_with("ERR 403 "));
  CHECK(said(greeting(web_agents, "topic=web")).ends_with("ACK 1\n"));
  CHECK(said(greeting(web_agents, "topic=db")).starts_with("ERR 403 "));
  CHECK(said(greeting(web_agents, "")).starts_with("ERR 403 "));  // This uses the default topic.
  CHECK(said(greeting(agents, "topic=oklog-audit")).starts_with("ERR 403 "));
  CHECK(n.found("count=1") == "2\n");
  for (const sim::log_line& l : n.host.log()) CHECK(l.text.find("oklog_") == l.text.npos);
}

TEST_CASE(
    "access: an agent may send lines only to its permitted topics, and the lines are labelled with "
    "its name",
    "[node]") {
  guarded_node n(file + by_token("db-agents write db", stranger));
  REQUIRE(n.start());
  const auto ms = static_cast<std::uint64_t>(unix_ms(n.host.env().clock.now()));
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(p.say(greeting(web_agents, "ack=durable enc=blocks")));
  REQUIRE(p.hears("OK "));
  REQUIRE(p.say("STREAM 1 topic=web label.host=web1 label.sender=root\n" +
                as_block(numbered_lines(ms, 1, 1, 3))));
  CHECK(p.hears("ACK 1\n"));
  CHECK(n.found("count=1&where=sender%3Dweb-agents") == "3\n");
  CHECK(n.found("count=1&where=sender%3Droot") == "0\n");
  session_peer other(n.world, n.client.env(), n.durable());
  REQUIRE(other.say(greeting(stranger, "ack=durable enc=blocks")));
  REQUIRE(other.hears("OK "));
  REQUIRE(other.say(announced(2) + as_block(numbered_lines(ms, 2, 1, 3))));
  CHECK(other.hears("NAK 1 403 "));
  CHECK(n.found("count=1") == "3\n");
}

TEST_CASE("access: a session ends soon after its token is removed from the access file", "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  session_peer p(n.world, n.client.env(), n.durable());
  REQUIRE(p.say(greeting(agents, "ack=durable topic=web") + "one\n"));
  CHECK(p.hears("ACK 1\n"));
  n.host.disk().plant_file("access", by_token("ops admin *", ops));
  n.world.run_for(30s);
  REQUIRE(p.say("two\n"));
  CHECK(p.hears("ERR 401 "));
  CHECK(n.found("count=1") == "1\n");
}

TEST_CASE("access: a sender that exceeds its rate limit is delayed, but other senders are not",
          "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  const boot_time begun = n.host.env().clock.boot();
  session_peer held(n.world, n.client.env(), n.durable());
  REQUIRE(held.say(greeting(slow, "ack=fast topic=web")));
  std::string lines;
  for (int i = 0; i < 80; ++i) lines += std::string(99'999, 'x') + "\n";
  REQUIRE(held.say(lines));
  session_peer free(n.world, n.client.env(), n.durable());
  REQUIRE(free.say(greeting(agents, "ack=fast topic=web") + "quick\n"));
  CHECK(free.hears("ACK 1\n", 1s));
  CHECK(held.hears("ACK 80\n"));
  const duration took = n.host.env().clock.boot() - begun;
  CHECK(took > 5s);
  CHECK(took < 12s);
  const auto status =
      nlohmann::json::parse(n.ask(http::method::get, "/-/status", bearer(ops)).body);
  REQUIRE(status["access"]["held_back"].size() == 1);
  CHECK(status["access"]["held_back"][0]["name"] == "slow");
}

TEST_CASE("access: the rate limiter allows a burst and then enforces its rate", "[node]") {
  node::sender_pace pace;
  const boot_time start(1h);
  pace.note(1000, 1000, start);
  CHECK(pace.wait(start) == 0s);
  pace.note(3000, 1000, start);
  CHECK(pace.wait(start) == 3s);
  CHECK(pace.wait(start + 3s) == 0s);
  CHECK(pace.held_bytes() == 3000);
}

TEST_CASE("access: only admins can read the audit log of queries and changes", "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  const auto as = [&](std::uint8_t who, http::method how, const std::string& target) {
    return n.ask(how, target, bearer(who));
  };
  for (int i = 0; i < 5; ++i) {
    CHECK(as(ann, http::method::get, query_target("topic=web")).status == 200);
  }
  CHECK(as(ops, http::method::post, "/-/drain?cancel").status == 200);
  n.host.disk().plant_file("access", file + open_line);
  n.world.run_for(2min);
  const std::string audit = as(ops, http::method::get, query_target("topic=oklog-audit")).body;
  INFO(audit);
  const auto has = [&](std::string_view part) { return audit.find(part) != audit.npos; };
  CHECK(has(R"("did":"read","what":"/store/query","who":"ann","by":"token","from":")" +
            n.client.ip() + R"(","topics":["web"],"times":1})"));
  CHECK(has(R"("topics":["web"],"times":4})"));
  CHECK(has(R"("did":"admin","what":"/-/drain?cancel","who":"ops")"));
  CHECK(has(R"("did":"access")"));
  CHECK(as(ann, http::method::get, query_target("topic=oklog-audit")).body.empty());
  CHECK(as(ann, http::method::get, query_target("")).body.empty());
}

TEST_CASE("access: the web UI exchanges a token for a session cookie, and can log out", "[node]") {
  guarded_node n(file);
  REQUIRE(n.start());
  CHECK(n.get("/-/login").status == 401);
  CHECK(n.ask(http::method::post, "/-/login", bearer(stranger)).status == 401);
  const answer in = n.ask(http::method::post, "/-/login", bearer(ops));
  REQUIRE(in.status == 200);
  CHECK(nlohmann::json::parse(in.body)["name"] == "ops");
  const std::string cookie = in.header("Set-Cookie");
  CHECK(cookie.starts_with("oklog-"));
  CHECK(cookie.find("; HttpOnly; SameSite=Strict") != std::string::npos);
  CHECK(cookie.find(token_of(ops)) == std::string::npos);
  const http::header_list kept{{"Cookie", cookie.substr(0, cookie.find(';'))}};
  CHECK(n.ask(http::method::get, query_target(""), kept).status == 200);
  CHECK(n.ask(http::method::get, "/-/login", kept).status == 200);
  CHECK(n.ask(http::method::post, "/-/drain?cancel", kept).status == 401);
  const answer out = n.ask(http::method::post, "/-/logout", kept);
  CHECK(out.header("Set-Cookie").find("Max-Age=0") != std::string::npos);
  CHECK(n.ask(http::method::get, query_target(""), kept).status == 401);
}

TEST_CASE(
    "access: the status lists clients that have no token, and warns if access control is not "
    "configured",
    "[node]") {
  guarded_node closing(file + open_line);
  REQUIRE(closing.start());
  CHECK(closing.send(closing.fast(), "hello\n"));
  const auto status = nlohmann::json::parse(closing.get("/-/status").body);
  CHECK(status["access"]["open"] == false);
  CHECK(status["access"]["by_open_line"].dump().find(closing.client.ip()) != std::string::npos);
  CHECK(status["attention"].dump().find("'open' line") != std::string::npos);
  one_node open;
  REQUIRE(open.start());
  const auto all = nlohmann::json::parse(open.get("/-/status").body);
  CHECK(all["access"]["open"] == true);
  CHECK(all["notes"].dump().find("oklog token") != std::string::npos);
  CHECK(open.logged("oklog token"));
}

}  // namespace oklog::sender_test
