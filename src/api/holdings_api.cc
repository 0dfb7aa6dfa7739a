#include "oklog/api/holdings_api.h"

#include <utility>

#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

constexpr duration holdings_wait = std::chrono::seconds(2);

}  // namespace

void add_holdings_route(http::router& routes, std::function<std::string(bool silent)> told) {
  add_route(routes, http::method::get, "/ingest/_holdings",
            [told = std::move(told)](const http::request& r, http::responder& out) {
              return out.send_text(200, told(r.param("silent") == "1"));
            });
}

backlog_client::backlog_client(env::environment env) : client_(env, peer_timeouts(holdings_wait)) {}

env::awaitable<result<std::string>> backlog_client::ask(std::string api, bool silent) {
  const std::string url = http::url_of(api, "/ingest/_holdings") + (silent ? "?silent=1" : "");
  const call_terms terms{.bytes_max = holdings_bytes_max};
  co_return co_await call(client_, get_request(url), terms);
}

}  // namespace oklog::api
