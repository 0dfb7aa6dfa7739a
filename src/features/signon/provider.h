// Sends OAuth requests to an OpenID Connect provider, for both the node and `oklog login`. No error
// from this file contains a token, a code or the client secret. Loop thread only.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/json.h"
#include "output/external_client.h"

namespace oklog::signon {

// An address is empty if the provider does not offer that endpoint.
struct provider_endpoints {
  std::string authorization;
  std::string token;
  std::string device_authorization;
  std::string revocation;
  std::string userinfo;
  bool secret_in_form = false;  // If false, the secret is sent with Basic authentication.
  bool sends_issuer = false;    // If true, authorization responses contain `iss` (RFC 9207).
};

// Fails with errc::invalid if the OpenID configuration belongs to another issuer, has no token
// endpoint, or names an endpoint that could be reached without encryption.
result<provider_endpoints> parse_endpoints(std::string_view discovery, const std::string& issuer);

enum class oauth_failure {
  unreachable,     // The provider is down or overloaded, so the same request may succeed later.
  misconfigured,   // A certificate, a file or a response is unusable, or an endpoint is missing.
  invalid_client,  // The client ID or secret is wrong, or the client may not use this flow.
  invalid_grant,   // The code or refresh token has expired, was revoked, or was already used.
  authorization_pending,
  slow_down,
  access_denied,
  expired_token,
  other,  // The provider refused the request for the reason in the message.
};

struct oauth_error {
  oauth_failure kind = oauth_failure::other;
  std::string message;  // Names the cause, and is safe to print and to log.
};

template <class T>
using oauth_result = boost::system::result<T, oauth_error>;

struct token_response {
  std::string id_token;       // May be empty, especially after a renewal.
  std::string refresh_token;  // If this is empty after a renewal, the old one remains valid.
  std::string access_token;   // This is used only to request UserInfo, and is never saved.
};

// The response to a device authorization request (RFC 8628, section 3.2). The provider chooses the
// texts, so they must be escaped before they are printed.
struct device_grant {
  std::string device_code;
  std::string user_code;
  std::string verification_uri;
  std::string verification_uri_complete;  // May be empty.
  duration expires_in{};
  duration interval{};
};

using oauth_form = std::vector<http::parameter>;

// Returns the JSON body of a successful response. Otherwise, returns the OAuth error, and omits its
// description if that quotes a confidential parameter of `sent`.
oauth_result<json> parse_oauth_response(unsigned status, std::string_view body,
                                        const oauth_form& sent);

struct provider_options {
  std::string issuer;
  std::string client_id;
  std::string client_secret_file;  // Empty for a public client. It is read for each request.
  std::string ca_file;             // If this is empty, the system's authorities are trusted.
  std::string proxy;               // If this is empty, the provider is contacted directly.
};

// Each call first discovers the endpoints if necessary, and waits at most 10 seconds per request.
class provider {
 public:
  provider(env::environment env, provider_options options);

  // Fetches the endpoints, even if they are already known.
  env::awaitable<oauth_result<provider_endpoints>> discover();
  env::awaitable<oauth_result<provider_endpoints>> endpoints();
  // Returns true if the provider responds to this authorization request with status 400.
  env::awaitable<bool> rejects(std::string authorization_url);
  // Sends a grant to the token endpoint. The client's credentials are added to the form.
  env::awaitable<oauth_result<token_response>> request_tokens(oauth_form form);
  env::awaitable<oauth_result<token_response>> renew(std::string refresh_token);
  // `more` may contain further parameters, such as a PKCE challenge.
  env::awaitable<oauth_result<device_grant>> authorize_device(std::string scopes, oauth_form more);
  // Returns the claims from the UserInfo endpoint. The caller must check their subject.
  env::awaitable<oauth_result<json>> user_info(std::string access_token);
  // Returns false if the provider has no revocation endpoint.
  env::awaitable<oauth_result<bool>> revoke(std::string refresh_token);

 private:
  env::awaitable<oauth_result<output::external_response>> send(http::client_request request);
  env::awaitable<oauth_result<json>> post(std::string url, oauth_form form);

  env::environment env_;
  provider_options options_;
  output::external_client client_;
  std::optional<provider_endpoints> endpoints_;
};

}  // namespace oklog::signon
