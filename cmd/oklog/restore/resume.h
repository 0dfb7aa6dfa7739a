// `oklog restore resume` previews the effects of resuming a restored cluster, and then resumes it.
#pragma once

#include <string>

#include "oklog/env/env.h"

namespace oklog::cmd {

struct resume_options {
  std::string store = "localhost:7650";
  bool old_cluster_gone = false;
  bool allow_erased_lines = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
};

// Returns the exit code. `options.store` must be a base URL.
env::awaitable<int> resume_cluster(env::environment env, resume_options options);

}  // namespace oklog::cmd
