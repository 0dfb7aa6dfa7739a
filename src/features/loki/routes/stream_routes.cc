// Implements the routes that are served from the indexes: labels, series, statistics and volumes.
#include "api/params.h"
#include "features/loki/logql/browse/volumes.h"
#include "features/loki/logql/syntax/parser.h"
#include "features/loki/routes/browse_request.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/loki_browse_api.h"
#include "features/loki/routes/read_route.h"
#include "oklog/base/text.h"

namespace oklog::api::loki {
namespace {

using selector_list = std::vector<std::vector<logql::label_matcher>>;

static_assert(logql::points_max + 2 <= stream_spans_max, "a range may begin and end within a step");

constexpr std::size_t series_selectors_max = 100;
constexpr std::size_t volumes_shown_usually = 100;
constexpr std::uint64_t chunk_bytes = std::uint64_t{1024} * 1024;  // About the size of one block.
// No values are listed for this label, or Grafana would split queries by it and slow them down.
constexpr std::string_view shard_label = "__stream_shard__";

// Label lists include the millisecond of `end`, because Grafana requests them with start = end for
// a line's context. Counts and volumes exclude it, so that adjacent ranges add up.
enum class range_end : std::uint8_t { excluded, included };

// Builds a query that treats the whole range as a single time bucket.
result<streams_request> ask_about_streams(const request& r, const selector_list& any_of,
                                          range_end end = range_end::included) {
  TRY_LET(time_range range, r.range());
  if (end == range_end::included && range.end < wall_time::max()) range.end += duration(1);
  streams_request q;
  q.by = r.by();
  q.selectors.reserve(any_of.size());
  for (const auto& selector : any_of) {
    TRY_LET(logql::pipeline p, compile_selector(r.by(), selector));
    q.selectors.push_back(std::move(p));
  }
  logql::log_query narrowed;
  if (any_of.size() == 1) narrowed.selector = any_of.front();
  TRY_LET(engine_query lines, to_engine_query(r.by(), narrowed, range));
  q.asked = std::move(lines.asked);
  return q;
}

result<streams_request> ask_about_query(const request& r, select_all all,
                                        range_end end = range_end::included) {
  TRY_LET(auto selector, read_selector(r, all));
  return ask_about_streams(r, selector_list(1, selector), end);
}

std::string text_list_answer(const std::vector<std::string_view>& texts,
                             const warning_list& warnings) {
  ordered_json j{{"status", "success"}};
  if (!texts.empty()) j["data"] = texts;
  return object_answer(std::move(j), warnings);
}

result<streams_request> read_label_names(const request& r) {
  TRY_LET(streams_request q, ask_about_query(r, select_all::also_by_nothing));
  q.answer = [](const logql::stream_list& streams, const warning_list& warnings) {
    return text_list_answer(streams.label_names(), warnings);
  };
  return q;
}

result<streams_request> read_label_values(std::string_view prefix, const request& r) {
  TRY_LET(const std::string name, name_in_path(r, prefix));
  TRY_LET(streams_request q, ask_about_query(r, select_all::also_by_nothing));
  if (name == shard_label) q.selectors.clear();
  q.answer = [name = logql::clean_name(name)](const logql::stream_list& streams,
                                              const warning_list& warnings) {
    return text_list_answer(streams.label_values(name), warnings);
  };
  return q;
}

result<selector_list> read_series_selectors(const request& r) {
  selector_list selectors;
  for (const std::string_view name : {"match[]", "match"}) {
    for (const std::string_view text : r.texts(name)) {
      if (selectors.size() == series_selectors_max) {
        return bad_request("at most " + std::to_string(series_selectors_max) +
                           " selectors are allowed");
      }
      TRY_LET(auto selector, logql::parse_selector(text));
      selectors.push_back(std::move(selector));
    }
  }
  if (selectors.empty()) selectors.emplace_back();
  return selectors;
}

std::string series_answer(const logql::stream_list& streams, const warning_list& warnings) {
  ordered_json j{{"status", "success"}, {"data", ordered_json::array()}};
  for (const logql::label_list& labels : streams.series()) {
    ordered_json& one = j["data"].emplace_back();
    for (const label& l : labels) one[l.name] = l.value;
  }
  return object_answer(std::move(j), warnings);
}

result<streams_request> read_series(const request& r) {
  TRY_LET(const selector_list selectors, read_series_selectors(r));
  TRY_LET(streams_request q, ask_about_streams(r, selectors));
  q.answer = series_answer;
  return q;
}

result<streams_request> read_index_stats(const request& r) {
  TRY_LET(streams_request q, ask_about_query(r, select_all::refused, range_end::excluded));
  q.answer = [](const logql::stream_list& streams, const warning_list& warnings) {
    const line_cost total = streams.total();
    ordered_json j;
    j["streams"] = streams.all().size();
    j["chunks"] = total.lines == 0 ? 0 : total.bytes / chunk_bytes + 1;
    j["bytes"] = total.bytes;
    j["entries"] = total.lines;
    return object_answer(std::move(j), warnings);
  };
  return q;
}

result<streams_request> read_detected_labels(const request& r) {
  TRY_LET(streams_request q, ask_about_query(r, select_all::also_by_nothing));
  q.answer = [](const logql::stream_list& streams, const warning_list& warnings) {
    ordered_json j = ordered_json::object();
    for (const logql::label_cardinality& l : streams.detected_labels()) {
      j["detectedLabels"].push_back({{"label", l.name}, {"cardinality", l.values}});
    }
    return object_answer(std::move(j), warnings);
  };
  return q;
}

result<logql::volume_request> read_volume_grouping(const request& r) {
  logql::volume_request volumes;
  TRY_LET(volumes.selector, read_selector(r, select_all::by_braces));
  for (const std::string_view name : split(r.text("targetLabels"), ',')) {
    if (!trim(name).empty()) volumes.targets.push_back(logql::clean_name(trim(name)));
  }
  const std::string_view aggregation = r.text("aggregateBy");
  volumes.by_names = aggregation == "labels";
  if (!aggregation.empty() && !volumes.by_names && aggregation != "series") {
    return bad_request("invalid aggregation option: aggregateBy must be series or labels");
  }
  volumes.limit = volumes_shown_usually;
  if (r.text("limit") != "0") {
    TRY_LET(volumes.limit, read_positive(r, "limit", volumes_shown_usually));
  }
  return volumes;
}

result<streams_request> read_volumes(bool over_time, const request& r) {
  TRY_LET(logql::volume_request volumes, read_volume_grouping(r));
  TRY_LET(streams_request q,
          ask_about_streams(r, selector_list(1, volumes.selector), range_end::excluded));
  TRY_LET(const time_range range, r.range());
  if (over_time) {
    TRY_LET(const duration step, r.step(range));
    const auto width = std::chrono::ceil<std::chrono::milliseconds>(step).count();
    q.axis = axis_in_steps(q.asked, static_cast<std::uint64_t>(width));
  }
  volumes.axis = q.axis;
  volumes.end_ms = unix_ms(range.end);
  const bool default_limit = r.text("limit").empty() || r.text("limit") == "0";
  q.answer = [volumes, default_limit](const logql::stream_list& streams, warning_list warnings) {
    const logql::metric_result found = logql::volumes_of(streams, volumes);
    if (found.cut && default_limit) {
      warnings.push_back("only the " + std::to_string(volumes.limit) +
                         " largest volumes are listed; set the limit parameter to get more");
    }
    std::string members;
    logql::append_result_json(members, found);
    return result_answer(members, {.entries = found.all.size()}, warnings);
  };
  return q;
}

using streams_reader = std::function<result<streams_request>(const request&)>;

env::awaitable<result<>> handle_streams(browse_service& service, const streams_reader& read,
                                        const request& r, http::responder& out) {
  CO_TRY_LET(const streams_request q, read(r));
  co_return co_await service.answer_streams(q, out);
}

}  // namespace

histogram_axis axis_in_steps(const query& q, std::uint64_t width_ms) {
  const std::uint64_t begin = q.from.ms() - q.from.ms() % width_ms;
  const std::uint64_t last = std::max(q.from.ms(), q.asked_to().ms());
  return {begin, width_ms, static_cast<std::uint32_t>((last - begin) / width_ms + 1)};
}

void add_stream_routes(http::router& routes, browse_service& service, const env::clock& clock) {
  const auto add = [&](const std::string& path, streams_reader read) {
    add_read_route(routes, path, clock, handle_streams, std::ref(service), std::move(read));
  };
  for (const std::string base : {"/loki/api/v1/", "/api/prom/"}) {
    add(base + "label", read_label_names);
    add(base + "label/*", std::bind_front(read_label_values, base + "label/"));
    add(base + "series", read_series);
  }
  add("/loki/api/v1/labels", read_label_names);
  add("/loki/api/v1/detected_labels", read_detected_labels);
  add("/loki/api/v1/index/stats", read_index_stats);
  add("/loki/api/v1/index/volume", std::bind_front(read_volumes, false));
  add("/loki/api/v1/index/volume_range", std::bind_front(read_volumes, true));
}

}  // namespace oklog::api::loki
