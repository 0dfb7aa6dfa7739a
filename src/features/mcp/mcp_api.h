// POST /mcp: the Model Context Protocol over its transport "Streamable HTTP".
#pragma once

#include "oklog/http/router.h"

namespace oklog::api {

// The tools ask the other routes of `routes`, with the rights of the client.
void add_mcp_route(http::router& routes, env::environment env);

}  // namespace oklog::api
