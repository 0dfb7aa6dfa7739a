// The web UI uses these routes to exchange a token for a read-only session, and to log out (see
// access/page_session.h).
//
//   POST /-/login    Given "Authorization: Bearer TOKEN", sets the cookie and describes the client.
//   GET /-/login     Describes the client, or returns 401 if a token is required.
//   POST /-/logout   Ends the session on every node, and deletes the cookie.
//
// The description is {"name":"ann","may":"read","topics":["web"] or "*","needs_token":true}.
#pragma once

#include <string>
#include <vector>

#include "node/access/authorizer.h"
#include "oklog/http/router.h"

namespace oklog::node {

// `auth` must outlive the router.
void add_login_routes(http::router& routes, authorizer& auth);

// Returns true if the client was identified by the cookie of a sign-in with single sign-on.
bool has_renewable_session(const http::request& r);
// Adds a Set-Cookie header for each string.
void set_cookies(http::responder& out, const std::vector<std::string>& cookies);

}  // namespace oklog::node
