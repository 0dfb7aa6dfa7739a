// Loki's routes for finding out what there is: labels, series, volumes, fields and patterns. And
// those with fixed answers, which clients ask for before they do anything else.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "features/loki/logql/browse/field_summary.h"
#include "features/loki/logql/browse/pattern_sampler.h"
#include "features/loki/logql/browse/stream_list.h"
#include "features/loki/routes/loki_query_api.h"
#include "oklog/env/clock.h"
#include "oklog/http/router.h"

namespace oklog::api::loki {

// Makes the JSON of an answer. It is called on the pool.
template <class Found>
using answer_maker =
    std::function<std::string(const Found& found, const std::vector<std::string>& warnings)>;

struct streams_question {
  asker by;
  query asked;
  std::vector<logql::pipeline> selectors;  // a stream must pass one of them
  histogram_axis axis;
  answer_maker<logql::stream_list> answer;
};

struct fields_question {
  log_question lines;            // whose fields are wanted
  logql::field_summary summary;  // empty, to be filled
  answer_maker<logql::field_summary> answer;
};

struct patterns_over_time {
  std::vector<logql::counted_pattern> patterns;
  histogram_axis axis;  // its spans begin at whole seconds
};

struct patterns_question {
  asker by;
  engine_query lines;
  logql::pipeline selector;
  duration step;
  answer_maker<patterns_over_time> answer;
};

// Spans that cover the query's time, and begin at multiples of their width.
histogram_axis axis_in_steps(const query& q, std::uint64_t width_ms);

// What the routes need of a node. Each call answers through `out`, or returns the error to send.
// The caller awaits it at once. Loop thread only.
class browse_service {
 public:
  virtual ~browse_service() = default;
  virtual env::awaitable<result<>> answer_streams(const streams_question& q,
                                                  http::responder& out) = 0;
  virtual env::awaitable<result<>> answer_fields(const fields_question& q,
                                                 http::responder& out) = 0;
  virtual env::awaitable<result<>> answer_patterns(const patterns_question& q,
                                                   http::responder& out) = 0;
};

// `service` and `clock` outlive the router.
void add_stream_routes(http::router& routes, browse_service& service, const env::clock& clock);
void add_line_routes(http::router& routes, browse_service& service, const env::clock& clock);
// `retention`: the longest time for which this store keeps any topic, at the moment.
void add_fixed_routes(http::router& routes, std::function<duration()> retention,
                      const env::clock& clock);

}  // namespace oklog::api::loki
