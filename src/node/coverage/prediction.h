// Predicts which nodes would be missing from a query over all data, and what an operator can do
// about them. This code does no I/O and does not contact other nodes.
#pragma once

#include "node/coverage/verdict.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// Predicts coverage, assuming that all running nodes return complete results unless they are in
// `unreachable`, which maps their IDs to errors. `own_damage` describes any data that this node's
// store cannot read.
coverage predict_coverage(const accounting& who, const std::vector<std::string>& own_damage = {},
                          const std::map<ulid, std::string>& unreachable = {});

// Returns a notice for each stopped node that queries would miss. The notice advises the operator
// to start the node, forget it, accept the loss or wait.
std::vector<api::notice> missing_member_notices(const accounting& who);

// Returns a notice for each down store whose replication factor exceeds that of all running stores.
// The higher factor stays in effect until that store is removed from the roster.
std::vector<api::notice> absent_factor_notices(const accounting& who);

// If no store is missing, puts a warning whose remedy applies in place of `too_few_stores`.
void explain_store_shortage(const accounting& who, std::vector<api::notice>& warnings);

}  // namespace oklog::node
