// Keeps sign-in attempts and sessions in encrypted cookies, so that any node can continue them
// (rule K70). This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/signing_keys.h"
#include "oklog/base/time.h"
#include "oklog/http/message.h"

namespace oklog::signon {

// These limits keep each cookie below the 4,096 bytes that browsers accept.
inline constexpr std::size_t return_link_bytes_max = 2000;
inline constexpr std::size_t session_groups_max = 250;
inline constexpr std::size_t refresh_token_bytes_max = 2900;

inline constexpr duration attempt_age = std::chrono::minutes(15);

// Describes a visit to the provider from which the browser has not returned yet.
struct sign_in_attempt {
  std::string state;
  std::string nonce;
  std::string verifier;     // The PKCE code verifier.
  std::string return_link;  // The query and fragment of the web UI's address.
  bool asks_consent = false;
  wall_time until{};
};

struct web_session {
  std::string nonce;    // The nonce of the sign-in, which also identifies the session.
  std::string subject;  // A hash of the `sub` claim.
  std::string name;
  std::vector<std::string> groups;  // The digests of the user's groups in the access file.
  wall_time renew_at{};
  wall_time until{};  // When the ID token expires. This is never later than `ends`.
  wall_time ends{};
  std::string refresh_token;  // May be empty.
};

// Each string is the value of a Set-Cookie header.
using cookie_changes = std::vector<std::string>;

class cookie_jar {
 public:
  // `cluster_keys` must outlive the jar. Cookies that were made for another `client` are ignored.
  // The names of the session's cookies depend on `base_url`, the cluster's public address.
  cookie_jar(const std::vector<access::bytes32>& cluster_keys, std::string client,
             std::string_view base_url);

  // Also deletes the browser's oldest attempts if together they would make its requests too large.
  cookie_changes save(const sign_in_attempt& attempt, const http::request& r, wall_time now) const;
  std::optional<sign_in_attempt> attempt_in(const http::request& r, std::string_view state,
                                            wall_time now) const;
  std::string remove(const sign_in_attempt& attempt) const;

  // Nodes before 0.8.0 recognize only the names that all clusters share. The request's cookies with
  // the other names are deleted, unless they belong to another cluster.
  cookie_changes save(const web_session& session, const http::request& r, wall_time now,
                      bool shared_names = false) const;
  // Returns the session until it ends, even if its ID token has expired.
  std::optional<web_session> session_in(const http::request& r, wall_time now) const;
  cookie_changes remove_session(const http::request& r, wall_time now) const;

 private:
  std::optional<web_session> read_session(const http::request& r, const std::string& prefix,
                                          wall_time now) const;
  void remove_if_ours(const http::request& r, const std::string& prefix, wall_time now,
                      cookie_changes& changes) const;
  std::string attempt_cookie(std::string_view state) const;
  std::optional<sign_in_attempt> read_attempt(std::string_view value, wall_time now) const;
  std::string set_cookie(std::string_view name, std::string_view value, duration age) const;

  const std::vector<access::bytes32>& keys_;
  std::string client_;
  bool secure_;
  std::string prefix_;
  std::string own_prefix_;  // `prefix_` followed by a digest of the cluster's address.
};

}  // namespace oklog::signon
