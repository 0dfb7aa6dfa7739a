// Implements the routes that read the text of lines: detected fields and patterns.
#include "api/params.h"
#include "features/loki/logql/syntax/parser.h"
#include "features/loki/routes/browse_request.h"
#include "features/loki/routes/loki_browse_api.h"
#include "features/loki/routes/loki_query_api.h"
#include "features/loki/routes/read_route.h"

namespace oklog::api::loki {
namespace {

constexpr std::size_t detected_lines_usually = 100;
constexpr std::size_t detected_fields_usually = 1000;
constexpr std::string_view field_values_path = "/loki/api/v1/detected_field/";

ordered_json detected_field_json(const std::string& name, const logql::summarized_field& field) {
  ordered_json j;
  j["label"] = name;
  j["type"] = logql::type_name(field.type());
  j["cardinality"] = field.value_hashes.size();
  j["parsers"] = nullptr;
  if (field.from_json) j["parsers"].push_back("json");
  if (field.from_logfmt) j["parsers"].push_back("logfmt");
  if (!field.json_path.empty()) j["jsonPath"] = field.json_path;
  return j;
}

// Clients that set a limit expect truncation, so only the default limit causes a warning.
std::string detected_fields_answer(std::size_t limit, bool is_default,
                                   const logql::field_summary& found, warning_list warnings) {
  if (found.cut() && is_default) {
    warnings.push_back("only the first " + std::to_string(limit) +
                       " fields or values are listed; set the limit parameter to get more");
  }
  ordered_json j = ordered_json::object();
  for (const auto& [name, field] : found.fields()) {
    j["fields"].push_back(detected_field_json(name, field));
  }
  if (!found.values().empty()) j["values"] = found.values();
  if (!j.empty()) j["limit"] = limit;
  return object_answer(std::move(j), warnings);
}

result<fields_request> read_detected_fields(const request& r, std::string values_of) {
  TRY_LET(const time_range range, r.range());
  TRY_LET(const std::size_t line_limit, read_positive(r, "line_limit", detected_lines_usually));
  if (line_limit > lines_max) return too_many_lines(line_limit);
  // Older clients call this parameter field_limit.
  const std::string_view limit_name = r.text("limit").empty() ? "field_limit" : "limit";
  TRY_LET(const std::size_t limit, read_positive(r, limit_name, detected_fields_usually));
  TRY_LET(const logql::expression parsed, logql::parse(r.text("query")));
  const auto* const lines = std::get_if<logql::log_query>(&parsed);
  if (lines == nullptr) return bad_request("only log selector is supported");
  return fields_request{{.by = r.by(), .lines = *lines, .range = range, .limit = line_limit},
                        logql::field_summary(limit, std::move(values_of)),
                        std::bind_front(detected_fields_answer, limit, r.text(limit_name).empty())};
}

env::awaitable<result<>> handle_detected_fields(browse_service& service, const request& r,
                                                http::responder& out) {
  CO_TRY_LET(const fields_request q, read_detected_fields(r, ""));
  co_return co_await service.answer_fields(q, out);
}

env::awaitable<result<>> handle_detected_values(browse_service& service, const request& r,
                                                http::responder& out) {
  CO_TRY_LET(std::string name, name_in_path(r, field_values_path));
  CO_TRY_LET(const fields_request q, read_detected_fields(r, std::move(name)));
  co_return co_await service.answer_fields(q, out);
}

// Each sample is timestamped with the start of its bucket, in seconds. Empty buckets are omitted.
std::string patterns_answer(const patterns_over_time& found, const warning_list& warnings) {
  ordered_json j{{"status", "success"}, {"data", ordered_json::array()}};
  for (const logql::counted_pattern& pattern : found.patterns) {
    ordered_json samples = ordered_json::array();
    for (std::size_t i = 0; i < pattern.counts.size(); ++i) {
      const std::uint64_t second = (found.axis.begin_ms + i * found.axis.width_ms) / 1000;
      if (pattern.counts[i] > 0) samples.push_back({second, pattern.counts[i]});
    }
    j["data"].push_back(
        {{"pattern", pattern.text}, {"level", pattern.level}, {"samples", std::move(samples)}});
  }
  return object_answer(std::move(j), warnings);
}

result<patterns_request> read_loki_patterns(const request& r) {
  TRY_LET(const time_range range, r.range());
  TRY_LET(const duration step, r.step(range));
  logql::log_query lines;
  TRY_LET(lines.selector, read_selector(r, select_all::refused));
  logql::pipeline_options options;
  options.labels.emplace().emplace_back(logql::detected_level_label);
  options.tenants = r.by().tenants;
  TRY_LET(logql::pipeline selector, logql::pipeline::make(lines, options));
  TRY_LET(engine_query asked, to_engine_query(r.by(), lines, range));
  std::vector<level_query> of_levels;
  for (std::size_t i = line_levels - 1; i > 0; --i) {
    const auto level = static_cast<line_level>(i);
    const parameters condition{{"where", "level=" + std::string(name(level))}};
    TRY_LET(engine_query narrowed, to_engine_query(r.by(), lines, range, condition));
    asked.exact = asked.exact && narrowed.exact;
    of_levels.push_back({level, std::move(narrowed.asked)});
  }
  return patterns_request{.by = r.by(),
                          .lines = std::move(asked),
                          .of_levels = std::move(of_levels),
                          .selector = std::move(selector),
                          .step = step,
                          .answer = patterns_answer};
}

env::awaitable<result<>> handle_loki_patterns(browse_service& service, const request& r,
                                              http::responder& out) {
  CO_TRY_LET(const patterns_request q, read_loki_patterns(r));
  co_return co_await service.answer_patterns(q, out);
}

}  // namespace

void add_line_routes(http::router& routes, browse_service& service, const env::clock& clock) {
  const auto add = [&](std::string_view path, auto handle) {
    add_read_route(routes, path, clock, handle, std::ref(service));
  };
  add("/loki/api/v1/detected_fields", handle_detected_fields);
  add("/loki/api/v1/detected_field/*", handle_detected_values);
  add("/loki/api/v1/patterns", handle_loki_patterns);
}

}  // namespace oklog::api::loki
