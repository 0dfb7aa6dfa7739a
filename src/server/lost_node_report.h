// Records in the loss log that an operator has declared a node lost.
#pragma once

#include <vector>

#include "node/cluster/membership.h"
#include "node/store/storer.h"
#include "oklog/loss/entry.h"

namespace oklog::node {

// Does nothing if the roster shows that no line was lost with the node.
void report_lost_node(const env::environment& env, storer& st, const membership& members,
                      const ulid& id);

// Removes the entries of nodes that have since come back with their lines.
void remove_returned_nodes(const cluster::roster& known, std::vector<loss::entry>& losses);

}  // namespace oklog::node
