#include "server/query_delay.h"

#include <memory>
#include <optional>

namespace oklog::node {
namespace {

constexpr duration query_delay_max = std::chrono::seconds(2);
constexpr duration query_delay_step = std::chrono::milliseconds(20);

struct query_delay {
  env::environment env;
  const document_keeper& documents;
  // All queries share one deadline, so that they are not slow if the documents never arrive.
  std::optional<boot_time> deadline;
};

env::awaitable<result<>> handle_after_delay(query_delay& delay, const http::handler& handle,
                                            const http::request& r, http::responder& out) {
  if (!delay.deadline) delay.deadline = delay.env.clock.boot() + query_delay_max;
  while (!delay.documents.caught_up() && delay.env.clock.boot() < *delay.deadline) {
    co_await delay.env.loop.sleep(query_delay_step);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the request was cancelled");
  }
  co_return co_await handle(r, out);
}

}  // namespace

void delay_queries_until_caught_up(env::environment env, const document_keeper& documents,
                                   http::router& routes) {
  const auto delay = std::make_shared<query_delay>(query_delay{env, documents, std::nullopt});
  for (http::route& route : routes.routes()) {
    if (route.needs != http::scope::read || route.path.starts_with("/-/")) continue;
    route.handle = [delay, handle = std::move(route.handle)](const http::request& r,
                                                             http::responder& out) {
      if (delay->documents.caught_up()) return handle(r, out);
      return handle_after_delay(*delay, handle, r, out);
    };
  }
}

}  // namespace oklog::node
