#include "http/admission.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "http/grpc.h"
#include "http/strict_head.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/http/csrf_header.h"
#include "oklog/http/refusals.h"
#include "oklog/http/url.h"

namespace oklog::http {
namespace {

// This is a temporary error, so that the client keeps its lines until it has been reconfigured.
constexpr refusal needs_tls{
    503, "this port requires TLS. Use https://, or turn off the exporter's insecure setting"};
// Other requests get the same response as from the TLS listener, which refuses most of them itself.
constexpr refusal needs_https{400, "this port requires TLS: use https://"};
constexpr refusal page_of_unknown_host{
    403,
    "a browser can use this path only if it connects to this node by IP address, as localhost, or "
    "by a name listed in -api.host"};
constexpr refusal foreign_host{
    421,
    "this node has no access file and is set up for localhost, so it refuses unknown host names, "
    "which a malicious website could use to read its logs"};

// Public routes reveal nothing, and Elasticsearch clients call some of them before they push. The
// web UI is not exempt, so that its user sees the explanation.
bool works_under_any_name(const request& req, const route& to) {
  if (to.needs == scope::write) return !req.header("Origin");
  return to.needs == scope::open && !to.path.starts_with("/ui");
}

std::string foreign_host_advice(std::string_view host, const server_limits& limits) {
  const std::string_view name = take_until(host, ':');
  const auto is_plain = [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '-' || c == '_';
  };
  return ". If the name is yours, restart the node with -api.host " +
         std::string(std::ranges::all_of(name, is_plain) ? name : "NAME") + "," +
         limits.usual_hosts + " and add any other names that clients or proxies use to that list";
}

bool is_busy(const refusal& why) {
  return why.status == 503 && why.sentence != slow_head.sentence &&
         why.sentence != slow_body.sentence && why.sentence != needs_tls.sentence;
}

void set_cause(const error_cause& cause, responder& out) {
  constexpr std::size_t values_bytes_max = 1024;  // Proxies limit the size of headers.
  out.set(refusal_header, cause.code);
  std::vector<parameter> values;
  values.reserve(cause.values.size());
  for (const auto& [name, value] : cause.values) values.push_back({name, value});
  const std::string text = format_query(values);
  if (!text.empty() && text.size() <= values_bytes_max) out.set(refusal_values_header, text);
}

bool is_reading(scope s) {
  return s == scope::open || s == scope::watch || s == scope::read;
}

std::optional<refusal> refuse_route(const request& req, const router::match& match, bool http2) {
  if (!match.explanation.empty()) return refusal{404, match.explanation, unknown_route_code};
  if (match.found && match.found->allows_http2) return std::nullopt;
  if (is_grpc(req)) {
    return refusal{404, "the only supported gRPC method is OpenTelemetry's LogsService/Export"};
  }
  if (!match.found && match.allowed.empty()) {
    return refusal{404, "there is nothing at this path", unknown_route_code};
  }
  if (!match.found) {
    return refusal{405, "this path does not support the request's method", unknown_route_code};
  }
  if (http2) {
    return refusal{505, "this path requires HTTP/1.1. Only OTLP logs can be sent over HTTP/2"};
  }
  return std::nullopt;
}

}  // namespace

admission::admission(env::environment env, env::endpoint client, const router& routes,
                     const server_limits& limits, server_metrics& metrics, server_state& state,
                     bool spare)
    : env_(env),
      client_(std::move(client)),
      routes_(routes),
      limits_(limits),
      metrics_(metrics),
      state_(state),
      spare_(spare),
      opened_(env.clock.boot()) {}

std::optional<refusal> admission::admit(request& req, const router::match& match, bool http2) {
  req.port_name = routes_.port_name();
  if (limits_.requires_tls && !req.secure) {
    return http2 || (match.found && match.found->allows_http2) ? needs_tls : needs_https;
  }
  const bool is_static = match.found && match.found->is_static;
  const auto stranger = is_static ? std::nullopt : refuse_stranger(req, limits_);
  if (stranger) return stranger;
  // Only a name that the client chooses, such as a document's ID, may contain a slash.
  const bool any_name = match.found && match.found->path.starts_with("/*");
  if (has_escaped_slash(req.target) && !any_name) {
    return refusal{400, "the path contains an escaped slash"};
  }
  if (const auto unserved = refuse_route(req, match, http2)) return unserved;
  if (match.found->needs_known_host && req.header("Origin") && !is_sure_name(req.host, limits_)) {
    return page_of_unknown_host;
  }
  // A browser needs a token to make changes. Without access control, it must instead use a host
  // name that is known to be ours, which prevents DNS rebinding.
  const bool by_page = !is_reading(match.found->needs) && req.header("Origin");
  const bool saves = match.found->needs == scope::save;  // A session cookie is enough for this.
  const bool has_credential = req.header("Authorization") || req.header(csrf_header);
  if (by_page && !saves && state_.keeper != nullptr && !has_credential) return page_needs_token;
  if (by_page && state_.keeper == nullptr && !is_sure_name(req.host, limits_)) {
    return page_needs_known_host;
  }
  if (limits_.is_foreign_host && !works_under_any_name(req, *match.found) &&
      limits_.is_foreign_host(req.host)) {
    return foreign_host;
  }
  spare_ = spare_ && state_.open > limits_.connections;
  if (spare_ && !match.found->has_own_place) {
    return refusal{503, "too many connections are open; try again later"};
  }
  if (state_.keeper == nullptr) return std::nullopt;
  if (const auto denied = state_.keeper->admit(req, *match.found)) return denied;
  const bool anonymous = req.who->by == access::auth_method::open_line;
  if (by_page && saves && anonymous && !is_sure_name(req.host, limits_)) {
    return page_needs_known_host;
  }
  return std::nullopt;
}

std::uint64_t admission::message_bytes_max(const route& to) const {
  return to.body_bytes_max > 0 ? to.body_bytes_max : limits_.body_bytes;
}

std::uint64_t admission::body_bytes_max(const request& req, const route& to) const {
  return message_bytes_max(to) + (is_grpc(req) ? grpc_prefix_bytes : 0);
}

std::string admission::with_limit(const refusal& refused, const route* to) const {
  std::string text(refused.sentence);
  if (refused.status == 413 && to != nullptr) {
    text += "; the limit is " + limit_text(message_bytes_max(*to));
  } else if (refused.status == 431) {
    text += "; a request may have " + std::to_string(limits_.headers) +
            " headers or gRPC metadata entries, and " + limit_text(limits_.head_bytes) +
            " in total";
  }
  return text;
}

std::optional<refusal> admission::admit_body(request& req) const {
  if (state_.keeper != nullptr) {
    if (const auto denied = state_.keeper->admit_body(req)) return denied;
  }
  return is_grpc(req) ? unwrap_grpc_message(req) : std::nullopt;
}

responder::options admission::response_options(const request& req) const {
  responder::options how;
  how.grpc = is_grpc(req);
  how.encode = [&routes = routes_, &req](unsigned status, std::string_view sentence) {
    return routes.encode_error(req, status, sentence);
  };
  return how;
}

env::awaitable<void> admission::refuse(const request& req, refusal why, const router::match& match,
                                       responder& out) const {
  if (why.status == 405) {
    const method_set usual = method::get | method::head | method_set(method::post);
    out.set("Allow", format(match.allowed.empty() ? usual : match.allowed));
  }
  // With Basic, browsers would show their own login dialog instead of the web UI's.
  if (why.status == 401) out.set("WWW-Authenticate", "Bearer realm=\"oklog\"");
  if (!why.code.empty()) out.set(refusal_header, why.code);
  std::string message = with_limit(why, match.nearest);
  if (why.sentence == foreign_host.sentence) message += foreign_host_advice(req.host, limits_);
  const auto sent = co_await out.send_error(why.status, message);
  if (!sent) env_.log.debug("could not send an error response", {{"error", sent.error().what}});
}

env::awaitable<void> admission::ensure_response(const route& found, responder& out) const {
  if (out.begun() || out.cancelled()) co_return;
  env_.log.error("no response was produced for a request", {{"path", found.label()}});
  (void)co_await out.send_error(500, "internal error: no response was produced");
}

void admission::record(const request& req, std::string_view method, const route* found,
                       const std::optional<refusal>& refused, const responder& out,
                       boot_time started) {
  const std::string path = found != nullptr ? found->label() : "unmatched";
  metrics_.observe(method, path, out.status(), env_.clock.boot() - started);
  const unsigned status = refused ? refused->status : out.status();
  if (state_.keeper != nullptr && req.path.starts_with('/')) {
    const route* const to = found != nullptr ? found : routes_.find(req.method, req.path).found;
    if (to != nullptr) state_.keeper->finish(req, *to, {status, !refused && !out.complete()});
  }
  if (status >= 400 && state_.on_failure && req.path.starts_with('/')) {
    const failed_request failed{req, routes_.find(req.method, req.path), refused, status};
    state_.on_failure(failed);
  }
  // A 429 from the gate is caused by an invalid token, not by load.
  const bool busy = refused ? is_busy(*refused) : out.status() == 429;
  if (!busy) return;
  const bool limited = !refused && found != nullptr && found->needs == scope::write;
  if (const auto times = state_.refusals.note(env_.clock.boot())) {
    env_.log.warn(
        limited ? "refused a push because of its sender's rate limit or the hourly topic limit"
                : "refused a request because the node is busy",
        {{"client", format(client_)}, {"path", path}, {"status", out.status()}, {"times", times}});
  }
}

void admission::record_hang_up(const request& req, const route& to) {
  if (state_.keeper != nullptr) state_.keeper->finish(req, to, {.interrupted = true});
}

// Many clients connect at once when a node starts, so their ports are used to spread the times.
bool admission::is_to_move(const route* to) const {
  if (to == nullptr || to->needs != scope::write) return false;
  const duration more = limits_.push_age / 64 * (client_.port % 64);
  return env_.clock.boot() - opened_ >= limits_.push_age + more;
}

env::awaitable<void> run_route(const route& found, const request& req, responder& out) {
  req.warn = [&out, has_warned = false](std::string_view sentence) mutable {
    if (!std::exchange(has_warned, true)) out.set(warning_header, sentence);
  };
  const result<> handled = co_await found.handle(req, out);
  req.warn = nullptr;
  if (!handled && !out.begun()) {
    const auto& cause = handled.error().cause;
    if (cause != nullptr && !cause->code.empty() && !cause->is_remote) set_cause(*cause, out);
    (void)co_await out.send_error(status_of(handled.error().code), handled.error().what);
  }
}

}  // namespace oklog::http
