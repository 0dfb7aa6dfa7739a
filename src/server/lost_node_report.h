// Records in the loss log that an operator has declared a node lost.
#pragma once

#include "node/cluster/membership.h"
#include "node/store/storer.h"

namespace oklog::node {

// Does nothing if the roster shows that no line was lost with the node.
void report_lost_node(const env::environment& env, storer& st, const membership& members,
                      const ulid& id);

}  // namespace oklog::node
