// Handles the requests that other nodes send while they coordinate a query (api/part_api.h,
// api/pin_api.h). The ingester and the store are queried separately. Loop thread only.
#pragma once

#include <optional>

#include "node/ingest/live.h"
#include "node/query/admission.h"
#include "node/query/local_data.h"
#include "node/query/pins.h"
#include "oklog/api/part_api.h"
#include "oklog/api/pin_api.h"

namespace oklog::node {

class peer_queries final : public api::part_service, public api::pin_service {
 public:
  peer_queries(env::environment env, local_data& local, admission& slots, live_feed& live,
               const membership& members, metrics_registry& registry)
      : env_(env),
        local_(local),
        slots_(slots),
        live_(live),
        members_(members),
        pins_(env.random, registry) {}

  env::awaitable<void> answer_part(api::part_ask what, api::half h, http::responder& out) override;
  env::awaitable<void> answer_near(api::part_ask what, api::half h, std::vector<neighbour_ask> asks,
                                   http::responder& out) override;
  env::awaitable<void> answer_costs(api::part_ask what, api::half h, std::string name,
                                    http::responder& out) override;
  env::awaitable<void> answer_live(query q, api::late_request late, http::responder& out) override;
  // REQUIRES: the node has a store.
  env::awaitable<void> answer_pin(api::pin_ask what, http::responder& out) override;

 private:
  struct accepted {
    query_gate::pass pass;
    pins::snapshot pin;  // Holding this marks the pin as in use.
    pinned_data held;
  };
  // Sets query::erased. Returns nullopt if it has sent an error response.
  env::awaitable<std::optional<accepted>> accept(api::part_ask& what, api::half h,
                                                 http::responder& out);
  // Sets `body` to the response of answer_costs(), and notifies `finished`.
  env::awaitable<void> count_costs(const api::part_ask& request, const pinned_data& held,
                                   std::string name, std::optional<std::string>& body,
                                   env::event& finished);

  env::environment env_;
  local_data& local_;
  admission& slots_;
  live_feed& live_;
  const membership& members_;
  pins pins_;
  std::size_t streams_ = 0;
};

}  // namespace oklog::node
