// `oklog query -list FILE app.log`: the report of list_report.h for text files. The files take the
// place of hosts, and the times are those that the lines themselves have.
#pragma once

#include "cmd/oklog/query/file_grep.h"
#include "cmd/oklog/query/options.h"

namespace oklog::cmd {

// Searches, and prints the report. Returns the exit code.
env::awaitable<int> list_in_files(env::environment e, const query_options& o, grep_task task);

}  // namespace oklog::cmd
