// An older node ignores search=, so it would run an alert or a transfer on every line (rule K30).
#pragma once

#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"

namespace oklog::node {

// `check`, which also refuses a question with search= while some node is older. Pausing is always
// allowed. `formats` outlives the result.
document_keeper::check with_search_check(document_keeper::check check, const new_formats& formats);

}  // namespace oklog::node
