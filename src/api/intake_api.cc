#include "oklog/api/intake_service.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "api/invalid_push.h"
#include "oklog/api/route_list.h"
#include "oklog/base/ascii.h"
#include "oklog/base/json.h"
#include "oklog/intake/drains.h"
#include "oklog/intake/gelf.h"
#include "oklog/intake/loki.h"
#include "oklog/intake/otlp.h"
#include "oklog/record/labels.h"

namespace oklog::api {
namespace {

constexpr std::string_view label_prefix = "label.";
constexpr std::string_view firehose_id_header = "X-Amz-Firehose-Request-Id";
constexpr std::size_t faults_told = 100;
// Limits the attempts to store the parts of one Firehose batch. An attempt waits two seconds for a
// rate limit, and Firehose waits three minutes for the response.
constexpr unsigned firehose_attempts_max = 64;
// OpenTelemetry SDKs drop a batch at once if Retry-After exceeds the rest of their 10 s timeout.
constexpr duration longest_retry_after = std::chrono::seconds(5);

// The status shows this instead of the response, which quotes the request.
constexpr std::string_view invalid_lines_parameter =
    "a URL parameter is unknown or has an invalid value. The supported parameters are topic, "
    "label.NAME, time, ack and format";

// The parameters of /ingest/lines.
struct lines_wanted {
  intake::post_options terms;
  bool as_json = false;
};

result<> read_label(const http::parameter& p, lines_wanted& to) {
  std::string name = p.name.substr(label_prefix.size());
  if (!valid_label_name(name)) {
    return fail(errc::invalid,
                "label.NAME: a label name must consist of letters, digits, '_', '.' and '-', and "
                "begin with a letter or '_'");
  }
  to.terms.labels.push_back({std::move(name), p.value});
  return {};
}

result<> read_parameter(const http::parameter& p, lines_wanted& to) {
  if (p.name.starts_with(label_prefix)) return read_label(p, to);
  if (p.name == "topic") return {};  // intake_service handles this parameter.
  if (p.name == "ack") {
    if (p.value == "fast" || p.value == "durable" || p.value == "replicated") return {};
    return fail(errc::invalid, "ack: expected fast, durable or replicated");
  }
  if (p.name == "time") {
    if (p.value == "now") to.terms.dates = intake::line_dates::now;
    if (p.value == "line") to.terms.dates = intake::line_dates::line;
    if (p.value == "now" || p.value == "line") return {};
    return fail(errc::invalid, "time: expected now or line");
  }
  if (p.name == "format") {
    to.as_json = p.value == "json";
    if (to.as_json || p.value == "text") return {};
    return fail(errc::invalid, "format: expected text or json");
  }
  return fail(errc::not_found, "");
}

// Sanitizes a client-supplied name so that it can be echoed in a response.
std::string shown(std::string_view name) {
  std::string out(name.substr(0, label_name_bytes_max));
  for (char& c : out) {
    const bool plain =
        c > ' ' && c < 0x7f && std::string_view("<>&\"'").find(c) == std::string::npos;
    if (!plain) c = '?';
  }
  return out;
}

result<lines_wanted> read_wanted(const http::request& r) {
  lines_wanted out;
  out.as_json = r.header("Accept").value_or("").starts_with("application/json");
  out.terms.content_type = r.header("Content-Type").value_or("");
  out.terms.frame_id = r.header("Logplex-Frame-Id").value_or("");
  // Use the drain token as the host label, as Heroku's syslog drains do. Its HTTPS drains always
  // send the literal hostname "host".
  if (const auto token = r.header("Logplex-Drain-Token")) {
    out.terms.labels.push_back({std::string(host_label), std::string(*token)});
  }
  std::string unknown;
  for (const http::parameter& p : r.query) {
    const auto read = read_parameter(p, out);
    if (read) continue;
    if (read.error().code != errc::not_found) return read.error();
    unknown += (unknown.empty() ? "" : ", ") + shown(p.name);
  }
  if (unknown.empty()) return out;
  return fail(errc::invalid,
              "unknown parameters: " + unknown +
                  ". The supported parameters are topic, label.NAME, time, ack and format");
}

// The reported number of lines excludes invalid entries, because those are not stored.
std::string as_json(const push_response& taken) {
  ordered_json out;
  out["lines"] = taken.entries - taken.faults.size();
  if (!taken.warning.empty()) out["warning"] = taken.warning;
  if (taken.faults.empty()) return json_text(out) + "\n";
  out["refused"] = taken.faults.size();
  for (const intake::fault& f : taken.faults) {
    if (out["errors"].size() == faults_told) break;
    out["errors"].push_back({{"entry", f.entry + 1}, {"error", f.why}});
  }
  return json_text(out) + "\n";
}

std::string as_text(const push_response& taken) {
  std::string out = std::to_string(taken.entries - taken.faults.size()) + "\n";
  if (!taken.warning.empty()) out += "warning: " + taken.warning + "\n";
  for (std::size_t i = 0; i < taken.faults.size() && i < faults_told; ++i) {
    const intake::fault& f = taken.faults[i];
    out += "entry " + std::to_string(f.entry + 1) + " was refused: " + f.why + "\n";
  }
  return out;
}

// 413 is the only status after which Firehose neither retries a batch nor keeps a backup of it.
unsigned status_for_firehose(unsigned status) {
  return status == 413 ? 400 : status;
}

// Covers the errors that occur before the handler runs.
std::optional<http::error_body> encode_firehose_error(const http::request& r, unsigned status,
                                                      std::string_view why) {
  if (!r.header(firehose_id_header)) return std::nullopt;
  return http::error_body{http::plain_text, std::string(why) + "\n", status_for_firehose(status)};
}

// Firehose treats any other response as a failure, and shows only errorMessage to its user.
env::awaitable<result<>> respond_to_firehose(const http::request& r, const push_response& taken,
                                             http::responder& out) {
  ordered_json body;
  body["requestId"] = shown(r.header(firehose_id_header).value_or(""));
  body["timestamp"] = taken.received_ms;
  if (taken.status != 200) body["errorMessage"] = taken.why;
  return out.send_json(status_for_firehose(taken.status), json_text(body),
                       http::json_headers::plain);
}

// Stores the remaining parts of a Firehose batch one after another, so that only one is in memory.
// If a part fails, Firehose resends the batch, and the earlier parts get the same IDs again.
env::awaitable<push_response> take_firehose_rest(intake_service& service, const http::request& r,
                                                 const intake::post_options& terms,
                                                 intake::firehose_progress stored) {
  http::request part = r;
  push_response taken;
  for (unsigned attempt = 0; attempt < firehose_attempts_max; ++attempt) {
    // The service recognises retries by their target and body, so each part needs its own target.
    part.target = r.target;
    part.target.append("#").append(std::to_string(stored.records));
    intake::firehose_progress next = stored;
    intake::decoder decode = [&](std::string_view body, intake::delivery& to) {
      return intake::decode_posted(body, terms, to, &next);
    };
    auto taking = service.take(part, "lines", std::move(decode), nullptr);
    taken = co_await std::move(taking);
    // Wait for the rate limit here, because a retry would spend it on the earlier parts again.
    if (taken.status == 429) continue;
    if (taken.status != 200 || !next.has_more) co_return taken;
    stored = next;
  }
  taken.status = 400;
  taken.why = "the batch is too large or exceeds the rate limit; reduce Firehose's buffer size";
  co_return taken;
}

env::awaitable<result<>> handle_lines(intake_service& service, const http::request& r,
                                      http::responder& out) {
  const result<lines_wanted> wanted = read_wanted(r);
  if (!wanted) {
    co_await count_invalid_push(service, r, "lines", invalid_lines_parameter);
    co_return wanted.error();
  }
  const lines_wanted& how = *wanted;
  const bool is_firehose = r.header(firehose_id_header).has_value();
  intake::firehose_progress progress;
  intake::decoder decode = [&](std::string_view body, intake::delivery& to) {
    return intake::decode_posted(body, how.terms, to, is_firehose ? &progress : nullptr);
  };
  const auto has_more_parts = [&progress] { return progress.has_more; };
  auto taking = take_push(service, r, out, "lines", std::move(decode), has_more_parts);
  const push_response taken = co_await std::move(taking);
  if (taken.status == 200 && progress.has_more) {
    auto taking_rest = take_firehose_rest(service, r, how.terms, progress);
    const push_response last = co_await std::move(taking_rest);
    co_return co_await respond_to_firehose(r, last, out);
  }
  // Fail if all entries were invalid, because senders discard their data after any success status.
  const bool none_taken = taken.entries > 0 && taken.faults.size() == taken.entries;
  if (is_firehose && !none_taken) co_return co_await respond_to_firehose(r, taken, out);
  if (taken.status != 200) co_return co_await out.send_error(taken.status, taken.why);
  // Logplex expects a response without a body.
  if (intake::is_logplex(how.terms.content_type)) co_return co_await out.send(200, "");
  out.set("Content-Type", how.as_json ? "application/json" : http::plain_text);
  const std::string said = how.as_json ? as_json(taken) : as_text(taken);
  const unsigned status = none_taken ? 400 : 200;
  co_return co_await out.send(status, said);
}

using intake::delivery;

// Returns a message that describes the rejected entries, or an empty string if all were stored.
std::string faults_text(const push_response& taken) {
  const std::vector<intake::fault>& faults = taken.faults;
  const std::uint64_t n = faults.size() + taken.forbidden;
  if (n == 0) return {};
  const std::string entries = std::to_string(n) + (n == 1 ? " entry" : " entries");
  if (taken.forbidden > 0) return "refused " + entries + " and stored the others: " + taken.why;
  const intake::fault& first = faults.front();
  return entries + " could not be parsed, " +
         (taken.entries > n ? "but the others were stored" : "so nothing was stored") + ". Entry " +
         std::to_string(first.entry) + ": " + first.why;
}

env::awaitable<result<>> handle_gelf(intake_service& service, const http::request& r,
                                     http::responder& out) {
  intake::decoder decode = intake::decode_gelf;
  auto taking = take_push(service, r, out, "gelf http", std::move(decode));
  const push_response taken = co_await std::move(taking);
  if (taken.status != 200) co_return co_await out.send_error(taken.status, taken.why);
  const std::string faults = faults_text(taken);
  if (!faults.empty()) co_return fail(errc::invalid, faults);
  co_return co_await out.send(202, "");
}

intake::decoder loki_decoder(const http::request& r) {
  // Reject Prometheus remote writes, which would otherwise be decoded as empty Loki lines.
  if (r.header("X-Prometheus-Remote-Write-Version")) {
    return [](std::string_view, delivery&) -> result<> {
      return fail(errc::invalid,
                  "this is a Prometheus remote write request, but oklog stores only logs");
    };
  }
  const bool unpacked = fold_ascii(r.header("Content-Encoding").value_or("")) == "snappy";
  std::string type(r.header("Content-Type").value_or(""));
  std::string tenant(r.header(tenant_header).value_or(""));
  return [unpacked, type = std::move(type), tenant = std::move(tenant)](std::string_view body,
                                                                        delivery& to) {
    const auto format = intake::loki_format_of(type, body, unpacked);
    return intake::decode_loki(format, tenant, body, to);
  };
}

env::awaitable<result<>> handle_loki_push(intake_service& service, const http::request& r,
                                          http::responder& out) {
  intake::decoder decode = loki_decoder(r);
  auto taking = take_push(service, r, out, loki_input, std::move(decode));
  const push_response taken = co_await std::move(taking);
  if (taken.status != 200) co_return co_await out.send_error(taken.status, taken.why);
  // Respond with 400, as Loki does, so that the client logs the error and does not retry. After a
  // 403, Fluent Bit would resend the entries that were already stored.
  const std::string faults = faults_text(taken);
  if (!faults.empty()) co_return fail(errc::invalid, faults);
  co_return co_await out.send(204, "");
}

using intake::otlp_format;

constexpr std::array otlp_logs_paths{"/v1/logs", "/otlp/v1/logs",
                                     "/opentelemetry.proto.collector.logs.v1.LogsService/Export"};
constexpr std::array other_signal_paths{
    "/v1/traces",
    "/v1/metrics",
    "/v1development/profiles",
    "/opentelemetry.proto.collector.trace.v1.TraceService/Export",
    "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export",
    "/opentelemetry.proto.collector.profiles.v1development.ProfilesService/Export"};

otlp_format otlp_format_of(const http::request& r) {
  const std::string type = fold_ascii(r.header("Content-Type").value_or(""));
  return type.contains("json") ? otlp_format::json : otlp_format::protobuf;
}

std::string_view content_type_of(otlp_format format) {
  return format == otlp_format::json ? "application/json" : "application/x-protobuf";
}

constexpr std::string_view wrong_otlp_path =
    "the path for OTLP logs is /v1/logs. Exporters append it to OTEL_EXPORTER_OTLP_ENDPOINT and to "
    "the Collector's endpoint, so those must have no path, whereas "
    "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT and logs_endpoint must include it";

bool is_known_otlp_path(std::string_view path) {
  if (path.starts_with("/otlp/")) path.remove_prefix(std::string_view("/otlp").size());
  return std::ranges::count(otlp_logs_paths, path) + std::ranges::count(other_signal_paths, path) >
         0;
}

bool is_otlp_exporter(const http::request& r) {
  const std::string agent = fold_ascii(r.header("User-Agent").value_or(""));
  return agent.contains("otel") || agent.contains("opentelemetry");
}

// This also covers wrong paths, which an exporter builds by appending to a wrong endpoint.
std::optional<http::error_body> encode_otlp_error(const http::request& r, unsigned status,
                                                  std::string_view why) {
  const std::string_view path = r.path;
  const bool is_otlp = path.starts_with("/v1/") || path.starts_with("/otlp/v1/") ||
                       path.ends_with("/v1/logs") || path.ends_with("/v1/traces") ||
                       path.ends_with("/v1/metrics") || path == "/v1development/profiles" ||
                       (path == "/" && is_otlp_exporter(r));
  if (!is_otlp || r.method != http::method::post) return std::nullopt;
  if ((status == 404 || status == 405) && !is_known_otlp_path(path)) why = wrong_otlp_path;
  const otlp_format format = otlp_format_of(r);
  return http::error_body{content_type_of(format), intake::otlp_refusal(format, status, why)};
}

void add_otlp_errors(http::router& routes) {
  routes.add_error_encoder(encode_otlp_error);
  for (const char* path : other_signal_paths) {
    routes.explain(path,
                   "oklog accepts only logs. Turn off the export of traces, metrics and profiles, "
                   "or send them elsewhere");
  }
}

env::awaitable<result<>> handle_otlp_logs(intake_service& service, const http::request& r,
                                          http::responder& out) {
  const otlp_format format = otlp_format_of(r);
  intake::decoder decode = [format](std::string_view body, intake::delivery& to) {
    return intake::decode_otlp(format, body, to);
  };
  auto taking = take_push(service, r, out, otlp_input, std::move(decode));
  const push_response taken = co_await std::move(taking);
  if (taken.status != 200) co_return co_await out.send_error(taken.status, taken.why);
  out.set("Content-Type", content_type_of(format));
  const std::uint64_t rejected = taken.faults.size() + taken.forbidden;
  const std::string said = intake::otlp_success(format, rejected, faults_text(taken));
  co_return co_await out.send(200, said);
}

env::awaitable<result<>> refuse_other_signals(const http::request&, http::responder&) {
  co_return fail(errc::not_found, "oklog accepts only logs. Send them to /otlp/v1/logs");
}

}  // namespace

env::awaitable<push_response> take_push(intake_service& service, const http::request& r,
                                        http::responder& out, std::string input,
                                        intake::decoder decode, std::function<bool()> needs_body) {
  body_release release = [&out, &needs_body] {
    if (!needs_body || !needs_body()) out.release_request_body();
  };
  auto taking = service.take(r, std::move(input), std::move(decode), std::move(release));
  push_response taken = co_await std::move(taking);
  // Round down, because the node itself delays a request that arrives slightly too early.
  const auto wait =
      std::chrono::floor<std::chrono::seconds>(std::min(taken.retry_after, longest_retry_after));
  if (wait.count() > 0) out.set("Retry-After", std::to_string(wait.count()));
  co_return taken;
}

void add_lines_route(http::router& routes, intake_service& service) {
  add_route(routes, http::method::post, "/ingest/lines", handle_lines, std::ref(service))
      .body_bytes_max = pushed_bytes_max;
  http::route& gelf =
      add_route(routes, http::method::post, "/gelf", handle_gelf, std::ref(service));
  gelf.body_bytes_max = pushed_bytes_max;
  gelf.outlives_client = true;  // graypy disconnects without waiting for the response.
  routes.add_error_encoder(encode_firehose_error);
  routes.share("gelf");  // An Elasticsearch index may also have this name.
}

void add_loki_routes(http::router& routes, intake_service& service) {
  // Early Loki clients use the second path.
  for (const char* path : {"/loki/api/v1/push", "/api/prom/push"}) {
    add_route(routes, http::method::post, path, handle_loki_push, std::ref(service))
        .body_bytes_max = pushed_bytes_max;
  }
}

void add_otlp_route(http::router& routes, intake_service& service) {
  const auto allow_otlp = [](http::route& added) {
    added.body_bytes_max = pushed_bytes_max;
    added.allows_http2 = true;
  };
  for (const char* path : otlp_logs_paths) {
    allow_otlp(add_route(routes, http::method::post, path, handle_otlp_logs, std::ref(service)));
  }
  allow_otlp(add_route(routes, http::method::post, "/otlp/v1/*", refuse_other_signals));
  routes.share("otlp");  // An Elasticsearch index may also have this name.
  add_otlp_errors(routes);
}

void explain_missing_otlp_route(http::router& routes) {
  for (const char* path : otlp_logs_paths) {
    routes.explain(path,
                   "this node is only a store. Send logs to a node that runs `oklog ingest` or "
                   "`oklog ingeststore`");
  }
  add_otlp_errors(routes);
}

}  // namespace oklog::api
