// Supports running as a container's main process, whose health check is another process.
#pragma once

#include <functional>

#include "oklog/env/env.h"

namespace oklog::env {

// The image sets this variable, because its process is not always process 1 (docker run --init).
inline constexpr const char* container_variable = "OKLOG_IN_CONTAINER";

// Returns true in oklog's image, and in process 1 of any other container.
bool in_container();

// In a container, makes the event loop respond to check_container_process() whenever it runs. The
// check fails while `has_started` returns false. If a container has several oklog processes, only
// the first one responds.
void respond_to_health_checks(
    environment env, std::function<bool()> has_started = [] { return true; });

// Succeeds if this container's oklog process has started and its event loop responds. This needs
// none of that process's settings or credentials. It blocks for at most four seconds.
result<> check_container_process();

}  // namespace oklog::env
