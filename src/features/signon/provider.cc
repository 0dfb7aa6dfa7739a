#include "features/signon/provider.h"

#include <algorithm>
#include <array>
#include <utility>

#include "features/signon/issuer_keys.h"
#include "oklog/base/base64.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::signon {
namespace {

constexpr duration provider_patience = std::chrono::seconds(10);
constexpr std::size_t provider_response_bytes_max = 1 << 20;

oauth_failure failure_named(std::string_view code) {
  using enum oauth_failure;
  static constexpr auto known = std::to_array<std::pair<std::string_view, oauth_failure>>({
      {"invalid_client", invalid_client},
      {"unauthorized_client", invalid_client},
      {"invalid_grant", invalid_grant},
      {"authorization_pending", authorization_pending},
      {"slow_down", slow_down},
      {"access_denied", access_denied},
      {"expired_token", expired_token},
      {"temporarily_unavailable", unreachable},
      {"server_error", unreachable},
  });
  for (const auto& [name, kind] : known) {
    if (name == code) return kind;
  }
  return other;
}

// Some providers quote the value that they reject, either whole or shortened.
bool quotes_credential(std::string_view text, const oauth_form& sent) {
  constexpr std::size_t prefix_bytes = 8;
  return std::ranges::any_of(sent, [text](const http::parameter& p) {
    const bool confidential = p.name.ends_with("token") || p.name.ends_with("code") ||
                              p.name == "code_verifier" || p.name == "client_secret";
    const std::string prefix = p.value.substr(0, prefix_bytes);
    return confidential && !prefix.empty() &&
           (text.contains(prefix) || text.find(percent_encode(prefix)) != text.npos);
  });
}

bool is_outage(unsigned status) {
  return status >= 500 || status == 408 || status == 429;
}

duration seconds_in(const json& object, std::string_view name, double fallback) {
  const double given = number_in(object, name);
  return std::chrono::seconds(
      static_cast<int>(std::clamp(given > 0 ? given : fallback, 1., 3600.)));
}

bool is_one_ascii_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

bool is_safe_endpoint(std::string_view url, std::string_view issuer) {
  return is_safe_source(url) && (url.starts_with("https:") || issuer.starts_with("http:")) &&
         is_one_ascii_word(url);
}

}  // namespace

result<provider_endpoints> parse_endpoints(std::string_view discovery, const std::string& issuer) {
  TRY(address_of_keys(discovery, issuer));
  const json document = parse_json(discovery);
  provider_endpoints found;
  for (const auto& [name, url] :
       {std::pair{"authorization_endpoint", &found.authorization},
        std::pair{"token_endpoint", &found.token},
        std::pair{"device_authorization_endpoint", &found.device_authorization},
        std::pair{"revocation_endpoint", &found.revocation}}) {
    *url = text_in(document, name);
    if (url->empty() || is_safe_endpoint(*url, issuer)) continue;
    return fail(errc::invalid,
                std::string("the issuer's ").append(name).append(" is not an https URL"));
  }
  if (found.token.empty()) {
    return fail(errc::invalid, "the issuer's OpenID configuration has no token_endpoint");
  }
  // Most nodes never use this endpoint, so an unsafe address is an error only in user_info().
  found.userinfo = text_in(document, "userinfo_endpoint");
  if (!is_safe_endpoint(found.userinfo, issuer)) found.userinfo.clear();
  // Basic authentication is the default, so the form is used only if the provider requires it.
  const auto methods = texts_in(document, "token_endpoint_auth_methods_supported");
  found.secret_in_form = std::ranges::count(methods, "client_secret_basic") == 0 &&
                         std::ranges::count(methods, "client_secret_post") > 0;
  found.sends_issuer = flag_in(document, "authorization_response_iss_parameter_supported");
  return found;
}

