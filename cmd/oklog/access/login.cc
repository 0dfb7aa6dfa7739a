// Implements `oklog login`, which signs in with the device authorization flow (RFC 8628).
#include "cmd/oklog/access/login.h"

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "cmd/oklog/access/saved_logins.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/verbs.h"
#include "features/signon/cookie_cipher.h"
#include "features/signon/issuer_keys.h"
#include "oklog/access/digest.h"
#include "oklog/api/call.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

using signon::oauth_failure;

constexpr duration login_node_wait = std::chrono::seconds(10);
constexpr std::uint64_t login_response_bytes_max = 1 << 20;
constexpr duration slow_down_step = std::chrono::seconds(5);
constexpr int failed_polls_max = 4;
constexpr std::size_t login_url_bytes_max = 2000;

// Requests a JSON object from a node, with `token` instead of the command's own credentials.
env::awaitable<result<json>> request_with_token(env::environment env, std::string url,
                                                std::string token) {
  http::client client(env, api::peer_timeouts(login_node_wait));
  http::client_request request = api::get_request(url);
  request.anonymous = true;
  if (!token.empty()) request.headers.push_back({"Authorization", "Bearer " + token});
  auto response = co_await client.send(std::move(request));
  if (!response) co_return about_usual_node(response.error(), url);
  if (response->status() != 200) {
    env.self = nullptr;  // The caller's advice would be about another token.
    const api::refusal refusal = co_await api::read_refusal(env, *response);
    const bool missing = refusal.status == 404 && refusal.from != api::refusal::origin::proxy;
    const error failure = api::error_of(refusal, {.other_4xx = errc::invalid});
    co_return missing ? fail(errc::not_found, failure.what) : failure;
  }
  CO_TRY_LET(const std::string body, co_await response->read_all(login_response_bytes_max));
  co_return result<json>(boost::system::in_place_value, parse_json(body));
}

bool is_on_this_machine(const std::string& base) {
  const auto url = http::parse_url(base);
  return url && signon::is_safe_source("http://" + url->authority());
}

error login_failure(const signon::provider_options& provider, const signon::oauth_error& e) {
  std::string text = "cannot sign in at " + excerpt(provider.issuer) + ": " + e.message;
  if (e.kind == oauth_failure::unreachable) {
    text += ". Try again later, or use an oklog token in the meantime";
    if (provider.proxy.empty()) text += ". If this machine needs an HTTP proxy, add -oidc.proxy";
  } else if (e.kind == oauth_failure::access_denied) {
    text += ". Run this command again, and approve the request in the browser";
  } else if (e.kind == oauth_failure::expired_token) {
    text = "the code expired before you confirmed it. Run this command again";
  } else if (e.kind != oauth_failure::misconfigured) {
    text += ". Ask an administrator to check that \"" + excerpt(provider.client_id) +
            "\" (the nodes' -oidc.cli-client-id) is a public client that may use the device flow "
            "and the scopes in -oidc.scopes";
  }
  return fail(errc::unavailable, text);
}

// Shows the code, and polls until the user has confirmed it or the code has expired.
env::awaitable<signon::oauth_result<signon::token_response>> run_device_flow(
    env::environment env, signon::provider& provider, std::string scopes) {
  // The device flow does not define PKCE, but Keycloak demands it if a client is set to use it.
  const std::string verifier = signon::random_text();
  signon::oauth_form challenge{
      {"code_challenge", signon::base64url(access::as_text(access::sha256(verifier)))},
      {"code_challenge_method", "S256"}};
  CO_TRY_LET(const auto grant, co_await provider.authorize_device(scopes, std::move(challenge)));
  const bool complete = !grant.verification_uri_complete.empty();
  const std::string page = complete ? grant.verification_uri_complete : grant.verification_uri;
  if (!signon::is_safe_source(page.substr(0, page.find_first_of("?#")))) {
    co_return signon::oauth_error{oauth_failure::misconfigured,
                                  "the provider's verification page is not an https URL"};
  }
  std::fprintf(stderr,
               "To sign in, open this address in a browser on any device:\n\n  %s\n\n%s %s\n",
               excerpt(page, login_url_bytes_max).c_str(),
               complete ? "If you are shown a code, check that it is" : "Then enter the code",
               excerpt(grant.user_code).c_str());
  const signon::oauth_form form{{"grant_type", "urn:ietf:params:oauth:grant-type:device_code"},
                                {"device_code", grant.device_code},
                                {"code_verifier", verifier}};
  const boot_time deadline = env.clock.boot() + grant.expires_in;
  duration interval = grant.interval;
  int failures = 0;
  while (env.clock.boot() + interval < deadline) {
    co_await env.loop.sleep(interval);
    auto tokens = co_await provider.request_tokens(form);
    if (tokens) co_return std::move(tokens);
    const oauth_failure kind = tokens.error().kind;
    failures = kind == oauth_failure::unreachable ? failures + 1 : 0;
    if (kind == oauth_failure::slow_down) {
      interval += slow_down_step;
    } else if (failures > 0 && failures < failed_polls_max) {
      interval *= 2;
    } else if (kind != oauth_failure::authorization_pending) {
      co_return std::move(tokens);
    }
  }
  co_return signon::oauth_error{oauth_failure::expired_token, ""};
}

