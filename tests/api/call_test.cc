// Tests how HTTP error responses are parsed and converted to errors.
#include "oklog/api/call.h"

#include <array>
#include <catch2/catch.hpp>

#include "testing/sim/world.h"

namespace oklog::api::calls {
namespace {

using Catch::Contains;

constexpr std::array<refusal_rule, 2> rules{
    {{404, errc::not_found}, {507, errc::no_space, "it has no room"}}};

error error_for(unsigned status, const std::string& body, const http::header_list& headers = {}) {
  sim::world world(1);
  const env::environment env = world.add_host("client").env();
  const http::response_head head{status, headers};
  const call_terms terms{
      .rules = rules, .other_4xx = errc::invalid, .unknown_route = errc::io, .feature = "tea"};
  return error_of(world.run(read_refusal(env, head, body)), terms);
}

}  // namespace

TEST_CASE(
    "call: an HTTP error response is converted to an error that quotes the first line of the body",
    "[api]") {
  CHECK(error_for(404, "no such alert\nmore").code == errc::not_found);
  CHECK(error_for(404, "no such alert\nmore").what == "no such alert");
  CHECK(error_for(507, "full").what == "it has no room");
  CHECK(error_for(400, "bad\x1b[2J").code == errc::invalid);
  CHECK(error_for(400, "bad\x1b[2J").what == "bad\\x1b[2J");
  CHECK(error_for(400, "").what == "it responded with status 400");
  CHECK(error_for(503, "starting").code == errc::unavailable);
  CHECK(error_for(503, "starting").what == "it responded with status 503: starting");
}

TEST_CASE("call: the client recognizes an unknown-route error from both current and older nodes",
          "[api]") {
  for (const error& e : {error_for(404, "reworded", {{"X-Oklog-Refusal", "unknown_route"}}),
                         error_for(404, "there is nothing at this path\n"), error_for(405, "")}) {
    CHECK(e.code == errc::io);
    CHECK_THAT(e.what, Contains("older version that does not support tea"));
  }
}

TEST_CASE("call: an error has the code and values that the node sent, whatever its message is",
          "[api]") {
  const error reworded = error_for(
      400, "reworded",
      {{"X-Oklog-Refusal", "unknown_parameter"}, {"X-Oklog-Refusal-Values", "name=once"}});
  const error of_older_node = error_for(400, "an erasure does not take 'once'\n");
  for (const error& e : {reworded, of_older_node, with_context("n2", reworded)}) {
    CHECK(cause_value(e, causes::unknown_parameter, "name") == "once");
    REQUIRE(e.cause != nullptr);
    CHECK(e.cause->is_remote);
  }
  CHECK(error_for(400, "something else").cause == nullptr);
}

TEST_CASE("call: an error page from a proxy is reported as a proxy error rather than a node error",
          "[api]") {
  for (const error& e : {error_for(404, "Not here", {{"Content-Type", "text/html; charset=utf-8"}}),
                         error_for(404, "<html>\n<body>")}) {
    CHECK(e.code == errc::unavailable);
    CHECK(e.what == "a proxy in front of the store responded with status 404");
  }
  CHECK(error_for(400, "<x is no time", {{"Content-Type", "text/plain"}}).what == "<x is no time");
}

}  // namespace oklog::api::calls
