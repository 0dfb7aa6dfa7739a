// What makes exported files provable with common tools: hashes, signatures that `openssl dgst`
// checks, and timestamps of RFC 3161. Nothing here contacts anybody.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "oklog/access/digest.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::access {

// The SHA-256 of bytes that arrive in pieces.
class sha256_stream {
 public:
  sha256_stream();
  ~sha256_stream();
  void update(std::string_view bytes);
  // Call it once, at the end.
  bytes32 finish();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

// Both in PEM.
struct signer_key {
  std::string private_pem;
  std::string public_pem;
};
// P-256, like the keys of `oklog tls`.
result<signer_key> make_signer_key();
// Takes any EC or RSA key without a passphrase. Error: invalid.
result<signer_key> read_signer_key(std::string private_pem);
// What `openssl dgst -sha256 -sign` would write.
result<std::string> sign_text(const signer_key& key, std::string_view text);

// A TimeStampReq for that SHA-256, in DER. It asks for the authority's certificate.
result<std::string> timestamp_request(const bytes32& digest);

struct timestamp_claim {
  wall_time time;
  std::string signer;  // the subject of its certificate, in printable ASCII
  std::string issuer;
};
// What a TimeStampResp says, if it was granted for that SHA-256 and its signature fits the
// certificate in it. Whether that certificate deserves trust is for `openssl ts -verify` to say.
// Error: invalid, with the reason.
result<timestamp_claim> check_timestamp(std::string_view reply, const bytes32& digest);

}  // namespace oklog::access
