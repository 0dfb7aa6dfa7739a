// The web UI exchanges a token for a read-only session. The session cookie is signed, expires, and
// does not contain the token. Every node that has the cluster key accepts the cookie while the
// token is listed in the access file. A single sign-on session ends when the user's token expires.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/principal.h"
#include "oklog/access/signing_keys.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::access {

inline constexpr duration page_session_age = std::chrono::hours(12);

class page_keys {
 public:
  page_keys() = default;
  // If the node has no keyring, the caller passes one random key that lasts until the node exits.
  explicit page_keys(std::vector<bytes32> cluster_keys);
  bool empty() const { return keys_.empty(); }
  const signing_keys& signing() const { return keys_; }

 private:
  signing_keys keys_;
};

struct page_session {
  std::string name;  // The client's name in the access file, or the single sign-on user's name.
  std::uint64_t line = 0;  // See principal::line.
  wall_time until;
  std::set<std::uint64_t> grants{};  // For single sign-on, principal::line of each grant.
  std::string id{};                  // The signed part of the cookie.
  wall_time began{};                 // For a cookie without a page_mark, this is an estimate.
};

// Makes a session distinct from the user's other sessions. Nodes before 0.8.0 reject such a cookie.
struct page_mark {
  wall_time began;
  std::uint64_t random = 0;
};

wall_time page_session_end(const principal& who, wall_time now);

// Returns the value of a session cookie, which contains only letters, digits and . _ - @ + % ~.
// `keys` must not be empty, and `who` must match a line in the access file.
std::string begin_page_session(const page_keys& keys, const principal& who, wall_time now,
                               const std::optional<page_mark>& mark = std::nullopt);
// Parses a session cookie. Fails with `invalid` if the cookie has expired or was not signed with
// `keys`. Use rules::reader() to check that the access file still allows the session.
result<page_session> read_page_session(const page_keys& keys, std::string_view cookie,
                                       wall_time now);

}  // namespace oklog::access
