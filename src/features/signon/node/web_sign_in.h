// Handles the routes with which the web UI signs users in, using the authorization code flow with
// PKCE (rule K70). Loop thread only.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "features/signon/node/session_issuer.h"
#include "node/access/sign_on.h"
#include "oklog/base/seldom.h"

namespace oklog::signon {

// Returns the scopes to request, separated by spaces.
std::string requested_scopes(const node::oidc_options& options);

class web_sign_in {
 public:
  // The references must outlive this object.
  web_sign_in(const node::node_core& core, issuer_keys& keys);

  void start(env::task_group& tasks) { sessions_.start(tasks); }

  env::awaitable<result<>> begin(const http::request& r, http::responder& out);
  env::awaitable<result<>> finish(const http::request& r, http::responder& out);
  env::awaitable<result<>> renew(const http::request& r, http::responder& out);
  env::awaitable<result<>> sign_out(const http::request& r, http::responder& out);

  // Implements sign_on::resume().
  std::optional<node::sign_on::verdict> resume(const http::request& r) const;
  // Returns a recent failure that affects all users, or "".
  std::string trouble() const;

 private:
  std::optional<web_session> session_in(const http::request& r) const;
  void save_session(const http::request& r, http::responder& out, const web_session& session) const;
  std::optional<sign_in_failure> count_visit(const http::request& r);
  sign_in_attempt new_attempt(std::string return_link) const;
  std::string authorization_url(const provider_endpoints& endpoints,
                                const sign_in_attempt& attempt) const;
  env::awaitable<result<>> visit_provider(const http::request& r, http::responder& out,
                                          sign_in_attempt attempt);
  env::awaitable<std::optional<sign_in_failure>> check_response(const http::request& r);
  env::awaitable<result<>> show(http::responder& out, const sign_in_failure& failure,
                                const std::string& return_link, const char* retry_options = "");
  void report(const sign_in_failure& failure);
  void audit(const char* event, const web_session& session, const http::request& r,
             unsigned status);

  const node::node_core& core_;
  std::string base_url_;  // -ui.url without a trailing / or /ui/.
  std::string redirect_uri_;
  provider provider_;
  cookie_jar cookies_;
  session_issuer sessions_;
  bool client_accepted_ = false;  // True once the provider has accepted the redirect address.
  std::string trouble_;
  boot_time trouble_at_{};
  // These count the steps of sign-ins in the minute since `visits_since_`, also by IP address.
  unsigned visits_ = 0;
  std::map<std::string, unsigned> visits_by_address_;
  boot_time visits_since_{};
  seldom failures_;
  seldom missing_refresh_tokens_;
};

}  // namespace oklog::signon
