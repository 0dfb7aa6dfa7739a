// An authenticated client, and what it may do. Requests and sessions carry one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/scope.h"
#include "oklog/base/time.h"

namespace oklog::access {

// The topics that a client may read or write: all, some or none. It is not a plain list, so that
// "none" cannot be mistaken for "no limit".
class topic_limit {
 public:
  topic_limit() = default;                              // none
  explicit topic_limit(std::vector<std::string> some);  // these
  static topic_limit all();

  bool every() const { return every_; }
  bool none() const { return !every_ && names_.empty(); }
  bool allows(std::string_view topic) const;
  void add(const topic_limit& more);
  // Sorted, each once. Empty where every() or none().
  const std::vector<std::string>& names() const { return names_; }
  friend bool operator==(const topic_limit&, const topic_limit&) = default;

 private:
  bool every_ = false;
  std::vector<std::string> names_;
};

// How a client authenticated.
enum class proof_kind : std::uint8_t {
  none,  // there is no access file
  token,
  certificate,  // of a client, checked by TLS
  address,      // a line with from:
  open_line,    // no credential, or an unknown one
  node,         // the proof that a node gives (node_proof.h)
  page,         // a page's session (page_session.h)
  sign_on,      // a person's token, which names groups
};
std::string_view name(proof_kind k);

struct principal;
using principal_ptr = std::shared_ptr<const principal>;

struct principal {
  std::string name;  // of a line in the access file, a person or a node; empty without such a file
  access::role role = access::role::admin;
  // For the scope that it was admitted to. For any other, ask topics_for().
  topic_limit topics = topic_limit::all();
  std::uint64_t bytes_per_second = 0;  // limit for sending; 0: none
  proof_kind by = proof_kind::none;
  // A hash of the name, role, topics and credential of its line in the access file. 0: it has no
  // line.
  std::uint64_t line = 0;
  // Page sessions may only do what the role `read` may, whatever their own role.
  bool read_only = false;
  // Of a person: the lines of their groups, and when their token ends.
  std::vector<principal_ptr> grants{};
  wall_time until = wall_time::max();

  bool by_token() const { return by == proof_kind::token || by == proof_kind::sign_on; }
  bool may(scope s) const;
  // A person has each line's right only for that line's topics. None unless may(s).
  topic_limit topics_for(scope s) const;
};

// The client if there is no access file: it may do everything. Never null.
const principal_ptr& anybody();

}  // namespace oklog::access
