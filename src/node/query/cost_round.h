// Computes the log volume of labels and topics across the cluster. Loop thread only.
#pragma once

#include <string>

#include "node/query/local_data.h"
#include "oklog/query/line_costs.h"

namespace oklog::node {

// Queries every ingester, then one store for each version of each partition. Every value is listed,
// but a line that is in two places may be counted twice. Failed nodes appear in the coverage.
// `memory` limits each local search. For `name`, see line_costs.
env::awaitable<said_costs> gather_costs(env::environment env, const membership& members,
                                        local_data& local, query q, std::string name,
                                        std::size_t memory);
// Like gather_costs(), but by stream and time bucket. said_costs::streams is never null.
env::awaitable<said_costs> gather_streams(env::environment env, const membership& members,
                                          local_data& local, query q, histogram_axis axis,
                                          std::size_t memory);

}  // namespace oklog::node
