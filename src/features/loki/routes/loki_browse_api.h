// Declares Loki's discovery routes for labels, series, volumes, fields and patterns, as well as the
// routes with fixed responses that clients request before anything else.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "features/loki/logql/browse/field_summary.h"
#include "features/loki/logql/browse/pattern_sampler.h"
#include "features/loki/logql/browse/stream_list.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/loki_query_api.h"
#include "oklog/env/clock.h"
#include "oklog/http/router.h"

namespace oklog::api::loki {

// Builds the JSON response. It is called on the thread pool.
template <class Found>
using response_builder =
    std::function<std::string(const Found& found, const warning_list& warnings)>;

struct streams_request {
  asker by;
  query asked;
  std::vector<logql::pipeline> selectors;  // A stream must match at least one.
  histogram_axis axis;
  response_builder<logql::stream_list> answer;
};

struct fields_request {
  log_query_request lines;       // Selects the lines whose fields are summarized.
  logql::field_summary summary;  // Initially empty.
  response_builder<logql::field_summary> answer;
};

struct patterns_over_time {
  std::vector<logql::counted_pattern> patterns;
  histogram_axis axis;  // Each time bucket begins at a whole second.
};

struct level_query {
  line_level level;
  query asked;
};

struct patterns_request {
  asker by;
  engine_query lines;
  // These narrow `lines` to each level, with the most severe first. REQUIRES: `lines` is exact.
  std::vector<level_query> of_levels;
  logql::pipeline selector;  // Its only label is detected_level.
  duration step;
  response_builder<patterns_over_time> answer;
};

// Returns time buckets that cover the query's range and begin at multiples of their width.
histogram_axis axis_in_steps(const query& q, std::uint64_t width_ms);

// The node's interface for these routes. Each call either responds through `out` or returns an
// error to send. Callers must run on the event loop thread and await the call immediately.
class browse_service {
 public:
  virtual ~browse_service() = default;
  virtual env::awaitable<result<>> answer_streams(const streams_request& q,
                                                  http::responder& out) = 0;
  virtual env::awaitable<result<>> answer_fields(const fields_request& q, http::responder& out) = 0;
  virtual env::awaitable<result<>> answer_patterns(const patterns_request& q,
                                                   http::responder& out) = 0;
};

// `service` and `clock` must outlive the router.
void add_stream_routes(http::router& routes, browse_service& service, const env::clock& clock);
void add_line_routes(http::router& routes, browse_service& service, const env::clock& clock);
// `retention` returns the longest retention period that this store currently applies to any topic.
void add_fixed_routes(http::router& routes, std::function<duration()> retention,
                      const env::clock& clock);

}  // namespace oklog::api::loki
