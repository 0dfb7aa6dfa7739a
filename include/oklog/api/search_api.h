// /store/search: how a search is understood (query/search.h). It reads no data.
#pragma once

#include <string>

#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

void add_search_route(http::router& routes);

// Whether the node at this base URL knows search=. Errors: those of the connection.
env::awaitable<result<bool>> knows_search(http::client by, std::string node);

}  // namespace oklog::api
