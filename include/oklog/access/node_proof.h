// Nodes authenticate to each other with a signed header, called a proof, in every request. The
// signing key is derived from the cluster key and is never sent. A proof is valid only for one
// request to one node, and only for a limited time. The header has this format:
//
//   Oklog-Proof: 1 <sender> <unix ms> <nonce> <SHA-256 of the body> <HMAC-SHA256 of the
//                preceding fields and the method, target and receiver>
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "oklog/access/signing_keys.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog::access {

inline constexpr std::string_view proof_header = "Oklog-Proof";
// The largest allowed difference between two nodes' clocks, including the request's travel time.
inline constexpr duration proof_age_max = std::chrono::minutes(10);

class request_signing_keys {
 public:
  request_signing_keys() = default;
  explicit request_signing_keys(std::vector<bytes32> cluster_keys);
  bool empty() const { return keys_.empty(); }
  const signing_keys& signing() const { return keys_; }

 private:
  signing_keys keys_;
};

struct asked {
  std::string_view method;
  std::string_view target;  // The path and query string, exactly as sent.
  ulid receiver;
};

struct proof {
  ulid sender;
  wall_time at;
  std::uint64_t nonce = 0;
  bytes32 body{};
};

// Returns the value of the proof header. `nonce` must be random, and `keys` must not be empty.
std::string prove(const request_signing_keys& keys, const asked& what, std::string_view body,
                  ulid sender, wall_time now, std::uint64_t nonce);

// Verifies a proof header. The body is checked later, by is_body(). Fails with `timeout` if the
// signature is valid but the clocks differ too much, and with `invalid` for any other problem.
// Error messages never quote the header.
result<proof> check_proof(const request_signing_keys& keys, std::string_view header,
                          const asked& what, wall_time now);
bool is_body(const proof& p, std::string_view body);

// Remembers which proofs have been used, to prevent replay attacks.
class replay_cache {
 public:
  // This many proofs use about 24 MB. At the limit, the oldest proofs are discarded first.
  static constexpr std::size_t proofs_max = 500'000;

  // Records a proof that check_proof() accepted. Returns false if the proof was already used.
  bool take(const proof& p, wall_time now);
  std::size_t size() const { return size_; }

 private:
  std::map<std::int64_t, std::unordered_set<std::uint64_t>> by_minute_;
  std::size_t size_ = 0;
};

}  // namespace oklog::access
