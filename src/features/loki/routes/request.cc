#include "features/loki/routes/request.h"

#include <algorithm>
#include <cmath>

#include "api/params.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/syntax/quantities.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/loki_query_api.h"
#include "oklog/base/ascii.h"
#include "oklog/http/negotiation.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::api::loki {
namespace {

constexpr std::string_view form_type = "application/x-www-form-urlencoded";
constexpr std::size_t digits_of_seconds_max = 10;  // Longer timestamps are in nanoseconds.
constexpr std::int64_t default_points = 250;
constexpr std::size_t tenants_max = 100;
// Times are clamped to the year 2255, so that rounding up cannot overflow 64 bits.
constexpr std::int64_t seconds_max = 9'000'000'000;

result<std::vector<std::string>> tenants_of(const http::request& r) {
  std::vector<std::string> tenants;
  for (const std::string_view name : split(r.header("X-Scope-OrgID").value_or(""), '|')) {
    if (!trim(name).empty()) tenants.emplace_back(trim(name));
  }
  if (tenants.size() <= tenants_max) return tenants;
  return bad_request("X-Scope-OrgID names more than " + std::to_string(tenants_max) + " tenants");
}

result<std::vector<http::parameter>> form_in_body(const http::request& r) {
  if (r.method != http::method::post || r.body.empty()) return std::vector<http::parameter>();
  if (!fold_ascii(r.header("Content-Type").value_or("")).starts_with(form_type)) {
    return bad_request("the content type of the body must be " + std::string(form_type));
  }
  auto form = http::parse_query(r.body);
  if (!form) return with_context("could not parse the body", form.error());
  return form;
}

// Returns true for clients that never show the warnings in a response.
bool hides_warnings(const http::request& r) {
  const std::string_view client = r.header("User-Agent").value_or("");
  return client.starts_with("loki-logcli/") || client.starts_with("mcp-grafana/");
}

result<partial_results> read_partial_results(const http::request& r) {
  if (const auto chosen = r.header(partial_header)) {
    if (fold_ascii(trim(*chosen)) == "refuse") return partial_results::refused_by_header;
    return bad_request("the header " + std::string(partial_header) +
                       " must have the value refuse, but it has the value " + excerpt(*chosen));
  }
  const bool allowed =
      !hides_warnings(r) || http::lists(r.headers, "X-Query-Tags", allow_partial_tag);
  return allowed ? partial_results::allowed : partial_results::hidden_by_client;
}

wall_time within_calendar(wall_time t) {
  return std::clamp(t, wall_time(), wall_time(std::chrono::seconds(seconds_max)));
}

// Rounds to milliseconds, because a double is not precise enough for finer timestamps.
wall_time time_of_seconds(double seconds) {
  const double within = std::clamp(seconds, 0.0, static_cast<double>(seconds_max));
  return from_unix_ms(std::llround(within * 1000));
}

std::optional<wall_time> read_timestamp(std::string_view text) {
  if (text.contains('.')) {
    const auto seconds = logql::read_number(text);
    if (seconds && std::isfinite(*seconds)) return time_of_seconds(*seconds);
  }
  if (const auto whole = parse_number<std::int64_t>(text)) {
    if (text.size() <= digits_of_seconds_max) return time_of_seconds(static_cast<double>(*whole));
    return within_calendar(wall_time(duration(*whole)));
  }
  const auto date = parse_rfc3339(text);
  return date ? std::optional(within_calendar(*date)) : std::nullopt;
}

std::optional<duration> read_length(std::string_view text) {
  if (const auto seconds = logql::read_number(text)) {
    if (!(std::abs(*seconds) <= static_cast<double>(seconds_max))) return std::nullopt;
    return duration(std::llround(*seconds * 1e9));
  }
  const auto ns = logql::read_long_duration(text);
  return ns ? std::optional(duration(*ns)) : std::nullopt;
}

error unreadable_parameter(std::string_view name, std::string_view value, std::string_view wanted) {
  return bad_request("could not parse '" + std::string(name) + "' parameter: " + excerpt(value) +
                     " is not " + std::string(wanted));
}

}  // namespace

result<request> request::read(const http::request& r, wall_time now) {
  request read(r);
  TRY_LET(read.form_, form_in_body(r));
  TRY_LET(read.by_.tenants, tenants_of(r));
  read.by_.who = r.who;
  read.by_.categorizes_labels =
      http::lists(r.headers, "X-Loki-Response-Encoding-Flags", "categorize-labels");
  read.by_.accepts_cut = http::lists(r.headers, "X-Query-Tags", "Source=grafana-lokiexplore-app");
  TRY_LET(read.by_.partial, read_partial_results(r));
  read.by_.now = now;
  return read;
}

std::string_view request::text(std::string_view name) const {
  const std::vector<std::string_view> all = texts(name);
  return all.empty() ? std::string_view() : all.front();
}

std::vector<std::string_view> request::texts(std::string_view name) const {
  std::vector<std::string_view> values;
  for (const auto* list : {&form_, &raw_->query}) {
    for (const http::parameter& p : *list) {
      if (p.name == name) values.emplace_back(p.value);
    }
  }
  return values;
}

result<std::int64_t> request::integer(std::string_view name, std::int64_t fallback) const {
  const std::string_view value = text(name);
  if (value.empty()) return fallback;
  if (const auto number = parse_number<std::int64_t>(value)) return *number;
  return unreadable_parameter(name, value, "a whole number");
}

result<wall_time> request::time(std::string_view name, wall_time fallback) const {
  const std::string_view value = text(name);
  if (value.empty()) return fallback;
  if (const auto t = read_timestamp(value)) return *t;
  return unreadable_parameter(name, value,
                              "a Unix time in seconds or nanoseconds, or an RFC 3339 time");
}

result<duration> request::length(std::string_view name, duration fallback) const {
  const std::string_view value = text(name);
  if (value.empty()) return fallback;
  if (const auto d = read_length(value)) return *d;
  return unreadable_parameter(name, value, "a number of seconds, or a duration such as 5m");
}

result<wall_time> request::start(wall_time end) const {
  TRY_LET(const duration since, length("since", std::chrono::hours(1)));
  if (since < duration::zero()) return bad_request("since must be >= 0");
  return time("start", within_calendar(std::min(end, by_.now) - since));
}

result<time_range> request::range() const {
  TRY_LET(const wall_time end, time("end", by_.now));
  TRY_LET(const wall_time begin, start(end));
  if (end < begin) return bad_request("end timestamp must not be before or equal to start time");
  return time_range{begin, end};
}

result<duration> request::step(const time_range& over) const {
  const duration whole = over.end - over.start;
  const auto usual = std::chrono::floor<std::chrono::seconds>(whole / default_points);
  TRY_LET(const duration given, length("step", std::max(usual, std::chrono::seconds(1))));
  if (given <= duration::zero()) {
    return bad_request(
        "zero or negative query resolution step widths are not accepted. Try a positive integer");
  }
  if (whole / given > static_cast<std::int64_t>(logql::points_max)) {
    return bad_request(
        "exceeded maximum resolution of 11,000 points per time series. Try increasing the value "
        "of the step parameter");
  }
  return given;
}

error too_many_lines(std::size_t limit) {
  return bad_request("max entries limit per query exceeded, limit > max_entries_limit_per_query (" +
                     std::to_string(limit) + " > " + std::to_string(lines_max) + ")");
}

}  // namespace oklog::api::loki
