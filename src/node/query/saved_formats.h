// Chooses the log formats that a new drop rule or erasure previews and then saves (rules K59, E21).
#pragma once

#include <string>
#include <vector>

#include "node/cluster/new_formats.h"
#include "node/query/query_services.h"

namespace oklog::node {

// Returns the current definitions that can affect `q` or the values of `grouping_field`.
//
// An older node cannot apply definitions. While the cluster has one, the result is empty if no line
// in the query's topics and time range has a format. Otherwise, this fails with `invalid`, as it
// does if the query names an unknown format.
env::awaitable<result<std::vector<std::string>>> definitions_to_save(const query_services& queries,
                                                                     const new_formats& nodes,
                                                                     query q,
                                                                     std::string grouping_field);

}  // namespace oklog::node
