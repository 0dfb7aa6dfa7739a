// What the labels and topics of a whole cluster cost. Loop thread only.
#pragma once

#include <string>

#include "node/query/local_data.h"
#include "oklog/query/line_costs.h"

namespace oklog::node {

// Asks every ingester about its unconsumed records, then one store about each partition. If copies
// differ, the fullest one counts. Never fails: the coverage says who is missing. For `name` see
// line_costs; `memory` is the limit of each search on this node.
env::awaitable<said_costs> gather_costs(env::environment env, const membership& members,
                                        local_data& local, query q, std::string name,
                                        std::size_t memory);
// The same for whole streams, in the spans of `axis`. said_costs::streams is never null.
env::awaitable<said_costs> gather_streams(env::environment env, const membership& members,
                                          local_data& local, query q, histogram_axis axis,
                                          std::size_t memory);

}  // namespace oklog::node
