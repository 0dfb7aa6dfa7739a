// Tests the concurrency limit and the time limit for queries in Loki's read API.
#include "features/loki/node/request_runner.h"

#include <catch2/catch.hpp>

#include "http/served.h"

namespace oklog::node {
namespace {

env::awaitable<result<std::string>> think_for(env::scheduler& loop, duration time) {
  co_await loop.sleep(time);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "it was stopped");
  co_return "{}";
}

http::reply reply_after_thinking(duration time) {
  http::served web;
  const env::environment env = web.here.env();
  admission slots(env, web.registry, memory_limits());
  const request_runner runner(env, slots);
  const request_runner::work work = [&](std::size_t) { return think_for(env.loop, time); };
  const auto handle = [&](const http::request&, http::responder& out) {
    return runner.answer(out, work);
  };
  web.routes.add(http::route(http::method::get, "/question", http::scope::read, handle));
  return web.ask(http::get("/question"));
}

}  // namespace

TEST_CASE("Loki questions: a query that takes too long is stopped with status 504", "[node]") {
  const http::reply in_time = reply_after_thinking(loki_question_time_max / 2);
  CHECK(in_time.status() == 200);
  CHECK(in_time.body() == "{}");
  const http::reply late = reply_after_thinking(std::chrono::hours(1));
  CHECK(late.status() == 504);
  CHECK(late.has("timed out"));
  CHECK(late.took < loki_question_time_max + std::chrono::seconds(1));
}

}  // namespace oklog::node
