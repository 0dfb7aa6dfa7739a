// What operators and their machines ask: health, readiness, metrics, membership, and the page.
//
//   /-/healthy, /health   200 while the process lives
//   /-/ready              200 when it serves, 503 with the reason while it does not
//   /metrics              Prometheus
//   POST /-/forget?name=ID   a store that is dead, or has left, will not come back: this one waits
//                         no longer before its copies are made anew. With &accept-loss all miss
//                         that member no more; what only it held is given up. 404, 409 it is
//                         alive, 400
//   POST /-/drain[?cancel]   the store takes no new data, and drops all that others have copies of;
//                         /-/status shows the progress. `cancel` puts it back into service. 200
//                         once that is on its disk, else 503
//   /store/_clusterstate, /ingest/_clusterstate   JSON, in the form of Go's OK Log
//   /ui/                  the page, from the binary; / leads to it (elastic_api.h)
#pragma once

#include <functional>
#include <string>

#include "oklog/base/metrics.h"
#include "oklog/cluster/member.h"
#include "oklog/http/router.h"

namespace oklog::api {

// All that is passed outlives the router. `not_ready` says why not, or is empty.
void add_health_routes(http::router& routes, const std::function<std::string()>& not_ready);
void add_metrics_route(http::router& routes, std::function<std::string()> metrics);
void add_cluster_route(http::router& routes, std::string path,
                       std::function<std::vector<cluster::member>()> members);
// Success: on this node's disk. Errors: not_found, conflict (it is alive, or this node has no store
// and so no roster).
using forget_fn = std::function<env::awaitable<result<>>(ulid, bool accept_loss)>;
void add_forget_route(http::router& routes, forget_fn forget);
// Success: on this store's disk.
using drain_fn = std::function<env::awaitable<result<>>(bool on)>;
void add_drain_route(http::router& routes, drain_fn drain);
void add_page_routes(http::router& routes);

// In the form of Go's OK Log; `members` begins with the node that answers.
std::string cluster_state_json(const std::vector<cluster::member>& members);

}  // namespace oklog::api
