// What a person is told who searched and found nothing.
#pragma once

#include <string>

#include "cmd/oklog/query/request.h"
#include "oklog/base/time.h"

namespace oklog::cmd {

// Which time was searched, by this machine's clock.
std::string found_nothing(const query_options& o, wall_time now);

// Prints the node's reason (query/no_match.h) on stderr, if it has one. Also suggests -from if the
// default time range was searched.
env::awaitable<void> say_why_nothing(const char* verb, query_session& s);
// The same for files. Returns exit_failed.
env::awaitable<int> say_why_files_have_nothing(env::environment e, query_options o);

}  // namespace oklog::cmd
