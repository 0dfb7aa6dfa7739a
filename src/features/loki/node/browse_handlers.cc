#include "features/loki/node/browse_handlers.h"

#include "features/loki/node/log_search.h"
#include "features/loki/node/pattern_search.h"
#include "features/loki/routes/loki_answer.h"
#include "node/query/cost_round.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// Extra records are read because some in the last millisecond may lie after the end of the range.
constexpr std::size_t detected_lines_spare = 1000;

api::loki::warning_list warnings_about_streams(const said_costs& found,
                                               const logql::stream_list& streams) {
  api::loki::warning_list warnings = api::loki::warnings_of(found.covered);
  if (found.streams->cut()) {
    warnings.push_back(api::loki::partial_warning(
        "there are too many streams to list (at most " + std::to_string(listed_streams_max) +
        "); select fewer streams, or use a shorter range or a longer step"));
  }
  if (streams.unknown_lines() > 0) {
    warnings.push_back("the labels of " + std::to_string(streams.unknown_lines()) +
                       " lines are unknown, so they can only be selected by their topic");
  }
  return warnings;
}

bool is_in_range(const record_view& r, const api::loki::time_range& range) {
  const wall_time at{duration(logql::time_ns(r.id))};
  return range.start <= at && at < range.end;
}

}  // namespace

void browse_handlers::add_routes(http::router& routes) {
  api::loki::add_stream_routes(routes, *this, env_.clock);
  api::loki::add_line_routes(routes, *this, env_.clock);
  const auto retention = [this] {
    return queries_.local.store().log().rules().longest().longest();
  };
  api::loki::add_fixed_routes(routes, retention, env_.clock);
}

env::awaitable<result<>> browse_handlers::answer_streams(const api::loki::streams_request& q,
                                                         http::responder& out) {
  const request_runner::work work = [&](std::size_t memory) { return list_streams(q, memory); };
  co_return co_await runner_.answer(out, work);
}

env::awaitable<result<>> browse_handlers::answer_fields(const api::loki::fields_request& q,
                                                        http::responder& out) {
  const request_runner::work work = [&](std::size_t memory) { return detect_fields(q, memory); };
  co_return co_await runner_.answer(out, work);
}

env::awaitable<result<>> browse_handlers::answer_patterns(const api::loki::patterns_request& q,
                                                          http::responder& out) {
  const request_runner::work work = [&](std::size_t memory) {
    return search_patterns(env_, queries_.matches, q, memory, queries_.slots.tables());
  };
  co_return co_await runner_.answer(out, work);
}

env::awaitable<result<std::string>> browse_handlers::list_streams(
    const api::loki::streams_request& q, std::size_t memory) {
  const match_sources timed = queries_.matches.as_one_query("loki-labels", &q.asked);
  const said_costs found =
      co_await gather_streams(env_, queries_.members, queries_.local, q.asked, q.axis, memory / 2);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  const auto render = [&]() -> result<std::string> {
    const logql::stream_list streams(*found.streams, q.selectors);
    const api::loki::warning_list warnings = warnings_about_streams(found, streams);
    TRY(api::loki::check_complete(q.by, warnings));
    return q.answer(streams, warnings);
  };
  co_return co_await env::offload(env_.loop, render, env::lane::search);
}

env::awaitable<result<std::string>> browse_handlers::detect_fields(
    const api::loki::fields_request& q, std::size_t memory) {
  const format_set formats = queries_.matches.formats();
  const auto compile = [&] { return compiled_logs::make(q.lines, env_.fs, formats); };
  CO_TRY_LET(const compiled_logs compiled, co_await env::offload(env_.loop, compile));
  query newest = compiled.engine.asked;
  if (compiled.engine.exact && q.lines.lines.stages.empty()) {
    newest.limit = q.lines.limit + detected_lines_spare;
  }
  newest.order = output_order::descending;
  const auto matches =
      queries_.matches.as_one_query("loki-fields").read(newest, match_form(), memory);
  logql::pipeline_run run(compiled.stages);
  logql::field_detector detector;
  logql::field_summary summary = q.summary;
  std::size_t lines = 0;
  const std::function<bool()> enough = [&] { return lines >= q.lines.limit || summary.full(); };
  const match_source::taker take = [&] {
    matches->take_records([&](const record_view& r) {
      if (enough() || !is_in_range(r, q.lines.range) || !run.run(r)) return !enough();
      summary.add(detector.of(run));
      ++lines;
      return !enough();
    });
    return std::string();
  };
  CO_TRY(co_await read_matches(*matches, take, env::lane::search, enough));
  api::loki::warning_list warnings = api::loki::warnings_of(matches->covered());
  if (summary.full()) {
    warnings.push_back(api::loki::partial_warning("the fields are so large that only the newest " +
                                                  std::to_string(lines) + " lines were read"));
  }
  CO_TRY(api::loki::check_complete(q.lines.by, warnings));
  const auto render = [&] { return q.answer(summary, warnings); };
  co_return co_await env::offload(env_.loop, render);
}

}  // namespace oklog::node
