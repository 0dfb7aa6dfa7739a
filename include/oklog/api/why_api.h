// /store/why explains why a query has no results (see query/no_match.h). The route sends probe
// queries to /store/query and /store/labels with the client's own permissions.
#pragma once

#include "oklog/http/router.h"
#include "oklog/query/formats/format_set.h"

namespace oklog::api {

// How long a client should wait for /store/why to respond.
inline constexpr duration why_patience = std::chrono::seconds(4);

void add_why_route(http::router& routes, env::environment env, const format_set& formats);

}  // namespace oklog::api
