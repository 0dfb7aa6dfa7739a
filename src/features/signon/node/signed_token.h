// Validates a user's token, which is a signed JWT (rule K39). This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "features/signon/key_set.h"
#include "features/signon/node/sign_in_failure.h"
#include "node/access/sign_on.h"
#include "oklog/base/json.h"
#include "oklog/node/config.h"

namespace oklog::signon {

inline constexpr std::size_t signed_token_bytes_max = 16 << 10;

// Returns denied::token_signature only if fetching new keys might make the token valid.
node::sign_on::verdict check_token(std::string_view token, const key_set& keys,
                                   const node::oidc_options& expected, wall_time now);

// Returns true if fetching the issuer's keys again might make the token valid.
bool needs_other_key(std::string_view token, const key_set& keys,
                     const node::oidc_options& expected, wall_time now);

// Ties an ID token to one sign-in.
struct token_binding {
  std::string_view nonce;
  std::string_view subject;  // Empty for the first token of a session.
};

struct verified_user {
  access::person person;
  std::string subject;  // A hash of the `sub` claim.
};

// Validates an ID token that the web UI's client received from the token endpoint (OpenID Connect
// Core, sections 3.1.3.7 and 12.2).
sign_in_result<verified_user> check_id_token(std::string_view token, const key_set& keys,
                                             const node::oidc_options& expected,
                                             const token_binding& binding, wall_time now);

// Replaces the user's groups with those in a UserInfo response, if it has the groups claim. Fails
// if the response describes another user (OpenID Connect Core, section 5.3.2).
sign_in_result<verified_user> with_user_info(verified_user user, const json& claims,
                                             const node::oidc_options& expected);

}  // namespace oklog::signon
