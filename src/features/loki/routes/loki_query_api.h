// Declares the Loki routes that run a LogQL query: query, query_range, tail and their legacy forms
// under /api/prom.
#pragma once

#include <cstddef>
#include <cstdint>

#include "features/loki/logql/answers/line_json.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/routes/loki_question.h"
#include "oklog/env/clock.h"
#include "oklog/http/router.h"

namespace oklog::api::loki {

inline constexpr std::size_t lines_max = 5000;  // The maximum number of lines in a result.

struct log_query_request {
  asker by = {};
  logql::log_query lines = {};
  time_range range = {};
  std::size_t limit = 0;
  bool forward = false;    // If true, the oldest lines come first.
  duration interval = {};  // Lines that follow the previous line sooner than this are omitted.
  logql::line_encoding encoding = logql::line_encoding::flat;
};

struct tail_request {
  log_query_request history;  // Selects stored lines, newest first.
  duration delay = {};   // How long new lines are buffered so that they can be sorted.
};

struct metric_request {
  asker by;
  logql::metric expression;
  logql::evaluation_times times;  // For a range query, these are multiples of the step.
};

// The node's interface for these routes. Each call either responds through `out` or returns an
// error to send. Callers must run on the event loop thread and await the call immediately.
class log_service {
 public:
  virtual ~log_service() = default;
  virtual env::awaitable<result<>> answer_logs(const log_query_request& q,
                                               http::responder& out) = 0;
  // `upgrade` must be a valid WebSocket upgrade request.
  virtual env::awaitable<result<>> tail(const tail_request& q, const http::request& upgrade,
                                        http::responder& out) = 0;
};

class metric_service {
 public:
  virtual ~metric_service() = default;
  virtual env::awaitable<result<>> answer_metric(const metric_request& q, http::responder& out) = 0;
};

// The services and `clock` must outlive the router.
void add_query_routes(http::router& routes, log_service& logs, metric_service& metrics,
                      const env::clock& clock);

}  // namespace oklog::api::loki
