// Makes a node refuse requests that were meant for a node of another cluster, which had its address
// before it (rule K83). Until that cluster notices the loss, it sends lines and rules there.
#pragma once

#include "node/access/cluster_keys.h"
#include "node/cluster/membership.h"
#include "oklog/env/caller.h"
#include "oklog/env/env.h"
#include "oklog/http/router.h"

namespace oklog::node {

// Returns a header that lists `peer` and any other running nodes with its address. A signed request
// does not need this header, because its signature covers the recipient.
env::proof_header name_recipients(const membership& members, const cluster::member& peer);

// Must be called after all routes have been added. The other arguments must outlive the router.
void refuse_misdirected_requests(env::environment env, const membership& members,
                                 const cluster_keys& keys, http::router& routes);

}  // namespace oklog::node
