// The session that a page gets in exchange for a token. Its cookie is signed, expires, is
// read-only, and does not contain the token. Every node with the cluster's key accepts it, as long
// as the token's line is in the access file. A person's ends with their token.
#pragma once

#include <cstdint>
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
  // Without a keyring: one random key of this process.
  explicit page_keys(std::vector<bytes32> cluster_keys);
  bool empty() const { return keys_.empty(); }
  const signing_keys& signing() const { return keys_; }

 private:
  signing_keys keys_;
};

struct page_session {
  std::string name;        // of the line in the access file, or of a person
  std::uint64_t line = 0;  // principal::line
  wall_time until;
  std::set<std::uint64_t> grants{};  // of a person: principal::line of each
};

wall_time page_session_end(const principal& who, wall_time now);

// The cookie's value: only letters, digits and . _ - @ + % ~. REQUIRES: keys; `who` has a line in
// the access file.
std::string begin_page_session(const page_keys& keys, const principal& who, wall_time now);
// rules::reader() checks that its line still exists. Error: invalid: not signed by us, or expired.
result<page_session> read_page_session(const page_keys& keys, std::string_view cookie,
                                       wall_time now);

}  // namespace oklog::access
