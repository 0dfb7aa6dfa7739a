// Serves LogQL metric queries. The engine runs each range aggregation on this node or the cluster,
// and the plan combines the resulting tables. Use this class only on the event loop thread.
#pragma once

#include <memory>
#include <string>

#include "features/loki/node/request_runner.h"
#include "features/loki/routes/loki_query_api.h"
#include "node/query/match_sources.h"

namespace oklog::node {

class metric_queries final : public api::loki::metric_service {
 public:
  // `runner` and `matches` must outlive this object.
  metric_queries(env::environment env, const request_runner& runner, const match_sources& matches,
                 std::shared_ptr<table_memory> budget)
      : env_(env), runner_(runner), matches_(matches), budget_(std::move(budget)) {}

  env::awaitable<result<>> answer_metric(const api::loki::metric_request& q,
                                         http::responder& out) override;

 private:
  class job;

  env::environment env_;
  const request_runner& runner_;
  const match_sources& matches_;
  std::shared_ptr<table_memory> budget_;
};

}  // namespace oklog::node