// A replaced refresh token is not revoked, because providers would then also revoke the new one if
// both came from the same browser session.
result<> add_login(env::filesystem& fs, const saved_login& login) {
  TRY_LET(saved_logins all, read_logins(fs));
  for (saved_login& old : all) {
    for (const std::string& base : login.addresses) {
      std::erase_if(old.addresses, [&](const auto& other) { return is_same_address(other, base); });
    }
  }
  std::erase_if(all, [](const saved_login& old) { return old.addresses.empty(); });
  all.push_back(login);
  return write_logins(fs, all);
}

std::string signed_in_text(const json& user, const saved_login& login) {
  std::string topics;
  for (const std::string& topic : texts_in(user, "topics")) {
    topics.append(topics.empty() ? " for " : ", ").append(topic);
  }
  return "Signed in to " + login.address_list() + " as " + excerpt(text_in(user, "name"), 300) +
         ", with the " + excerpt(text_in(user, "may")) + " permission" + excerpt(topics, 1000) +
         ".\n";
}

error refusal_of_login(error refusal) {
  if (has_cause(refusal, "token_expired")) {
    refusal.what += ". Check that the clocks of the node and the provider agree";
  } else if (has_cause(refusal, "needs_group")) {
    refusal.what += ". Ask an administrator to grant a permission to one of your groups";
  }
  return with_context("the provider accepted you, but the node did not", std::move(refusal));
}

// Returns the sentence that describes the user. Nothing is saved unless the node accepts the token.
env::awaitable<result<std::string>> sign_in(env::environment env, std::string base,
                                            saved_login login) {
  CO_TRY_LET(const login_settings settings, co_await request_login_settings(env, base));
  // A remote node must not direct requests to the unencrypted services on the user's machine.
  if (!signon::is_safe_source(settings.issuer) ||
      !(settings.issuer.starts_with("https:") || is_on_this_machine(base))) {
    co_return fail(errc::invalid, "the node's -oidc.issuer is not an https URL");
  }
  const result<> usable = signon::check_provider_proxy(login.provider.proxy, settings.issuer);
  if (!usable) co_return with_context("-oidc.proxy", usable.error());
  login.provider.issuer = settings.issuer;
  login.provider.client_id = settings.client_id;
  auto early_lock = co_await lock_logins(env);
  if (!early_lock) co_return with_context("cannot save a sign-in", early_lock.error());
  early_lock->reset();
  // The node chooses the client, so the user must be able to see whose token it will receive.
  std::fprintf(stderr, "This node uses the client \"%s\" at %s.\n",
               excerpt(settings.client_id).c_str(),
               excerpt(settings.issuer, login_url_bytes_max).c_str());
  signon::provider provider(env, login.provider);
  auto tokens = co_await run_device_flow(env, provider, settings.scopes);
  if (!tokens) co_return login_failure(login.provider, tokens.error());
  CO_TRY(login.accept(std::move(*tokens), env.clock.now()));
  const auto user = co_await request_with_token(env, base + "/-/login", login.id_token);
  if (!user) co_return refusal_of_login(user.error());
  CO_TRY_LET(const auto lock, co_await lock_logins(env));
  const auto save = [&env, &login] { return add_login(env.fs, login); };
  const result<> saved = co_await env::offload(env.loop, save);
  if (!saved) co_return with_context("cannot save the sign-in", saved.error());
  if (login.refresh_token.empty()) {
    (void)say("login",
              "warning: the provider issued no refresh token, so this sign-in ends in " +
                  format_duration(login.lifetime) +
                  ". Ask an administrator to allow refresh tokens for the client, and to add "
                  "offline_access to -oidc.scopes",
              exit_done);
  }
  co_return signed_in_text(*user, login);
}

