// Warns about configuration that a user probably expects a node or agent to read.
#pragma once

#include "cmd/oklog/config_flags.h"
#include "cmd/oklog/flags.h"
#include "oklog/env/env.h"

namespace oklog::cmd {

// Logs a warning for another command's -config variable, such as OKLOG_CONFIG on a node, and for
// the packaged service's file in /etc/oklog if a container has that file but does not read it.
void warn_of_ignored_config(env::environment env, const flags& f, const configured_words& given);

}  // namespace oklog::cmd
