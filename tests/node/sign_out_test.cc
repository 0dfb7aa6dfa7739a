// Tests that a sign-out ends a web UI session on every node, and that no other session is affected.
#include <catch2/catch.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "node/access/sign_out_list.h"
#include "node/one_node.h"
#include "node/rights.h"
#include "node/whole_nodes.h"
#include "oklog/document/document.h"

namespace oklog::sign_out_test {
namespace {

using namespace node_test;
using namespace std::chrono_literals;
using node::session_identity;
using node::sign_out_list;

constexpr std::uint8_t ann = 1;
constexpr std::uint8_t bob = 2;
constexpr std::uint8_t ops = 3;
const wall_time dawn = from_unix_ms(1'800'000'000'000);

awaitable<answer> send_from(env::environment client_env, http::client_request request) {
  http::client client(client_env);
  answer reply;
  const auto response = co_await client.send(std::move(request));
  if (response) reply.status = response->status();
  if (response) reply.headers = response->headers();
  co_return reply;
}

awaitable<void> send_and_expect_200(env::environment client_env, http::client_request request) {
  const answer reply = co_await send_from(client_env, std::move(request));
  CHECK(reply.status == 200);
}

// The cookies in these tests have the form NAME=VALUE.
struct guarded_cluster : whole_nodes {
  explicit guarded_cluster(std::size_t count, std::uint64_t seed = 1) : whole_nodes(count, seed) {
    const std::string access = by_token("ann read *", ann) + by_token("bob read *", bob) +
                               by_token("ops admin *", ops) + "everyone watch * open\n";
    for (std::size_t i = 0; i < count; ++i) {
      host(i).disk().plant_file("keys", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE=\n");
      host(i).disk().plant_file("access", access);
      config[i].gossip.keyring = "keys";
      config[i].access.file = "access";
    }
  }
  void form() {
    start_all();
    REQUIRE(all_see(config.size()));
    world.run_for(30s);
  }

  http::client_request request(std::size_t i, http::method method, const std::string& target,
                               http::header_list headers) {
    http::client_request made;
    made.method = method;
    made.url = "http://" + host(i).ip() + ":7650" + target;
    made.headers = std::move(headers);
    return made;
  }
  answer ask(std::size_t i, http::method method, const std::string& target,
             http::header_list headers) {
    return world.run(send_from(client_env(), request(i, method, target, std::move(headers))));
  }
  std::string sign_in(std::size_t i, std::uint8_t token) {
    const std::string cookie =
        ask(i, http::method::post, "/-/login", bearer(token)).header("Set-Cookie");
    REQUIRE_FALSE(cookie.empty());
    return cookie.substr(0, cookie.find(';'));
  }
  answer sign_out(std::size_t i, const std::string& cookie) {
    return ask(i, http::method::post, "/-/logout", {{"Cookie", cookie}});
  }
  // Returns the number of running nodes that accept the cookie.
  std::size_t accepting(const std::string& cookie) {
    std::size_t nodes = 0;
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (!runs(i)) continue;
      const unsigned status =
          ask(i, http::method::get, "/documents/search", {{"Cookie", cookie}}).status;
      REQUIRE((status == 200 || status == 401));
      nodes += status == 200 ? 1 : 0;
    }
    return nodes;
  }
};

}  // namespace

TEST_CASE("K79: a sign-out survives restarts, and reaches a node that was down", "[node]") {
  guarded_cluster c(3);
  c.form();
  const std::string ended = c.sign_in(0, ann);
  const std::string other = c.sign_in(0, ann);
  c.kill(2);
  CHECK(c.accepting(ended) == 2);
  CHECK(c.sign_out(1, ended).status == 200);
  CHECK(c.accepting(ended) == 0);
  c.kill(0);
  c.kill(1);
  REQUIRE(c.start(0));
  CHECK(c.accepting(ended) == 0);
  REQUIRE(c.start(2));
  c.world.run_for(5s);
  CHECK(c.accepting(ended) == 0);
  CHECK(c.accepting(other) == 2);
  CHECK(c.accepting(c.sign_in(2, ann)) == 2);
  CHECK(c.ask(0, http::method::get, "/documents/signouts", bearer(ops)).status == 404);
}

TEST_CASE("K79: simultaneous sign-outs on different nodes all take effect", "[node]") {
  guarded_cluster c(5, GENERATE(1U, 2U, 3U));
  c.form();
  const std::string kept = c.sign_in(0, ann);
  std::vector<std::string> cookies;
  std::vector<awaitable<void>> sign_outs;
  for (std::size_t i = 0; i < 30; ++i) {
    cookies.push_back(c.sign_in(0, ann));
    sign_outs.push_back(send_and_expect_200(
        c.client_env(),
        c.request(i % 5, http::method::post, "/-/logout", {{"Cookie", cookies.back()}})));
  }
  c.world.run(env::all(c.world.loop(), std::move(sign_outs)));
  c.world.run_for(5s);
  for (std::size_t i = 0; i < 5; ++i) c.kill(i);
  REQUIRE(c.start(4));
  for (const std::string& cookie : cookies) CHECK(c.accepting(cookie) == 0);
  CHECK(c.accepting(kept) == 1);
}

TEST_CASE("K79: a sign-out survives a network partition that outlasts the document's history",
          "[node]") {
  guarded_cluster c(3);
  c.form();
  const std::string kept = c.sign_in(0, ann);
  std::vector<std::string> cookies{c.sign_in(0, ann)};
  c.cut({0, 1}, {2});
  c.world.run_for(1min);
  CHECK_FALSE(c.sign_out(2, cookies[0]).header("X-Oklog-Warning").empty());
  for (std::size_t i = 0; i < document::versions_kept + 5; ++i) {
    cookies.push_back(c.sign_in(0, ann));
    c.sign_out(i % 2, cookies.back());
  }
  CHECK(c.accepting(cookies[0]) == 2);
  c.world.net().heal();
  REQUIRE(c.all_see(3, "alive", 2min));
  c.world.run_for(10s);
  for (const std::string& cookie : cookies) CHECK(c.accepting(cookie) == 0);
  CHECK(c.accepting(kept) == 3);
}

TEST_CASE("K79: an admin ends one user's sessions, and a node with a slow clock starts a new one",
          "[node]") {
  guarded_cluster c(2);
  c.form();
  c.host(1).step_wall_clock(-20s);
  const std::string anns = c.sign_in(0, ann);
  const std::string bobs = c.sign_in(0, bob);
  const auto end = [&c](const std::string& user, std::uint8_t token) {
    return c.ask(0, http::method::post, "/-/sessions/end?user=" + user, bearer(token)).status;
  };
  CHECK(end("ann", bob) == 403);
  CHECK(end("", ops) == 400);
  CHECK(c.accepting(anns) == 2);
  CHECK(end("Ann", ops) == 200);
  CHECK(c.accepting(anns) == 0);
  CHECK(c.accepting(bobs) == 2);
  CHECK(c.accepting(c.sign_in(1, ann)) == 2);
}

TEST_CASE("K79: a user who reaches the limit on sign-outs loses all their sessions", "[node]") {
  guarded_cluster c(2);
  c.form();
  const std::string anns = c.sign_in(0, ann);
  const std::string bobs = c.sign_in(0, bob);
  for (std::size_t i = 0; i < sign_out_list::user_entries_max; ++i) {
    CHECK(c.accepting(anns) == 2);
    c.sign_out(i % 2, c.sign_in(0, ann));
  }
  CHECK(c.accepting(anns) == 0);
  CHECK(c.accepting(bobs) == 2);
  CHECK(c.accepting(c.sign_in(0, ann)) == 2);
}

TEST_CASE("K79: sessions use the old cookie until every node is upgraded, and then stay valid",
          "[node]") {
  guarded_cluster c(2);
  c.config[1].reads = cluster::all_formats & ~cluster::sign_outs_format;
  c.form();
  const std::string ended = c.sign_in(0, ann);
  CHECK(ended.starts_with("oklog="));
  c.sign_out(0, ended);
  const std::string again = c.sign_in(0, ann);  // This happens within the same second.
  const std::string bobs = c.sign_in(0, bob);
  c.stop(1);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(30s);
  CHECK(c.accepting(ended) == 0);
  CHECK(c.accepting(again) == 2);
  CHECK(c.accepting(bobs) == 2);
  CHECK(c.sign_in(0, ann).starts_with("oklog-"));
}

TEST_CASE("K79: a sign-out is remembered for longer than its session could last") {
  const session_identity session{"ann", "1", dawn};
  sign_out_list list;
  list.end(session, dawn + 1h);
  list = sign_out_list::parse(list.to_json());
  list.prune(dawn + 12h + 59min);
  CHECK(list.has_ended(session));
  list.prune(dawn + 13h + 1min);
  CHECK(list.to_json() == sign_out_list().to_json());
}

TEST_CASE("K79: a full list ends further sessions instead of forgetting a sign-out") {
  const std::size_t users = GENERATE(std::size_t{10}, std::size_t{300});
  sign_out_list list;
  for (std::size_t i = 0; i < 300; ++i) {
    list.end({std::to_string(i % users), std::to_string(i), dawn + std::chrono::seconds(i)}, dawn);
  }
  const sign_out_list before = list;
  CHECK(list.shrink());
  CHECK(list.includes(before));
  CHECK(list.to_json().size() < 40 * sign_out_list::entries_max);
  CHECK(list.has_ended({"stranger", "1", dawn}) == (users > sign_out_list::entries_max));
  CHECK_FALSE(list.has_ended({"0", "later", dawn + 300s}));
}

TEST_CASE("K79: invalid entries in a list of sign-outs end no session") {
  for (const char* text : {"", "[]", R"({"ended":[1]})", R"({"ended":{"":"soon"}})",
                           R"({"ended":{"":-1}})", R"({"ended":{"":18000000000000000000}})"}) {
    CHECK_FALSE(sign_out_list::parse(text).has_ended({"ann", "1", dawn}));
  }
}

}  // namespace oklog::sign_out_test
