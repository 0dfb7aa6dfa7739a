// Implements -format and -formats for the commands that search lines.
#pragma once

#include <optional>
#include <string>

#include "cmd/oklog/query/request.h"

namespace oklog::cmd {

// Returns true if the search reads a field or the level of any line.
bool reads_fields(const query_options& o);

// On failure, the next two functions print the error and return the exit code. Both warn if -format
// has no effect.
std::optional<int> check_formats_for_node(const flags& f, const query_options& o);
// Reads the files of -formats, and checks the name that -format gives.
std::optional<int> read_formats_for_files(const flags& f, query_options& o, env::filesystem& fs);

// A node that knows no formats may still hold lines with a format, which newer agents have sent.
// Returns an error message if the result depends on such lines, or else "" (rule K32).
env::awaitable<std::string> check_older_node_formats(query_session& s);

}  // namespace oklog::cmd