oauth_result<json> parse_oauth_response(unsigned status, std::string_view body,
                                        const oauth_form& sent) {
  json document = parse_json(body.substr(0, provider_response_bytes_max));
  const std::string code = text_in(document, "error");
  if (status == 200 && code.empty()) {
    return oauth_result<json>(boost::system::in_place_value, std::move(document));
  }
  oauth_error refusal{failure_named(code), "the provider responded with "};
  // A response without an OAuth error comes from a proxy or a maintenance page.
  if ((is_outage(status) || code.empty()) && refusal.kind != oauth_failure::slow_down) {
    refusal.kind = oauth_failure::unreachable;
  }
  if (status == 401 && code.empty()) refusal.kind = oauth_failure::invalid_client;
  const bool has_code = !code.empty() && !quotes_credential(code, sent);
  refusal.message += has_code ? excerpt(code, 60) : "status " + std::to_string(status);
  const std::string description = text_in(document, "error_description");
  if (!description.empty() && !quotes_credential(description, sent)) {
    refusal.message += " (" + excerpt(description, 300) + ")";
  }
  return oauth_result<json>(boost::system::in_place_error, std::move(refusal));
}

provider::provider(env::environment env, provider_options options)
    : env_(env),
      options_(std::move(options)),
      client_(provider_client(env, options_.ca_file, options_.proxy)) {}

env::awaitable<oauth_result<output::external_response>> provider::send(
    http::client_request request) {
  if (!http::find(request.headers, "Accept")) {
    request.headers.push_back({"Accept", "application/json"});
  }
  auto sending = client_.send(std::move(request));
  auto response =
      co_await env::with_timeout(env_.loop, provider_patience, "the provider", std::move(sending));
  // A request on a reused connection may be sent twice, which would look like a stolen token.
  client_.close_idle();
  if (response) co_return std::move(*response);
  const bool lasting = response.error().code == errc::invalid;
  co_return oauth_error{lasting ? oauth_failure::misconfigured : oauth_failure::unreachable,
                        response.error().what};
}

env::awaitable<oauth_result<provider_endpoints>> provider::discover() {
  http::client_request request;
  request.url = discovery_url(options_.issuer);
  CO_TRY_LET(const auto response, co_await send(std::move(request)));
  if (response.status != 200) {
    co_return oauth_error{
        is_outage(response.status) ? oauth_failure::unreachable : oauth_failure::misconfigured,
        discovery_url(options_.issuer) + " responded with status " +
            std::to_string(response.status)};
  }
  auto found = parse_endpoints(response.body, options_.issuer);
  if (!found) co_return oauth_error{oauth_failure::misconfigured, found.error().what};
  endpoints_ = *found;
  co_return std::move(*found);
}

env::awaitable<oauth_result<provider_endpoints>> provider::endpoints() {
  if (endpoints_) co_return *endpoints_;
  co_return co_await discover();
}

env::awaitable<bool> provider::rejects(std::string authorization_url) {
  http::client_request request;
  request.url = std::move(authorization_url);
  request.headers.push_back({"Accept", "text/html"});
  const auto response = co_await send(std::move(request));
  co_return response && response->status == 400;
}

env::awaitable<oauth_result<json>> provider::post(std::string url, oauth_form form) {
  http::client_request request;
  request.method = http::method::post;
  request.url = std::move(url);
  request.headers.push_back({"Content-Type", "application/x-www-form-urlencoded"});
  std::string secret;
  if (!options_.client_secret_file.empty()) {
    const auto read = [this] {
      return output::read_setting_secret(env_.fs, options_.client_secret_file);
    };
    auto text = co_await env::offload(env_.loop, read);
    if (!text) co_return oauth_error{oauth_failure::misconfigured, text.error().what};
    secret = std::move(*text);
  }
  if (secret.empty() || endpoints_->secret_in_form) {
    form.push_back({"client_id", options_.client_id});
    if (!secret.empty()) form.push_back({"client_secret", secret});
  } else {
    request.headers.push_back({"Authorization", "Basic "});
    append_base64(request.headers.back().value,
                  percent_encode(options_.client_id) + ":" + percent_encode(secret));
  }
  request.body = http::format_query(form);
  form.push_back({"client_secret", secret});
  CO_TRY_LET(const auto response, co_await send(std::move(request)));
  co_return parse_oauth_response(response.status, response.body, form);
}

