// Delays the first queries after a start until the node has the cluster's documents, because the
// custom log formats among them decide which fields a line has.
#pragma once

#include "node/documents/document_keeper.h"
#include "oklog/http/router.h"

namespace oklog::node {

// Must be called after all routes have been added. `documents` must outlive the router.
void delay_queries_until_caught_up(env::environment env, const document_keeper& documents,
                                   http::router& routes);

}  // namespace oklog::node
