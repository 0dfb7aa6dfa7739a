// Answers Loki's question about patterns. Loop thread only.
#pragma once

#include <string>

#include "features/loki/routes/loki_browse_api.h"
#include "node/query/match_sources.h"
#include "node/query/table_budget.h"

namespace oklog::node {

// Counts all lines by their shapes, then reads some of them to see how the shapes are written in
// whole lines. Returns the JSON. The arguments outlive it. Error: cancelled.
env::awaitable<result<std::string>> search_patterns(env::environment env,
                                                    const match_sources& matches,
                                                    const api::loki::patterns_question& q,
                                                    std::size_t memory, table_budget& tables);

}  // namespace oklog::node
