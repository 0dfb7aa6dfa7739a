#include "server/refused_pushes.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <variant>

#include "oklog/access/token.h"
#include "oklog/api/intake_service.h"
#include "oklog/base/ascii.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

// The names and the advice are constants, so that no request can add an input or a metric label.
struct push_input {
  std::string_view name;
  std::string_view advice;  // The reason that is shown for a wrong path or method.
};

constexpr push_input otlp_push{
    api::otlp_input,
    "wrong path or method. OTLP logs need POST /v1/logs. Most exporters append that path to their "
    "endpoint, so it must appear only once"};
constexpr push_input loki_push{
    api::loki_input,
    "wrong path or method. Loki clients must use POST /loki/api/v1/push on the -api port"};
constexpr push_input gelf_push{
    "gelf http", "wrong path or method. GELF clients must use POST /gelf on the -api port"};
constexpr push_input lines_push{
    "lines", "wrong path or method. Send lines with POST /ingest/lines on the -api port"};
constexpr push_input elastic_push{
    "elasticsearch",
    "wrong path or method. Elasticsearch clients must use POST /_bulk or POST /INDEX/_doc on the "
    "-api port, without a path prefix"};
constexpr push_input elastic_change{
    "elasticsearch",
    "oklog is append-only, so documents cannot be updated or deleted. Send only new documents"};
constexpr push_input unknown_push{
    "unknown path",
    "no input has this path. Send logs to /ingest/lines, /loki/api/v1/push, /v1/logs, /_bulk or "
    "/gelf on the -api port"};
constexpr push_input unknown_grpc_push{
    unknown_push.name,
    "the only supported gRPC method is OpenTelemetry's LogsService/Export. Use an OTLP exporter"};

using path_parts = std::initializer_list<std::string_view>;

bool contains_one_of(std::string_view text, path_parts parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.contains(part); });
}

bool starts_with_one_of(std::string_view text, path_parts parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.starts_with(part); });
}

bool is_grpc_call(const http::request& r) {
  return r.header("Content-Type").value_or("").starts_with("application/grpc");
}

// Returns the route that would have accepted the request's lines, or null if there is none.
const http::route* write_route_of(const http::failed_request& failed) {
  const http::route* const found = failed.match.found;
  return found != nullptr && found->needs == http::scope::write ? found : nullptr;
}

// In this function and the following ones, `path` is in lower case and ends with a slash.
bool is_other_signal(const http::request& r, std::string_view path) {
  return path.ends_with("/traces/") || path.ends_with("/metrics/") || path.ends_with("/spans/") ||
         path.ends_with("/profiles/") || r.header("X-Prometheus-Remote-Write-Version");
}

const push_input* grpc_input_of(std::string_view path) {
  if (contains_one_of(path, {"logsservice/"})) return &otlp_push;
  // These are health checks, reflection, traces and metrics.
  if (starts_with_one_of(path, {"/grpc.", "/opentelemetry.", "/jaeger."})) return nullptr;
  return &unknown_grpc_push;
}

// Handles paths that contain a word such as "_bulk" or "_search".
const push_input* elastic_input_of(const http::failed_request& failed, std::string_view path) {
  if (contains_one_of(path, {"/_update/", "/_update_by_query/", "/_delete_by_query/"})) {
    return &elastic_change;
  }
  if (contains_one_of(path, {"/_search/", "/_count/", "/_mget/", "termvectors/"})) return nullptr;
  if (contains_one_of(path, {"/_bulk/", "/_doc/", "/_create/"})) {
    const bool changes =
        failed.req.method == http::method::del || failed.req.method == http::method::patch;
    return changes ? &elastic_change : &elastic_push;
  }
  // A client that may not set up its templates never gets as far as sending documents.
  const http::route* const route = write_route_of(failed);
  const bool sets_up = route != nullptr && route->path.starts_with("/_");
  return sets_up && failed.refused ? &elastic_push : nullptr;
}

const push_input* input_named_in(std::string_view path) {
  if (contains_one_of(path, {"/v1/log", "/otlp/"})) return &otlp_push;
  if (contains_one_of(path, {"/push/", "/loki/", "/api/prom/"})) return &loki_push;
  if (contains_one_of(path, {"/gelf/"})) return &gelf_push;
  if (contains_one_of(path, {"/ingest/", "/lines/"})) return &lines_push;
  return nullptr;
}

const push_input* input_of_client(const http::request& r) {
  const std::string agent = fold_ascii(r.header("User-Agent").value_or(""));
  if (contains_one_of(agent, {"otel", "opentelemetry"})) return &otlp_push;
  if (contains_one_of(agent, {"loki", "promtail"})) return &loki_push;
  if (contains_one_of(agent, {"elastic", "opensearch"})) return &elastic_push;
  return &unknown_push;
}

