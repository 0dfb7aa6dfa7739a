// Serves Loki's log queries and live tails. Use it only on the event loop thread.
#pragma once

#include <map>
#include <string>

#include "features/loki/node/request_runner.h"
#include "features/loki/routes/loki_query_api.h"
#include "node/query/live_streams.h"
#include "node/query/match_sources.h"

namespace oklog::node {

// A client is identified by its token or, if it has none, by its address.
inline constexpr std::size_t tails_of_client_max = 10;

class log_query_handlers final : public api::loki::log_service {
 public:
  log_query_handlers(env::environment env, const request_runner& runner,
                     const match_sources& matches, live_streams& streams, admission& slots)
      : env_(env), runner_(runner), matches_(matches), streams_(streams), slots_(slots) {}

  env::awaitable<result<>> answer_logs(const api::loki::log_query_request& q,
                                       http::responder& out) override;
  env::awaitable<result<>> tail(const api::loki::tail_request& q, const http::request& upgrade,
                                http::responder& out) override;

 private:
  env::awaitable<result<std::string>> make_answer(const api::loki::log_query_request& q,
                                                  std::size_t memory);

  env::environment env_;
  const request_runner& runner_;
  const match_sources& matches_;
  live_streams& streams_;
  admission& slots_;
  std::map<std::string, std::size_t> tails_;  // The number of open tails per client.
};

}  // namespace oklog::node
