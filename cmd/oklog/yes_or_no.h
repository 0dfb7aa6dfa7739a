// Asks the person at the terminal before something is changed.
#pragma once

#include <string>

#include "oklog/env/scheduler.h"

namespace oklog::cmd {

// Whether standard input and stderr are terminals.
bool can_ask_person();
// Prints "QUESTION [y/N] " on stderr, and waits for a line.
env::awaitable<bool> person_agrees(env::scheduler& loop, std::string question);

}  // namespace oklog::cmd