// Returns true for queries, administration and requests between nodes. This goes by the path,
// because a node may lack such a route if it has no store or runs an older version.
bool is_for_other_api(const http::failed_request& failed, std::string_view path) {
  const http::route* const found = failed.match.found;
  if (contains_one_of(path, {"/loki/api/v1/", "/api/prom/"})) {
    if (contains_one_of(path, {"/push", "/v1/logs/"}) || path.ends_with("/api/v1/")) return false;
    // A misspelled push has the body of a push, whereas Loki's queries are sent as forms.
    const std::string_view type = failed.req.header("Content-Type").value_or("");
    return !contains_one_of(type, {"json", "protobuf"}) ||
           (found != nullptr && found->kind == http::path_kind::exact) ||
           contains_one_of(path, {"/query", "/label", "/detected", "/rules"});
  }
  return (found != nullptr && found->needs != http::scope::write) ||
         starts_with_one_of(path, {"/-/", "/store/", "/documents/", "/standing/", "/agents/",
                                   "/mcp/", "/ui/", "/prometheus/"});
}

// Returns the input that the request was meant for, or null if the request is not a push.
const push_input* intended_input(const http::failed_request& failed) {
  using enum http::method;
  const http::request& r = failed.req;
  if (r.method == get || r.method == head || r.method == options) return nullptr;
  if (r.header("Origin") || r.header("Sec-Fetch-Site")) return nullptr;
  std::string path = fold_ascii(r.path);
  if (!path.ends_with('/')) path += '/';
  if (is_grpc_call(r) || path.starts_with("/opentelemetry.")) return grpc_input_of(path);
  if (contains_one_of(path, {"/_"})) return elastic_input_of(failed, path);
  if (is_other_signal(r, path) || is_for_other_api(failed, path)) return nullptr;
  if (const push_input* const named = input_named_in(path)) return named;
  if (r.method == del) return nullptr;
  // The Elasticsearch routes accept /INDEX, /INDEX/TYPE and /INDEX/TYPE/ID.
  const bool is_document = write_route_of(failed) != nullptr && std::ranges::count(path, '/') <= 4;
  return is_document ? &elastic_push : input_of_client(r);
}

std::string rejection_reason(const http::failed_request& failed, const push_input& input) {
  const http::route* const route = write_route_of(failed);
  const bool is_right_route =
      route != nullptr && (&input == &elastic_push || route->kind == http::path_kind::exact);
  if (!is_right_route || !failed.refused || failed.status == 404) return std::string(input.advice);
  if (failed.status == 413) {
    return "the request is larger than " + std::to_string(api::pushed_bytes_max >> 20U) +
           " MiB. Configure the sender to send smaller batches";
  }
  return std::string(failed.refused->sentence);
}

}  // namespace

void refused_pushes::operator()(const http::failed_request& failed) const {
  // The handler of a write route passes every push to the inlet, unless the path is wrong.
  if (!failed.refused && write_route_of(failed) != nullptr && failed.status != 404) return;
  const push_input* const input = intended_input(failed);
  if (input == nullptr) return;
  const sender_id from = sender_of(failed.req);
  if (stats_ == nullptr) return loss::report(env_, "pushed_to_store", {.subject = from.key()});
  stats_->note_refused(input->name, from, rejection_reason(failed, *input));
}

// Most requests are rejected before they are authenticated. This consults the access file directly,
// because the authorizer would also log and count a failed attempt.
sender_id refused_pushes::sender_of(const http::request& r) const {
  const client_addresses::place from = addresses_.of(r);
  if (!authorizer_.guards()) return {from.ip};
  const std::string token = access::token_of(r.header("Authorization").value_or("")).value_or("");
  const auto id_of = [&](const access::principal* who) -> sender_id {
    return {from.ip, credential_of(who, token), who != nullptr ? who->name : ""};
  };
  if (r.who->may(access::scope::write) && !r.who->name.empty()) return id_of(&*r.who);
  access::attempt attempt;
  attempt.token = token;
  if (from.proves) attempt.ip = from.ip;
  attempt.certificate = r.certified_name;
  attempt.needs = access::scope::write;
  const auto found = authorizer_.rules().who(attempt, env_.clock.now());
  const auto* const who = std::get_if<access::principal_ptr>(&found);
  // An `open` line that only allows reading does not identify a sender.
  const bool known = who != nullptr && ((*who)->by_token() || (*who)->may(attempt.needs));
  return id_of(known ? who->get() : nullptr);
}

}  // namespace oklog::node