env::awaitable<oauth_result<token_response>> provider::request_tokens(oauth_form form) {
  CO_TRY_LET(const auto known, co_await endpoints());
  CO_TRY_LET(const json body, co_await post(known.token, std::move(form)));
  if (!body.is_object()) {
    co_return oauth_error{oauth_failure::unreachable, "the provider's response is not valid JSON"};
  }
  co_return token_response{text_in(body, "id_token"), text_in(body, "refresh_token"),
                           text_in(body, "access_token")};
}

env::awaitable<oauth_result<token_response>> provider::renew(std::string refresh_token) {
  return request_tokens(
      {{"grant_type", "refresh_token"}, {"refresh_token", std::move(refresh_token)}});
}

env::awaitable<oauth_result<device_grant>> provider::authorize_device(std::string scopes,
                                                                      oauth_form more) {
  CO_TRY_LET(const auto known, co_await endpoints());
  if (known.device_authorization.empty()) {
    co_return oauth_error{oauth_failure::misconfigured,
                          "the provider does not offer the device authorization flow"};
  }
  more.push_back({"scope", std::move(scopes)});
  CO_TRY_LET(const json body, co_await post(known.device_authorization, std::move(more)));
  device_grant grant{
      text_in(body, "device_code"),        text_in(body, "user_code"),
      text_in(body, "verification_uri"),   text_in(body, "verification_uri_complete"),
      seconds_in(body, "expires_in", 600), seconds_in(body, "interval", 5)};
  // Google uses a name from a draft of the specification.
  if (grant.verification_uri.empty()) grant.verification_uri = text_in(body, "verification_url");
  if (grant.device_code.empty() || grant.user_code.empty() || grant.verification_uri.empty()) {
    co_return oauth_error{oauth_failure::misconfigured,
                          "the provider's response has no device code, user code or address"};
  }
  co_return grant;
}

env::awaitable<oauth_result<json>> provider::user_info(std::string access_token) {
  CO_TRY_LET(const auto known, co_await endpoints());
  if (known.userinfo.empty() || !is_one_ascii_word(access_token)) {
    co_return oauth_error{oauth_failure::misconfigured,
                          std::string("-oidc.groups-from-userinfo is set, but the provider ") +
                              (known.userinfo.empty() ? "has no userinfo_endpoint with an https URL"
                                                      : "issued no usable access token")};
  }
  http::client_request request;
  request.url = known.userinfo;
  request.headers.push_back({"Authorization", "Bearer " + access_token});
  CO_TRY_LET(const auto response, co_await send(std::move(request)));
  if (response.status != 200) {
    co_return oauth_error{
        is_outage(response.status) ? oauth_failure::unreachable : oauth_failure::other,
        "the UserInfo endpoint responded with status " + std::to_string(response.status)};
  }
  json claims = parse_json(std::string_view(response.body).substr(0, provider_response_bytes_max));
  if (!claims.is_object()) {
    co_return oauth_error{oauth_failure::misconfigured,
                          "the UserInfo response is not a JSON object of at most 1 MiB. "
                          "-oidc.groups-from-userinfo does not support signed responses"};
  }
  co_return oauth_result<json>(boost::system::in_place_value, std::move(claims));
}

env::awaitable<oauth_result<bool>> provider::revoke(std::string refresh_token) {
  CO_TRY_LET(const auto known, co_await endpoints());
  if (known.revocation.empty()) co_return false;
  oauth_form form{{"token", std::move(refresh_token)}, {"token_type_hint", "refresh_token"}};
  CO_TRY(co_await post(known.revocation, std::move(form)));
  co_return true;
}

}  // namespace oklog::signon
