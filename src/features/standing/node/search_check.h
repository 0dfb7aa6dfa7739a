// An older node ignores search=, so it would run an alert or output on every line (rule K30).
#pragma once

#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "oklog/query/formats/format_set.h"

namespace oklog::node {

// Extends `check` to reject a query with search= while any node is too old to support it. Pausing a
// job is always allowed. `formats` must outlive the result.
document_keeper::check with_search_check(document_keeper::check check, const new_formats& formats);

// Rejects a job that names a log format which does not exist, or which an older node would ignore.
// This is not part of the check above, because `oklog config apply` may be about to add the format.
env::awaitable<result<>> check_log_format(std::string text, format_set known,
                                          const new_formats& formats);

}  // namespace oklog::node
