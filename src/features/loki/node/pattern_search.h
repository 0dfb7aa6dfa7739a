// Serves Loki's `patterns` route. Use it only on the event loop thread.
#pragma once

#include <string>

#include "features/loki/routes/loki_browse_api.h"
#include "node/query/match_sources.h"
#include "node/query/table_budget.h"

namespace oklog::node {

// Counts lines by pattern, then samples whole lines to build LogQL patterns, and returns the JSON
// response. The arguments must outlive the coroutine. Fails with errc::cancelled if cancelled.
env::awaitable<result<std::string>> search_patterns(env::environment env,
                                                    const match_sources& matches,
                                                    const api::loki::patterns_request& q,
                                                    std::size_t memory, table_budget& tables);

}  // namespace oklog::node
