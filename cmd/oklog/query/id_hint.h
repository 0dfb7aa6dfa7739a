// Suggests a faster query after a search for an ID has read blocks that the index could not skip.
#pragma once

#include <string>
#include <string_view>

#include "cmd/oklog/query/options.h"
#include "oklog/query/coverage.h"

namespace oklog::cmd {

// Returns the hint, or an empty string if none would help. `first_records` is the beginning of the
// response, which may end in the middle of a record. It is empty if the query returned no lines.
std::string id_hint(const query_options& options, const query_stats& stats,
                    std::string_view first_records);

}  // namespace oklog::cmd
