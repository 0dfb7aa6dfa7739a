// Serves a route of Loki's read API: reads its request, and words its errors as the clients expect.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "features/loki/routes/request.h"
#include "oklog/env/clock.h"
#include "oklog/http/router.h"

namespace oklog::api::loki {

// As http::handler, but the message of an error may repeat parts of the request.
using read_handler = std::function<env::awaitable<result<>>(const request&, http::responder&)>;

// `path` is in the list of routes, with GET and usually POST. `clock` outlives the router.
http::route& add_read_route(http::router& routes, std::string_view path, const env::clock& clock,
                            read_handler handle);

// The same for a handler that takes `bound` first, as with add_route().
template <class Handler, class... Bound>
http::route& add_read_route(http::router& routes, std::string_view path, const env::clock& clock,
                            Handler handle, Bound... bound) requires(sizeof...(Bound) > 0) {
  return add_read_route(routes, path, clock, std::bind_front(handle, std::move(bound)...));
}

}  // namespace oklog::api::loki
