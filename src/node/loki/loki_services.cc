#include "node/loki/loki_services.h"

namespace oklog::node {

loki_services::loki_services(env::environment env, query_services& queries)
    : env_(env),
      runner_(env, queries.slots),
      logs_(env, runner_, queries.matches, queries.streams, queries.slots) {}

void loki_services::add_routes([[maybe_unused]] http::router& routes) {}

}  // namespace oklog::node
