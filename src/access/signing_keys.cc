#include "oklog/access/signing_keys.h"

#include <openssl/crypto.h>

#include <utility>

#include "oklog/access/digest.h"
#include "oklog/base/assert.h"

namespace oklog::access {
namespace {

void wipe(std::vector<bytes32>& keys) {
  for (bytes32& key : keys) OPENSSL_cleanse(key.data(), key.size());
}

}  // namespace

signing_keys::signing_keys(std::vector<bytes32> cluster_keys, std::string_view purpose) {
  keys_.reserve(cluster_keys.size());
  for (const bytes32& key : cluster_keys) keys_.push_back(hmac_sha256(as_text(key), purpose));
  wipe(cluster_keys);
}

signing_keys::~signing_keys() {
  wipe(keys_);
}

bytes32 signing_keys::sign(std::string_view text) const {
  ASSERT(!keys_.empty(), "a key to sign with");
  return hmac_sha256(as_text(keys_.front()), text);
}

bool signing_keys::is_right(std::string_view text, const bytes32& signature) const {
  bool right = false;
  for (const bytes32& key : keys_) right |= same(hmac_sha256(as_text(key), text), signature);
  return right;
}

}  // namespace oklog::access
