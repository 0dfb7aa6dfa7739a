// The routes under /-/drop, which list, try out and change rules. Loop thread only.
#pragma once

#include "features/drop/node/drop_feature.h"

namespace oklog::node {

// Both outlive the router.
void add_drop_routes(http::router& routes, const node_core& core, const drop_feature& feature);

}  // namespace oklog::node
