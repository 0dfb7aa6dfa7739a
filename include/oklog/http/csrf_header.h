// Names the header that the web UI adds to the requests of a user who signed in with single
// sign-on. Another site cannot add it, because nodes never approve a CORS preflight request.
#pragma once

#include <string_view>

namespace oklog::http {

inline constexpr std::string_view csrf_header = "X-Oklog-Csrf";

}  // namespace oklog::http
