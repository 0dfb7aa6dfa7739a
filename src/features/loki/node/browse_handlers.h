// Serves Loki's requests for streams, fields and patterns. Use it only on the event loop thread.
#pragma once

#include "features/loki/node/request_runner.h"
#include "features/loki/routes/loki_browse_api.h"
#include "node/query/query_services.h"

namespace oklog::node {

class browse_handlers final : public api::loki::browse_service {
 public:
  // `runner` and `queries` must outlive this object.
  browse_handlers(env::environment env, const request_runner& runner, query_services& queries)
      : env_(env), runner_(runner), queries_(queries) {}

  // This object must outlive `routes`. REQUIRES: the node has a store.
  void add_routes(http::router& routes);

  env::awaitable<result<>> answer_streams(const api::loki::streams_request& q,
                                          http::responder& out) override;
  env::awaitable<result<>> answer_fields(const api::loki::fields_request& q,
                                         http::responder& out) override;
  env::awaitable<result<>> answer_patterns(const api::loki::patterns_request& q,
                                           http::responder& out) override;

 private:
  env::awaitable<result<std::string>> list_streams(const api::loki::streams_request& q,
                                                   std::size_t memory);
  env::awaitable<result<std::string>> detect_fields(const api::loki::fields_request& q,
                                                    std::size_t memory);

  env::environment env_;
  const request_runner& runner_;
  query_services& queries_;
};

}  // namespace oklog::node
