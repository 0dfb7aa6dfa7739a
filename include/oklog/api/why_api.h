// /store/why: why a question finds nothing (query/no_match.h). It reads through /store/query and
// /store/labels, with the rights of whoever asks.
#pragma once

#include "oklog/http/router.h"

namespace oklog::api {

// How long a client should wait for the answer.
inline constexpr duration why_patience = std::chrono::seconds(4);

void add_why_route(http::router& routes, env::environment env);

}  // namespace oklog::api
