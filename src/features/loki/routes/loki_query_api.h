// Loki's routes that take a LogQL query: query, query_range and tail, and their older forms under
// /api/prom.
#pragma once

#include <cstddef>
#include <cstdint>

#include "features/loki/logql/answers/line_json.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/routes/loki_question.h"
#include "oklog/env/clock.h"
#include "oklog/http/router.h"

namespace oklog::api::loki {

inline constexpr std::size_t lines_max = 5000;  // in an answer

struct log_question {
  asker by = {};
  logql::log_query lines = {};
  time_range range = {};
  std::size_t limit = 0;
  bool forward = false;    // the oldest lines first
  duration interval = {};  // leaves out lines that are closer than this to the previous one
  logql::line_encoding encoding = logql::line_encoding::flat;
};

struct tail_question {
  log_question history;  // the newest lines first
  duration delay = {};   // how long new lines are held back, to be put in order
};

struct metric_question {
  asker by;
  logql::metric expression;
  logql::evaluation_times times;  // of a range query: multiples of the step
};

// What the routes need of a node. Each call answers through `out`, or returns the error to send.
// The caller awaits it at once. Loop thread only.
class log_service {
 public:
  virtual ~log_service() = default;
  virtual env::awaitable<result<>> answer_logs(const log_question& q, http::responder& out) = 0;
  // `upgrade` is a valid request for a WebSocket.
  virtual env::awaitable<result<>> tail(const tail_question& q, const http::request& upgrade,
                                        http::responder& out) = 0;
};

class metric_service {
 public:
  virtual ~metric_service() = default;
  virtual env::awaitable<result<>> answer_metric(const metric_question& q,
                                                 http::responder& out) = 0;
};

// The services and `clock` outlive the router.
void add_query_routes(http::router& routes, log_service& logs, metric_service& metrics,
                      const env::clock& clock);

}  // namespace oklog::api::loki
