#include "cmd/oklog/serve/oidc_flags.h"

#include <algorithm>

#include "features/signon/issuer_keys.h"
#include "oklog/base/text.h"

namespace oklog::cmd {
namespace {

std::optional<int> check_oidc_clients(const flags& f, const node::config& config) {
  const node::oidc_options& oidc = config.oidc;
  if (oidc.client_id.empty() && !oidc.client_secret_file.empty()) {
    return f.wrong("oidc.client-secret-file", "has no effect without -oidc.client-id");
  }
  if (oidc.client_id.empty() && oidc.groups_from_userinfo) {
    return f.wrong("oidc.groups-from-userinfo", "has no effect without -oidc.client-id");
  }
  if (oidc.client_id.empty() && oidc.cli_client_id.empty() && !oidc.scopes.empty()) {
    return f.wrong("oidc.scopes", "has no effect without -oidc.client-id or -oidc.cli-client-id");
  }
  if (!oidc.client_secret_file.empty() && oidc.cli_client_id == oidc.client_id) {
    return f.wrong("oidc.cli-client-id",
                   "must name a public client, but this client has a secret. Register a second "
                   "client for oklog login");
  }
  // An ingester has no web UI, so it uses the client ID only to accept that client's tokens.
  if (oidc.client_id.empty() || !config.store) return std::nullopt;
  if (!signon::is_safe_source(config.page_url) ||
      config.page_url.find_first_of("?#") != std::string::npos) {
    return f.wrong("oidc.client-id",
                   "needs -ui.url with the address at which users open the web UI, such as "
                   "https://logs.example.com (http only for localhost)");
  }
  if (config.gossip.keyring.empty()) {
    return f.wrong("oidc.client-id",
                   "needs -cluster.keyring, whose key encrypts the session cookies. To create "
                   "one, run: head -c 32 /dev/urandom | base64 > keyring; chmod 600 keyring");
  }
  return std::nullopt;
}

}  // namespace

void declare_oidc(flags& f, node::oidc_options& oidc) {
  f.add("oidc.issuer", oidc.issuer,
        "URL of the OpenID Connect provider whose tokens are accepted; the group: lines of the "
        "-access file set each user's permissions");
  f.add("oidc.client-id", oidc.client_id,
        "client ID with which the web UI signs users in; register the redirect address "
        "/-/signin/callback under -ui.url for it");
  f.add("oidc.client-secret-file", oidc.client_secret_file,
        "file that contains the secret of -oidc.client-id, unless that is a public client");
  f.add("oidc.cli-client-id", oidc.cli_client_id,
        "public client with which oklog login signs users in (default: -oidc.client-id, if it has "
        "no secret)");
  f.add("oidc.scopes", oidc.scopes,
        "scopes to request in addition to openid, profile and email, such as "
        "groups,offline_access");
  f.add("oidc.audience", oidc.audience,
        "audience whose tokens are accepted in addition to those of oklog's own clients, such as "
        "the client ID of a proxy or Grafana; separate several with commas");
  f.add("oidc.groups-claim", oidc.groups_claim,
        "token claim that lists a user's groups, such as roles or realm_access.roles");
  f.add("oidc.groups-from-userinfo", oidc.groups_from_userinfo,
        "read -oidc.groups-claim from the provider's UserInfo endpoint when a user signs in to the "
        "web UI; oklog login still needs the claim in the ID token");
  f.add("oidc.groups-from-keys", oidc.groups_from_keys,
        "if -oidc.groups-claim is an object, as Zitadel's roles are, use its keys as the groups");
  f.add("oidc.proxy", oidc.proxy,
        "connect to the issuer through this HTTP proxy, such as http://proxy:3128 or "
        "http://USER:PASSWORD@proxy:3128");
  f.add("oidc.ca", oidc.ca_file,
        "PEM file with the certificate authorities that verify the issuer (default: those that "
        "this system trusts)");
}

std::optional<int> check_oidc(const flags& f, const node::config& config) {
  const node::oidc_options& oidc = config.oidc;
  if (oidc.issuer.empty()) {
    for (const char* name : {"oidc.audience", "oidc.groups-claim", "oidc.ca", "oidc.client-id",
                             "oidc.client-secret-file", "oidc.cli-client-id", "oidc.scopes",
                             "oidc.groups-from-userinfo", "oidc.groups-from-keys", "oidc.proxy"}) {
      if (f.given(name)) return f.wrong(name, "has no effect without -oidc.issuer");
    }
    return std::nullopt;
  }
  if (!signon::is_safe_source(oidc.issuer) || oidc.issuer.contains('?')) {
    return f.wrong("oidc.issuer",
                   "expected a URL such as https://example.okta.com (http only for localhost)");
  }
  if (config.access.file.empty()) {
    return f.wrong("oidc.issuer",
                   "has no effect without -access, which assigns permissions to groups");
  }
  const auto is_blank = [](std::string_view name) { return trim(name).empty(); };
  const bool has_client = !oidc.client_id.empty() || !oidc.cli_client_id.empty();
  if ((!has_client || !oidc.audience.empty()) &&
      std::ranges::any_of(split(oidc.audience, ','), is_blank)) {
    return f.wrong(
        "oidc.audience",
        "expected the audience that tokens must be issued for, usually the proxy's client ID. To "
        "sign users in without a proxy, set -oidc.client-id instead");
  }
  if (oidc.groups_claim.empty())
    return f.wrong("oidc.groups-claim", "expected the name of a claim");
  if (!oidc.ca_file.empty() && oidc.issuer.starts_with("http:")) {
    return f.wrong("oidc.ca", "has no effect unless -oidc.issuer begins with https://");
  }
  if (const auto valid = signon::check_provider_proxy(oidc.proxy, oidc.issuer); !valid) {
    return f.wrong("oidc.proxy", valid.error().what);
  }
  return check_oidc_clients(f, config);
}

}  // namespace oklog::cmd
