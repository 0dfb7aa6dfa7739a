// Handles arguments that people type because they know kubectl logs, stern, journalctl or a search
// box. A command that is valid in oklog keeps its meaning, and only gets a hint on stderr.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/query/request.h"

namespace oklog::cmd {

// Replaces other tools' flags in `args` with those of `oklog logs`, which `f` must already declare.
// If a flag has no equivalent, prints what to type instead and returns the exit code.
std::optional<int> translate_habits(const flags& f, std::vector<std::string>& args,
                                    query_options& o);

// Prints a hint for each flag that the user has probably given with another tool's meaning, such as
// grep's -v. Call complete() first.
void hint_at_other_meanings(const flags& f, const query_options& o);

// Suggests a flag for the first search word that looks like a condition, a regular expression or a
// query in another language. Returns true if one does.
bool hint_at_where(const std::string& verb, const std::vector<std::string>& words);

// Suggests -where if the option `possible_pod` matches the name of a pod that has stored lines.
env::awaitable<void> hint_at_pod(query_session& s);

}  // namespace oklog::cmd