env::awaitable<int> sign_in_and_report(env::environment env, std::string base, saved_login login) {
  const auto text = co_await sign_in(env, std::move(base), std::move(login));
  if (!text) co_return say("login", text.error().what, exit_failed);
  (void)write_out(*text);
  co_return exit_done;
}

// Returns the source of the token that commands would use instead of a sign-in, if there is one.
std::string overriding_token(env::filesystem& fs) {
  for (const char* variable : {"OKLOG_TOKEN", "OKLOG_TOKEN_FILE"}) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && *value != 0) return variable;
  }
  return fs.readable_by_others(usual_token_file()).has_value() ? excerpt(usual_token_file()) : "";
}

}  // namespace

env::awaitable<result<login_settings>> request_login_settings(env::environment env,
                                                              std::string base) {
  const auto found = co_await request_with_token(env, base + "/-/signin/settings", "");
  const bool missing = !found && (found.error().code == errc::not_found ||
                                  has_cause(found.error(), "token_missing"));
  if (missing) {
    co_return fail(errc::not_found,
                   "this node does not offer sign-in, because it runs an older version or was "
                   "started without -oidc.client-id. Use a token instead (see `oklog help token`)");
  }
  if (!found) co_return found.error();
  login_settings settings{text_in(*found, "issuer"), text_in(*found, "cli_client_id"),
                          text_in(*found, "scopes")};
  if (settings.client_id.empty()) {
    co_return fail(errc::not_found,
                   "this node does not offer sign-in for the command line. Ask an administrator to "
                   "register a public client for the device flow, and to set -oidc.cli-client-id");
  }
  co_return settings;
}

int run_login(const std::vector<std::string>& args) {
  std::string store = "localhost:7650";
  credentials who;
  saved_login login;
  flags f("login",
          "Signs you in with your company's account. You confirm a code in a browser, which may be "
          "on another machine. Other commands then use this sign-in for the addresses in -store, "
          "unless you give them a token, and renew it until you run `oklog logout`.");
  f.add("store", store,
        "address of a node, or of several nodes of one cluster with commas between");
  declare_tls(f, who);
  f.add("oidc.ca", login.provider.ca_file,
        "file with a private CA certificate to trust for the identity provider");
  f.add("oidc.proxy", login.provider.proxy,
        "connect to the identity provider through this HTTP proxy, such as http://proxy:3128; "
        "later commands use the same proxy to renew the sign-in");
  if (auto code = f.parse(args)) return *code;
  if (const auto valid = signon::check_provider_proxy(login.provider.proxy, ""); !valid) {
    return f.wrong("oidc.proxy", valid.error().what);
  }
  for (const std::string& address : store_addresses(store)) {
    auto url = store_url(address);
    if (!url) return f.wrong("store", url.error().what);
    if (!who.token_plain && !signon::is_safe_source(*url)) {
      return f.wrong("store", "the connection to " + printable(address) +
                                  " would not be encrypted. Use an https:// address, or add "
                                  "-token.plain to this and later commands");
    }
    login.addresses.push_back(std::move(*url));
  }
  if (std::string& ca = login.provider.ca_file; !ca.empty()) {
    std::error_code failure;  // Later commands may run in another directory.
    const auto absolute = std::filesystem::absolute(ca, failure);
    if (failure) return f.wrong("oidc.ca", failure.message());
    ca = absolute.string();
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  const int code = world.run(sign_in_and_report(self.env(), *base, std::move(login)), end_by);
  const std::string token = overriding_token(world.env().fs);
  if (code != exit_done || token.empty()) return code;
  return say("login",
             "warning: commands will use the token in " + token +
                 " instead of this sign-in. Remove that token to use the sign-in",
             exit_done);
}

}  // namespace oklog::cmd
