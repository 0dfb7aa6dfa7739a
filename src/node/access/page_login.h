// Routes with which the page exchanges a token for a read-only session (access/page_session.h), and
// ends it.
//
//   POST /-/login    Authorization: Bearer TOKEN     200, the cookie, and the client
//   GET /-/login                                     200, the client; 401: a token is needed
//   POST /-/logout                                   200, and no cookie
//
// The client: {"name":"ann","may":"read","topics":["web"] or "*","needs_token":true}
#pragma once

#include "node/access/authorizer.h"
#include "oklog/http/router.h"

namespace oklog::node {

// All outlive the router.
void add_login_routes(http::router& routes, authorizer& auth);

// The session (access/page_session.h) in the request's cookie.
std::optional<std::string_view> page_cookie(const http::request& r);
// The Set-Cookie header that stores `value`, or deletes the cookie if `value` is empty.
std::string leave_page_cookie(std::string_view value, duration age, bool by_tls);

}  // namespace oklog::node
