#include "features/loki/node/loki_feature.h"

namespace oklog::node {

loki_feature::loki_feature(env::environment env, query_services& queries)
    : env_(env),
      runner_(env, queries.slots),
      logs_(env, runner_, queries.matches, queries.streams, queries.slots),
      metrics_(env, runner_, queries.matches, queries.slots.tables().memory()),
      browsing_(env, runner_, queries) {}

void loki_feature::add_routes(http::router& routes) {
  api::loki::add_query_routes(routes, logs_, metrics_, env_.clock);
  browsing_.add_routes(routes);
}

}  // namespace oklog::node
