// The access file lists the clients, their permissions and their authentication methods.
//
//   # name    role   topics  authentication method
//   grafana   read   web,db  sha256:<64 digits, printed by "oklog token">
//   agents    write  *       sha256:<...>      limit=50MB/s
//   probe     watch  -       cert:probe.example.com
//   ops       admin  *       sha256:<...>      until=2027-06-30
//   old       write  legacy  from:10.1.0.0/16
//   shop      alert  shop    group:shop-devs
//   everyone  admin  *       open
//
// Several lines may share a name if they differ only in their credential and until=, which allows
// tokens to be rotated. This code does no I/O, so the caller supplies the file's text and the time.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "oklog/access/principal.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::access {

struct access_line;
struct page_session;

// Indicates whether a single sign-on token lists the user's groups.
enum class groups_claim {
  present,
  missing,
  omitted,  // The issuer left the list out because it is too long.
  object,   // The claim is an object, and -oidc.groups-from-keys is not set.
};

// The claims of a verified single sign-on token.
struct person {
  std::string name;
  std::vector<std::string> groups;
  wall_time until;
  groups_claim claim = groups_claim::present;
};

// The credentials that a client presents, and the permission that its request requires.
struct attempt {
  std::string_view token{};        // The token as received, or empty if there is none.
  std::string_view ip{};           // Empty if the client's address cannot be trusted.
  std::string_view certificate{};  // The name in the verified client certificate, if any.
  // If several lines of the access file match, one that grants this permission is preferred. A
  // client whose own line lacks the permission can therefore still get it from an `open` line.
  scope needs = scope::open;
  const person* signed_on = nullptr;  // The single sign-on user that `token` identifies.
};

class rules {
 public:
  static constexpr std::size_t lines_max = 4096;
  static constexpr std::size_t bytes_max = 1 << 20;

  // Parses an access file, or fails with `invalid`. The error message gives the line number and the
  // expected syntax, but never quotes the line, because it might contain a token.
  static result<rules> parse(std::string_view text);

  enum class denial {
    unknown_token,
    not_a_token,  // The token is mistyped, truncated or from another system.
    expired,
    no_proof,
    no_group,  // None of the user's groups appears in the access file.
  };
  // Authenticates a client. The order of precedence is a token, a certificate, the most specific
  // `from:` network, and finally `open`. A token or certificate may lack the required permission,
  // so the caller must check principal::may(). Tokens are compared with every line in constant
  // time. A single sign-on user gets the combined permissions of all their groups.
  std::variant<principal_ptr, denial> who(const attempt& a, wall_time now) const;
  // Returns a read-only principal for a web UI session, if its access file line is still valid.
  std::variant<principal_ptr, denial> reader(const page_session& s, wall_time now) const;
  // Returns true if the client's line in the access file still exists and has not expired.
  // Long-lived connections call this periodically.
  bool still(const principal& g, wall_time now) const;

  // Returns true if the file has a line such as "everyone admin * open". If `now` is given, expired
  // lines are ignored.
  bool has_open_line(wall_time now = {}) const;
  bool has_groups() const;
  bool has_role(role r) const;
  std::size_t size() const;

 private:
  explicit rules(std::vector<access_line> lines);

  std::shared_ptr<const std::vector<access_line>> lines_;
};

// A valid name has up to 64 letters, digits and . _ - @ +, and starts with a letter or digit.
bool valid_name(std::string_view name);

// Parses the value of until= and returns the expiry time. A date without a time is valid until the
// end of that day. The time zone defaults to UTC so that all nodes agree. Fails with `invalid` if
// the date is malformed or ambiguous. Accepted forms include 2027-06-30, 2027/6/30, 20270630,
// 30.06.2027, 30-Jun-2027, 2027-06-30T18:00 and 2027-06-30T18:00:00+02:00.
result<wall_time> parse_until(std::string_view text);

// Parses a rate such as 50MB/s or 64KiB/s, or fails with `invalid`. The unit is required.
result<std::uint64_t> parse_rate(std::string_view text);

}  // namespace oklog::access
