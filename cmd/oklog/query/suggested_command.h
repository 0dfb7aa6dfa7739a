// Turns the correction for an empty result (query/no_match.h) into a command that the user can run.
#pragma once

#include <string>

#include "cmd/oklog/query/options.h"
#include "oklog/query/no_match.h"

namespace oklog::cmd {

// Returns the user's command with the correction applied, quoted for a shell. Returns "" if an
// environment variable sets a flag that the correction replaces.
std::string suggested_command(const flags& f, const query_options& o, const no_match_answer& why);

}  // namespace oklog::cmd
