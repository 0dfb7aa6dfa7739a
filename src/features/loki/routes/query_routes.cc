#include <algorithm>

#include "api/params.h"
#include "features/loki/logql/syntax/parser.h"
#include "features/loki/routes/loki_query_api.h"
#include "features/loki/routes/read_route.h"
#include "oklog/base/ascii.h"
#include "oklog/http/websocket.h"
#include "oklog/query/terminal.h"

namespace oklog::api::loki {
namespace {

using logql::line_encoding;

constexpr std::int64_t lines_by_default = 100;
constexpr std::int64_t tail_delay_seconds_max = 5;

// Whether the request used the current routes or the legacy routes under /api/prom.
enum class api_version : std::uint8_t { current, legacy };

// These parameters are validated for every query, although only log queries use them.
struct paging {
  std::size_t limit = 0;
  bool forward = false;
};

result<paging> read_paging(const request& r) {
  TRY_LET(const std::int64_t limit, r.integer("limit", lines_by_default));
  if (limit <= 0) return bad_request("limit must be a positive value");
  const std::string direction = fold_ascii(r.text("direction"));
  if (!direction.empty() && direction != "forward" && direction != "backward") {
    return bad_request("invalid direction '" + excerpt(r.text("direction")) + "'");
  }
  return paging{static_cast<std::size_t>(limit), direction == "forward"};
}

line_encoding encoding_for(const request& r, api_version version) {
  if (version == api_version::legacy) return line_encoding::legacy;
  return r.by().categorizes_labels ? line_encoding::categorized : line_encoding::flat;
}

// The legacy routes have a `regexp` parameter, which adds one more line filter.
result<logql::expression> read_expression(const request& r, api_version version) {
  TRY_LET(logql::expression parsed, logql::parse(r.text("query")));
  const std::string_view regexp = r.text("regexp");
  if (regexp.empty() || version != api_version::legacy) return parsed;
  auto* const lines = std::get_if<logql::log_query>(&parsed);
  if (lines == nullptr) return parsed;  // The caller rejects metric queries.
  logql::line_filter filter;
  filter.is = logql::line_filter::kind::regex;
  filter.any_of.push_back({std::string(regexp)});
  lines->stages.emplace_back(std::move(filter));
  return parsed;
}

result<log_query_request> make_log_question(const request& r, api_version version,
                                            logql::expression parsed, const time_range& range) {
  auto* const lines = std::get_if<logql::log_query>(&parsed);
  if (lines == nullptr) {
    return bad_request(
        "this endpoint supports only log queries; use /loki/api/v1/query_range for metric queries");
  }
  TRY_LET(const paging page, read_paging(r));
  if (page.limit > lines_max) return too_many_lines(page.limit);
  return log_query_request{.by = r.by(),
                           .lines = std::move(*lines),
                           .range = range,
                           .limit = page.limit,
                           .forward = page.forward,
                           .encoding = encoding_for(r, version)};
}

// Rounds the start down and the end up, so that the results for adjacent ranges line up.
result<logql::evaluation_times> times_of_steps(const time_range& range, duration step) {
  using std::chrono::milliseconds;
  const std::int64_t step_ms = std::chrono::round<milliseconds>(step).count();
  if (step_ms == 0) return bad_request("step must be at least 1ms");
  const std::int64_t end_ms = unix_ms(range.end);
  return logql::evaluation_times{unix_ms(range.start) / step_ms * step_ms,
                                 (end_ms + step_ms - 1) / step_ms * step_ms, step_ms};
}

env::awaitable<result<>> handle_range_query(log_service& logs, metric_service& metrics,
                                            api_version version, const request& r,
                                            http::responder& out) {
  CO_TRY_LET(const time_range range, r.range());
  CO_TRY(read_paging(r));
  CO_TRY_LET(const duration step, r.step(range));
  CO_TRY_LET(const duration interval, r.length("interval", duration::zero()));
  if (interval < duration::zero()) co_return bad_request("interval must be >= 0");
  CO_TRY_LET(logql::expression parsed, read_expression(r, version));
  auto* const metric = std::get_if<logql::metric>(&parsed);
  if (metric != nullptr && version == api_version::current) {
    CO_TRY_LET(const logql::evaluation_times times, times_of_steps(range, step));
    const metric_request q{r.by(), std::move(*metric), times};
    co_return co_await metrics.answer_metric(q, out);
  }
  CO_TRY_LET(log_query_request q, make_log_question(r, version, std::move(parsed), range));
  q.interval = interval;
  co_return co_await logs.answer_logs(q, out);
}

env::awaitable<result<>> handle_instant_query(metric_service& metrics, const request& r,
                                              http::responder& out) {
  CO_TRY(read_paging(r));
  CO_TRY_LET(const wall_time time, r.time("time", r.by().now));
  CO_TRY_LET(logql::expression parsed, read_expression(r, api_version::current));
  auto* const metric = std::get_if<logql::metric>(&parsed);
  if (metric == nullptr) {
    co_return bad_request(
        "log queries are not supported as an instant query type, please change your query to a "
        "range query type");
  }
  const std::int64_t ms = unix_ms(time);
  const auto fraction_ns = static_cast<std::uint32_t>((time - from_unix_ms(ms)).count());
  const metric_request q{r.by(), std::move(*metric), {ms, ms, 0, fraction_ns}};
  co_return co_await metrics.answer_metric(q, out);
}

result<tail_request> read_tail_question(const request& r, api_version version) {
  TRY_LET(const std::int64_t delay, r.integer("delay_for", 0));
  if (delay < 0 || delay > tail_delay_seconds_max) {
    return bad_request("delay_for must be from 0 to " + std::to_string(tail_delay_seconds_max));
  }
  TRY_LET(const wall_time start, r.start(r.by().now));
  // Include stored lines with future timestamps, because the live stream will not deliver them.
  const wall_time end = r.by().now + std::chrono::milliseconds(dated_ahead_max_ms);
  TRY_LET(logql::expression parsed, read_expression(r, version));
  TRY_LET(log_query_request history,
          make_log_question(r, version, std::move(parsed), {start, std::max(start, end)}));
  history.forward = false;
  return tail_request{std::move(history), std::chrono::seconds(delay)};
}

env::awaitable<result<>> handle_tail(log_service& logs, api_version version, const request& r,
                                     http::responder& out) {
  CO_TRY_LET(const tail_request q, read_tail_question(r, version));
  CO_TRY(http::websocket::check(r.raw(), out));
  co_return co_await logs.tail(q, r.raw(), out);
}

}  // namespace

void add_query_routes(http::router& routes, log_service& logs, metric_service& metrics,
                      const env::clock& clock) {
  add_read_route(routes, "/loki/api/v1/query", clock, handle_instant_query, std::ref(metrics));
  add_read_route(routes, "/loki/api/v1/query_range", clock, handle_range_query, std::ref(logs),
                 std::ref(metrics), api_version::current);
  add_read_route(routes, "/api/prom/query", clock, handle_range_query, std::ref(logs),
                 std::ref(metrics), api_version::legacy);
  add_read_route(routes, "/loki/api/v1/tail", clock, handle_tail, std::ref(logs),
                 api_version::current);
  add_read_route(routes, "/api/prom/tail", clock, handle_tail, std::ref(logs), api_version::legacy);
}

}  // namespace oklog::api::loki
