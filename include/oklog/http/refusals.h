// Defines the error codes that the HTTP server itself sends, even without access control.
#pragma once

#include <string_view>

#include "oklog/http/gate.h"

namespace oklog::http {

inline constexpr std::string_view refusal_header = "X-Oklog-Refusal";
// Holds the values that belong to the code, encoded like a query string.
inline constexpr std::string_view refusal_values_header = "X-Oklog-Refusal-Values";
// The error code for an unknown path, or for a method that the path does not support.
inline constexpr std::string_view unknown_route_code = "unknown_route";

inline constexpr refusal page_needs_token{403, "a token is required to make changes from a browser",
                                          "page_needs_token"};
inline constexpr refusal page_needs_known_host{
    403,
    "a browser can make changes only if it connects to this node by IP address, as localhost, or "
    "by a name listed in -api.host",
    "page_needs_known_host"};

}  // namespace oklog::http
