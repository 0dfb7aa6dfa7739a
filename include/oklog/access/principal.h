// A principal is an authenticated client with its permissions. Every request and session has one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/scope.h"
#include "oklog/base/time.h"

namespace oklog::access {

// The topics that a client may read or write. This is a class rather than a plain list so that "no
// topics" cannot be mistaken for "no restriction".
class topic_limit {
 public:
  topic_limit() = default;                              // Allows no topics.
  explicit topic_limit(std::vector<std::string> some);  // Allows only these topics.
  static topic_limit all();

  bool every() const { return every_; }
  bool none() const { return !every_ && names_.empty(); }
  bool allows(std::string_view topic) const;
  void add(const topic_limit& more);
  // Returns the sorted topic names without duplicates. The list is empty if every() or none().
  const std::vector<std::string>& names() const { return names_; }
  friend bool operator==(const topic_limit&, const topic_limit&) = default;

 private:
  bool every_ = false;
  std::vector<std::string> names_;
};

// The method by which a client authenticated.
enum class auth_method : std::uint8_t {
  none,  // The node has no access file.
  token,
  certificate,  // A client certificate verified by TLS.
  address,      // The client's address matched a `from:` line.
  open_line,    // The credential was missing or unknown, but an `open` line matched.
  node,         // A signed request from another node (see node_proof.h).
  page,         // A web UI session (see page_session.h).
  sign_on,      // A single sign-on token that lists the user's groups.
};
std::string_view name(auth_method k);

struct principal;
using principal_ptr = std::shared_ptr<const principal>;

struct principal {
  std::string name;  // The name of the client, user or node. Empty if there is no access file.
  access::role role = access::role::admin;
  // The topics allowed for the permission that was checked. For other permissions, call
  // topics_for().
  topic_limit topics = topic_limit::all();
  std::uint64_t bytes_per_second = 0;  // The ingest rate limit, or 0 if there is none.
  auth_method by = auth_method::none;
  // A hash of the name, role, topics and credential in the client's line of the access file, or 0
  // if the client has no such line.
  std::uint64_t line = 0;
  // True for web UI sessions, which never have more permissions than the `read` role.
  bool read_only = false;
  // For single sign-on, the access file lines of the user's groups, and the token's expiry time.
  std::vector<principal_ptr> grants{};
  wall_time until = wall_time::max();

  bool by_token() const { return by == auth_method::token || by == auth_method::sign_on; }
  bool may(scope s) const;
  // Returns the topics allowed for `s`. A group's permission applies only to that group's topics.
  topic_limit topics_for(scope s) const;
};

// Returns the principal used when there is no access file, which has all permissions. Never null.
const principal_ptr& anybody();

}  // namespace oklog::access
