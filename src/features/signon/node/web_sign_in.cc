#include "features/signon/node/web_sign_in.h"

#include <algorithm>
#include <utility>

#include "features/signon/cookie_cipher.h"
#include "node/access/authorizer.h"
#include "node/access/page_login.h"
#include "node/access/refusals.h"
#include "oklog/access/digest.h"
#include "oklog/base/text.h"
#include "oklog/http/csrf_header.h"

namespace oklog::signon {
namespace {

constexpr duration trouble_remembered = std::chrono::minutes(15);
// A sign-in takes two visits. These limits apply to each minute.
constexpr unsigned visits_max = 600;
constexpr unsigned address_visits_max = 120;

std::string base_of(std::string_view ui_url) {
  std::string_view base = trim_right(ui_url, "/");
  const bool has_path = std::ranges::count(base, '/') > 2;
  if (has_path && base.ends_with("/ui")) base.remove_suffix(3);
  return std::string(base);
}

// The link is appended to the web UI's address, so it cannot lead to another site or path.
std::string return_link_in(const http::request& r) {
  const std::string_view link = r.param("to").value_or("");
  const bool valid = (link.starts_with('?') || link.starts_with('#')) &&
                     link.size() <= return_link_bytes_max &&
                     std::ranges::all_of(link, [](char c) { return c > ' ' && c < 0x7f; });
  return std::string(valid ? link : "");
}

using node::set_cookies;

env::awaitable<result<>> redirect_to(http::responder& out, const std::string& url) {
  out.set("Location", url);
  return out.send(303, "");
}

env::awaitable<result<>> send_refusal(http::responder& out, const http::refusal& refusal) {
  if (refusal.status == 401) out.set("WWW-Authenticate", "Bearer realm=\"oklog\"");
  out.set(http::refusal_header, refusal.code);
  return out.send_error(refusal.status, refusal.sentence);
}

// The HTTP server has already compared the Origin with the Host, but it ignores the scheme.
bool has_insecure_origin(const http::request& r, std::string_view base_url) {
  return base_url.starts_with("https:") &&
         !r.header("Origin").value_or("https:").starts_with("https:");
}

bool is_from_web_ui(const http::request& r, std::string_view base_url) {
  return r.header("Origin") && !has_insecure_origin(r, base_url) && r.header(http::csrf_header);
}

}  // namespace

std::string requested_scopes(const node::oidc_options& options) {
  std::string all = "openid profile email " + options.scopes;
  std::ranges::replace(all, ',', ' ');
  std::vector<std::string_view> scopes;
  for (const std::string_view scope : split(all, ' ')) {
    if (!scope.empty() && std::ranges::count(scopes, scope) == 0) scopes.push_back(scope);
  }
  return join_with(scopes, " ");
}

web_sign_in::web_sign_in(const node::node_core& core, issuer_keys& keys)
    : core_(core),
      base_url_(base_of(core.settings.page_url)),
      redirect_uri_(base_url_ + "/-/signin/callback"),
      provider_(core.env, {core.settings.oidc.issuer, core.settings.oidc.client_id,
                           core.settings.oidc.client_secret_file, core.settings.oidc.ca_file,
                           core.settings.oidc.proxy}),
      cookies_(core.auth.keys().secrets(),
               core.settings.oidc.issuer + " " + core.settings.oidc.client_id, base_url_),
      sessions_(core, keys, provider_, redirect_uri_) {
  core.env.log.info("users can sign in to the web UI with single sign-on",
                    {{"redirect_address", redirect_uri_}});
}

std::optional<web_session> web_sign_in::session_in(const http::request& r) const {
  if (has_insecure_origin(r, base_url_)) return std::nullopt;
  auto session = cookies_.session_in(r, core_.env.clock.now());
  if (session && sessions_.has_ended(*session)) return std::nullopt;
  return session;
}

void web_sign_in::save_session(const http::request& r, http::responder& out,
                               const web_session& session) const {
  const bool shared_names = core_.auth.sign_outs().has_older_nodes();
  set_cookies(out, cookies_.save(session, r, core_.env.clock.now(), shared_names));
}

std::optional<node::sign_on::verdict> web_sign_in::resume(const http::request& r) const {
  auto session = session_in(r);
  if (!session) return std::nullopt;
  if (core_.env.clock.now() >= session->until) return node::denied::session_expired;
  // A download may finish after the token has expired, because its time range is already fixed.
  const wall_time until = r.path == "/store/query" ? session->ends : session->until;
  return access::person{std::move(session->name), std::move(session->groups), until};
}

std::string web_sign_in::trouble() const {
  return core_.env.clock.boot() - trouble_at_ < trouble_remembered ? trouble_ : "";
}

void web_sign_in::report(const sign_in_failure& failure) {
  if (failure.kind == failure_kind::outage) {
    trouble_ = trim_right(failure.text(), ".");
    trouble_at_ = core_.env.clock.boot();
  }
  if (const auto times = failures_.note(core_.env.clock.boot())) {
    core_.env.log.warn("a sign-in or its renewal failed",
                       {{"reason", failure.text()}, {"times", times}});
  }
}

void web_sign_in::audit(const char* event, const web_session& session, const http::request& r,
                        unsigned status) {
  const std::string method(access::name(access::auth_method::sign_on));
  node::audit_event entry{event, r.path, session.name, method, core_.auth.ip_of(r), {}};
  entry.method = http::name(r.method);
  entry.status = status;
  entry.is_outsider = session.groups.empty();
  core_.auth.audit().note(entry);
}

env::awaitable<result<>> web_sign_in::show(http::responder& out, const sign_in_failure& failure,
                                           const std::string& return_link,
                                           const char* retry_options) {
  report(failure);
  const std::string retry_url =
      base_url_ + "/-/signin?to=" + percent_encode(return_link) + retry_options;
  const std::string page = failure_page(failure, retry_url, base_url_ + "/ui/" + return_link);
  out.set("Content-Type", "text/html; charset=utf-8");
  out.set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
  co_return co_await out.send(failure.status(), page);
}

// Each visit causes a request to the provider. Without a limit, an anonymous visitor could use up
// the provider's rate limit, and the sessions of signed-in users could not be renewed.
std::optional<sign_in_failure> web_sign_in::count_visit(const http::request& r) {
  const boot_time now = core_.env.clock.boot();
  if (now - visits_since_ >= std::chrono::minutes(1)) {
    visits_since_ = now;
    visits_ = 0;
    visits_by_address_.clear();
  }
  constexpr const char* remedy = "Try again in a minute, or sign in with an oklog token.";
  if (visits_ >= visits_max) {
    return sign_in_failure{failure_kind::outage, "this node is receiving too many sign-ins",
                           remedy};
  }
  if (++visits_by_address_[core_.auth.ip_of(r)] > address_visits_max) {
    return sign_in_failure{failure_kind::refused, "too many sign-ins have come from your address",
                           remedy};
  }
  ++visits_;
  return std::nullopt;
}

sign_in_attempt web_sign_in::new_attempt(std::string return_link) const {
  return {random_text(),          random_text(), random_text(),
          std::move(return_link), false,         core_.env.clock.now() + attempt_age};
}

std::string web_sign_in::authorization_url(const provider_endpoints& endpoints,
                                           const sign_in_attempt& attempt) const {
  oauth_form query{{"response_type", "code"},
                   {"client_id", core_.settings.oidc.client_id},
                   {"redirect_uri", redirect_uri_},
                   {"scope", requested_scopes(core_.settings.oidc)},
                   {"state", attempt.state},
                   {"nonce", attempt.nonce},
                   {"code_challenge", base64url(access::as_text(access::sha256(attempt.verifier)))},
                   {"code_challenge_method", "S256"}};
  if (attempt.asks_consent) query.push_back({"prompt", "consent"});
  const bool has_query = endpoints.authorization.contains('?');
  return endpoints.authorization + (has_query ? "&" : "?") + http::format_query(query);
}

// Fetches the endpoints each time, so that a visitor is not sent to a provider that is down.
env::awaitable<result<>> web_sign_in::visit_provider(const http::request& r, http::responder& out,
                                                     sign_in_attempt attempt) {
  const auto excess = count_visit(r);
  if (excess) co_return co_await show(out, *excess, attempt.return_link);
  auto endpoints = co_await provider_.discover();
  if (endpoints && endpoints->authorization.empty()) {
    endpoints = oauth_error{oauth_failure::misconfigured,
                            "the issuer's OpenID configuration has no authorization_endpoint"};
  }
  if (!endpoints) {
    const sign_in_failure failure = explain(endpoints.error(), redirect_uri_);
    co_return co_await show(out, failure, attempt.return_link);
  }
  // A provider never sends the visitor back if the redirect address is wrong, so the node tries a
  // request of its own first. The visitor can skip this check, in case its result is mistaken.
  if (!client_accepted_ && !r.param("unchecked")) {
    const std::string trial = authorization_url(*endpoints, new_attempt(""));
    const bool rejected = co_await provider_.rejects(trial);
    if (rejected) {
      const sign_in_failure failure{
          failure_kind::outage, "the provider rejects oklog's redirect address or client ID",
          "An administrator must register " + redirect_uri_ + " for the client " +
              core_.settings.oidc.client_id + " at the provider, or correct -ui.url or " +
              "-oidc.client-id."};
      co_return co_await show(out, failure, attempt.return_link, "&unchecked");
    }
    client_accepted_ = true;
  }
  set_cookies(out, cookies_.save(attempt, r, core_.env.clock.now()));
  // These cookies will not accompany the redirect from the provider, so finish() cannot find them.
  set_cookies(out, core_.auth.pages().remove_others(r, core_.auth.came_by_tls(r)));
  co_return co_await redirect_to(out, authorization_url(*endpoints, attempt));
}

env::awaitable<result<>> web_sign_in::begin(const http::request& r, http::responder& out) {
  const std::string link = return_link_in(r);
  // The attempt's cookie must belong to the host to which the provider sends the visitor back.
  // `moved` prevents a loop behind a proxy that rewrites the Host header.
  const auto public_url = http::parse_url(base_url_);
  if (public_url && !http::same_name(r.host, public_url->authority()) && !r.param("moved")) {
    const char* const options = r.param("unchecked") ? "&unchecked&moved" : "&moved";
    return redirect_to(out, base_url_ + "/-/signin?to=" + percent_encode(link) + options);
  }
  return visit_provider(r, out, new_attempt(link));
}

// Checks the parameters with which the provider sent the visitor back, other than the state.
env::awaitable<std::optional<sign_in_failure>> web_sign_in::check_response(const http::request& r) {
  auto excess = count_visit(r);
  if (excess) co_return excess;
  const auto endpoints = co_await provider_.endpoints();
  if (!endpoints) co_return explain(endpoints.error(), redirect_uri_);
  const auto issuer = r.param("iss");
  if (issuer ? *issuer != core_.settings.oidc.issuer : endpoints->sends_issuer) {
    co_return sign_in_failure{failure_kind::refused,
                              "the response does not name the issuer in -oidc.issuer",
                              "Try again, and do not follow sign-in links from other sites."};
  }
  const std::string code(r.param("code").value_or(""));
  if (!code.empty() && !r.param("error")) co_return std::nullopt;
  const json error{{"error", r.param("error").value_or("no code")},
                   {"error_description", r.param("error_description").value_or("")}};
  const oauth_form confidential{{"code", code}};
  sign_in_failure failure =
      explain(parse_oauth_response(400, json_text(error), confidential).error(), redirect_uri_);
  failure.kind = failure_kind::refused;  // Any visitor can invent an error, so the status omits it.
  co_return failure;
}

env::awaitable<result<>> web_sign_in::finish(const http::request& r, http::responder& out) {
  const auto attempt = cookies_.attempt_in(r, r.param("state").value_or(""), core_.env.clock.now());
  if (!attempt) {
    const sign_in_failure failure{
        failure_kind::refused,
        "this sign-in was already used, is over 15 minutes old, or did not begin in this browser",
        "Allow cookies for this site, and try again. If that fails, an administrator must check "
        "that all nodes have the same -cluster.keyring, -ui.url and time."};
    const std::string no_link;
    co_return co_await show(out, failure, no_link);
  }
  out.set("Set-Cookie", cookies_.remove(*attempt));
  const auto invalid = co_await check_response(r);
  if (invalid) co_return co_await show(out, *invalid, attempt->return_link);
  std::string code(*r.param("code"));
  const session_outcome outcome = co_await sessions_.create(*attempt, std::move(code));
  if (outcome.failure) {
    if (!outcome.session.name.empty()) {
      audit("sign-in", outcome.session, r, outcome.failure->status());
    }
    co_await sessions_.revoke(outcome.session);
    co_return co_await show(out, *outcome.failure, attempt->return_link);
  }
  client_accepted_ = true;
  trouble_.clear();
  if (outcome.session.refresh_token.empty()) {
    // Some providers grant offline_access only with prompt=consent (OpenID Connect Core, section
    // 11). It is not sent at first, because others then demand an administrator's approval.
    const bool offline = core_.settings.oidc.scopes.contains("offline_access");
    if (offline && !attempt->asks_consent) {
      sign_in_attempt second = new_attempt(attempt->return_link);
      second.asks_consent = true;
      co_return co_await visit_provider(r, out, std::move(second));
    }
    if (missing_refresh_tokens_.note(core_.env.clock.boot())) {
      core_.env.log.warn(
          "the provider issued no refresh token, so users must sign in again whenever their ID "
          "token expires. Allow refresh tokens for the client, or add offline_access to "
          "-oidc.scopes");
    }
  }
  audit("sign-in", outcome.session, r, 303);
  save_session(r, out, outcome.session);
  // The cookie from an earlier sign-in with a token would take precedence.
  set_cookies(out, core_.auth.pages().remove(r, core_.auth.came_by_tls(r)));
  co_return co_await redirect_to(out, base_url_ + "/ui/" + attempt->return_link);
}

env::awaitable<result<>> web_sign_in::renew(const http::request& r, http::responder& out) {
  if (!is_from_web_ui(r, base_url_)) {
    co_return co_await send_refusal(out, node::denied::page_needs_header);
  }
  auto session = session_in(r);
  std::optional<sign_in_failure> failure;
  // If another tab has just renewed the session, its cookie is fresh and nothing is done.
  if (session && !session->refresh_token.empty() && core_.env.clock.now() >= session->renew_at) {
    session_outcome outcome = co_await sessions_.renew(*session);
    failure = std::move(outcome.failure);
    if (failure) report(*failure);
    if (!failure) trouble_.clear();
    const bool refused = failure && failure->kind == failure_kind::refused;
    if (refused && core_.env.clock.now() < session->until) {
      co_await sessions_.end(r, outcome.session);
      session.reset();
    } else if (refused || sessions_.has_ended(*session) || sessions_.has_ended(outcome.session)) {
      // The session is already unusable, so it needs no entry in the limited list of sign-outs.
      co_await sessions_.revoke(outcome.session);
      session.reset();
    } else if (!failure || outcome.session.refresh_token != session->refresh_token) {
      session = std::move(outcome.session);
      save_session(r, out, *session);
    }
  }
  if (session && failure) co_return co_await out.send_text(503, failure->text() + "\n");
  const wall_time now = core_.env.clock.now();
  if (!session || now >= (session->refresh_token.empty() ? session->until : session->ends)) {
    set_cookies(out, cookies_.remove_session(r, now));
    const std::string reason = failure ? failure->text() : "";
    http::refusal ended = node::denied::session_ended;
    if (failure) ended = {403, reason, ended.code};
    co_return co_await send_refusal(out, ended);
  }
  const auto wait = std::max<duration>(session->renew_at - now, duration::zero());
  const json description{{"name", session->name},
                         {"expires", unix_ms(session->until)},
                         {"renew_in_ms", wait / std::chrono::milliseconds(1)}};
  co_return co_await out.send_json(200, json_text(description) + "\n", http::json_headers::utf8);
}

env::awaitable<result<>> web_sign_in::sign_out(const http::request& r, http::responder& out) {
  if (!is_from_web_ui(r, base_url_)) {
    co_return co_await send_refusal(out, node::denied::page_needs_header);
  }
  if (const auto session = session_in(r)) {
    audit("sign-out", *session, r, 200);
    co_await sessions_.end(r, *session);
  }
  set_cookies(out, cookies_.remove_session(r, core_.env.clock.now()));
  co_return co_await out.send_text(200, "OK\n");
}

}  // namespace oklog::signon
