// Works out what a rule would have taken of the last hour. Loop thread only.
#pragma once

#include "features/drop/drop_api.h"
#include "node/feature.h"

namespace oklog::node {

// It takes a query's slot for `out`. Errors: busy, cancelled.
env::awaitable<result<drop::plan>> preview_drop(const node_core& core, drop::terms what,
                                                http::responder& out);

}  // namespace oklog::node
