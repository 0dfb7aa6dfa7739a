// Answers "what changed?" for the whole cluster: counts all lines, lets the judge choose some for a
// closer look, and has it judge both. Loop thread only.
#pragma once

#include "features/changes/report.h"
#include "features/changes/request.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct query_services;

// `memory` is that of the query's slot, which the caller holds. Errors: invalid; busy, if other
// questions leave no memory; cancelled.
env::awaitable<result<changes::report>> find_changes(env::environment env, query_services& queries,
                                                     changes::request asked, std::size_t memory);

}  // namespace oklog::node
