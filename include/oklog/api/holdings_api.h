// Agents report their backlog of unsent lines to their ingester. The node that coordinates a query
// fetches these reports through this route.
//
//   GET /ingest/_holdings   Returns one line per agent that has reported to this ingester, with the
//                           agent's name, the report's age in milliseconds, and the HELD message
//                           (see docs/reference/protocol.md).
//   ?silent=1               Also includes all known agents that have stopped reporting, because
//                           their own ingester may be down or may have restarted.
#pragma once

#include <functional>
#include <string>

#include "oklog/http/client.h"
#include "oklog/http/router.h"

namespace oklog::api {

inline constexpr std::uint64_t holdings_bytes_max = std::uint64_t{64} << 20;

// `told` produces the response body. The router keeps this function for its whole lifetime.
void add_holdings_route(http::router& routes, std::function<std::string(bool silent)> told);

class backlog_client {
 public:
  explicit backlog_client(env::environment env);
  // Fetches the reports from the ingester at `api` ("host:port"). Fails with `not_found` if the
  // ingester is too old, or with `unavailable`, `timeout`, `closed`, `corruption` or `cancelled`.
  env::awaitable<result<std::string>> ask(std::string api, bool silent);

 private:
  http::client client_;
};

}  // namespace oklog::api
