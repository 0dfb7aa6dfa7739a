// Decides whether enough nodes have saved an erasure for it to be confirmed (rules E4 and E20).
// This code does no I/O.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "oklog/cluster/roster.h"

namespace oklog::node {

struct erasure_quorum {
  // Describes the unmet condition, as a clause that can follow "because". Empty if there is none.
  std::string shortfall;
  // The nodes that are running or may hold lines, and that have not saved the erasure.
  std::vector<ulid> lacking;

  bool reached() const { return shortfall.empty(); }
};

// `saved` holds the nodes that have the erasure on disk, and `running` holds the nodes that are up.
// Both include this node and any nodes without a store.
erasure_quorum count_erasure_quorum(const cluster::roster& roster, const std::set<ulid>& saved,
                                    const std::set<ulid>& running);

}  // namespace oklog::node
