// Creates, renews and ends web UI sessions with the provider. Loop thread only.
#pragma once

#include <cstddef>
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

  // `tasks` runs the revocations, and must stay alive while the node serves requests.
  void start(env::task_group& tasks) { tasks_ = &tasks; }

  // Exchanges an authorization code for a session.
  env::awaitable<session_outcome> create(sign_in_attempt attempt, std::string code);
  // Requests with the same refresh token share one request to the provider, and its result.
  // After repeated failures, the provider is contacted less often, and the session may be refused.
  env::awaitable<session_outcome> renew(web_session session);
  // Ends the session on all nodes, and revokes its refresh token.
  env::awaitable<void> end(const http::request& r, web_session session);
  // Revokes the refresh token in the background. This waits at most a second for the provider.
  env::awaitable<void> revoke(web_session session);
  bool has_ended(const web_session& session) const;

 private:
  struct renewal {
    explicit renewal(env::scheduler& loop) : finished(loop) {}
    env::event finished;
    std::optional<session_outcome> outcome;
    boot_time finished_at{};
  };

  struct failed_renewals {
    unsigned count = 0;
    unsigned own_count = 0;  // The failures that occurred while the provider was working.
    boot_time retry_at{};
    wall_time session_ends{};
    sign_in_failure last;
  };

  env::awaitable<sign_in_failure> diagnose(oauth_error error, bool from_user_info = false);
  void note_renewal(const web_session& session, std::optional<sign_in_failure>& failure);
  env::awaitable<void> request_revocation(web_session session, std::shared_ptr<env::event> done);
  env::awaitable<session_outcome> request_renewal(web_session session);
  env::awaitable<session_outcome> apply(web_session session, token_response tokens);
  sign_in_result<std::vector<std::string>> groups_with_access(const access::person& user) const;

  const node::node_core& core_;
  issuer_keys& keys_;
  provider& provider_;
  std::string redirect_uri_;
  std::map<std::string, std::shared_ptr<renewal>> renewals_;  // Keyed by the old cookies.
  std::map<std::string, failed_renewals> failures_;           // Keyed by the session's nonce.
  boot_time outage_until_{};  // Until then, an outage is assumed without testing the provider.
  env::task_group* tasks_ = nullptr;
  std::size_t revocations_ = 0;  // The number of revocations in progress.
};

}  // namespace oklog::signon
