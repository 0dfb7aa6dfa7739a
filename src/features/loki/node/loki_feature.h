// Creates and connects the components of a node that serve Loki's read API.
#pragma once

#include "features/loki/node/browse_handlers.h"
#include "features/loki/node/log_query_handlers.h"
#include "features/loki/node/metric_queries.h"
#include "features/loki/node/request_runner.h"
#include "node/feature.h"
#include "node/query/query_services.h"

namespace oklog::node {

class loki_feature final : public feature {
 public:
  // `queries` must outlive this object.
  loki_feature(env::environment env, query_services& queries);

  void add_routes(http::router& routes) override;

 private:
  env::environment env_;
  request_runner runner_;
  log_query_handlers logs_;
  metric_queries metrics_;
  browse_handlers browsing_;
};

}  // namespace oklog::node
