// Implements `oklog status -losses` and `oklog status -dismiss`. Each function prints its result
// and returns the exit code.
#pragma once

#include <string>

#include "cmd/oklog/status/status_screen.h"

namespace oklog::cmd {

int list_losses(const cluster_status& s, bool as_json);
// `status` is the agent's response to /-/status.
int list_agent_losses(const ordered_json& status, bool as_json);

// `base` is the URL of a node, and `kind` may be "all". An empty `subject` selects all subjects.
env::awaitable<int> dismiss_losses(env::environment env, std::string base, std::string kind,
                                   std::string subject, bool as_json);

}  // namespace oklog::cmd
