// Creates, renews and ends web UI sessions with the provider. Loop thread only.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/signon/issuer_keys.h"
#include "features/signon/node/cookie_jar.h"
#include "features/signon/node/sign_in_failure.h"
#include "node/feature.h"
#include "oklog/access/rules.h"

namespace oklog::signon {

// Even if a renewal fails, the session may have a new refresh token that must be saved or revoked.
struct session_outcome {
  web_session session;
  std::optional<sign_in_failure> failure;
};

class session_issuer {
 public:
  // The references must outlive this object.
  session_issuer(const node::node_core& core, issuer_keys& keys, provider& idp,
                 std::string redirect_uri);

  // Exchanges an authorization code for a session.
  env::awaitable<session_outcome> create(sign_in_attempt attempt, std::string code);
  // Requests with the same refresh token share one request to the provider, and its result.
  env::awaitable<session_outcome> renew(web_session session);
  // Makes this node reject the session, and revokes its refresh token. Other nodes accept a copy of
  // its cookie until the ID token expires.
  env::awaitable<void> end(web_session session);
  bool has_ended(const web_session& session) const { return ended_.contains(session.nonce); }

 private:
  struct renewal {
    explicit renewal(env::scheduler& loop) : finished(loop) {}
    env::event finished;
    std::optional<session_outcome> outcome;
    boot_time finished_at{};
  };

  env::awaitable<session_outcome> request_renewal(web_session session);
  env::awaitable<session_outcome> apply(web_session session, token_response tokens);
  sign_in_result<std::vector<std::string>> groups_with_access(const access::person& user) const;

  const node::node_core& core_;
  issuer_keys& keys_;
  provider& provider_;
  std::string redirect_uri_;
  std::map<std::string, std::shared_ptr<renewal>> renewals_;  // Keyed by the old cookies.
  std::map<std::string, wall_time> ended_;  // Maps each session's nonce to its latest end.
};

}  // namespace oklog::signon
