// Finds out how the command line can sign in to a cluster.
#pragma once

#include <string>

#include "oklog/env/env.h"

namespace oklog::cmd {

struct login_settings {
  std::string issuer;
  std::string client_id;
  std::string scopes;
};

// Fails with advice for the user if the node at `base` does not support `oklog login`.
env::awaitable<result<login_settings>> request_login_settings(env::environment env,
                                                              std::string base);

}  // namespace oklog::cmd
