// The refusal of a search, in one line that is safe on a terminal.
#pragma once

#include <string>

#include "oklog/env/env.h"
#include "oklog/http/client.h"

namespace oklog::cmd {

// "the store answered 400: " and its sentence; or what to do about a token or a proxy.
env::awaitable<std::string> refusal(env::environment env, http::client_response& r);

}  // namespace oklog::cmd
