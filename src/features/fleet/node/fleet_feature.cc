#include "features/fleet/node/fleet_feature.h"

#include "node/notices.h"
#include "node/query/query_services.h"

namespace oklog::node {

fleet_feature::fleet_feature(const node_core& core)
    : core_(core),
      manager_(core.env, core.members, core.documents, core.auth, core.queries.local,
               core.registry) {
  manager_.add_kinds();
}

env::awaitable<result<>> fleet_feature::open() {
  co_await manager_.open(core_.home);
  co_return result<>{};
}

void fleet_feature::add_routes(http::router& routes) {
  api::add_fleet_routes(routes, manager_, core_.env.loop);
}

void fleet_feature::add_status(api::node_status& s) const {
  add_notices(s.attention, "fleet_problem", manager_.attention());
}

}  // namespace oklog::node
