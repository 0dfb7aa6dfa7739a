#include "oklog/api/search_api.h"

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/base/error_cause.h"
#include "oklog/query/search.h"
#include "oklog/query/warnings.h"

namespace oklog::api {
namespace {

env::awaitable<result<>> handle_search(const http::request& r, http::responder& out) {
  CO_TRY_LET(const bool exact, parse_exact_case(r.param("case").value_or("any")));
  const auto described = describe_search(r.param("search").value_or(""), exact);
  if (!described) {
    const error_cause cause{"search_too_large"};
    co_return with_cause(described.error(), cause);
  }
  const std::string body = with_warnings(*described + "\n", with_own_parameters(r, {}));
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

}  // namespace

void add_search_route(http::router& routes) {
  add_route(routes, http::method::get, "/store/search", handle_search);
}

env::awaitable<result<bool>> knows_search(http::client by, std::string node) {
  const auto answer = co_await open_call(by, get_request(node + "/store/search"));
  if (!answer && answer.error().code != errc::not_found) co_return answer.error();
  co_return answer.has_value();
}

}  // namespace oklog::api
