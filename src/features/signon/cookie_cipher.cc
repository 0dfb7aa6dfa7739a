#include "features/signon/cookie_cipher.h"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <memory>

#include "oklog/access/digest.h"
#include "oklog/base/assert.h"
#include "oklog/base/base64.h"

namespace oklog::signon {
namespace {

// An encrypted value consists of the initialization vector, the ciphertext and the tag.
constexpr std::size_t gcm_iv_bytes = 12;
constexpr std::size_t gcm_tag_bytes = 16;

enum class cipher_direction { decrypt = 0, encrypt = 1 };

unsigned char* writable_octets(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

// env.random is predictable by design, so it must not be used for secrets.
std::string secure_random_bytes(std::size_t count) {
  std::string bytes(count, '\0');
  const int status = RAND_bytes(writable_octets(bytes), static_cast<int>(count));
  ASSERT(status == 1, "OpenSSL has entropy");
  return bytes;
}

// Transforms `message` in place. Returns false if its tag is wrong.
bool run_gcm(cipher_direction direction, const access::bytes32& cluster_key,
             std::string_view purpose, std::string& message) {
  access::bytes32 key = access::hmac_sha256(
      access::as_text(cluster_key), std::string("oklog: sign-in cookie, 1: ").append(purpose));
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context(EVP_CIPHER_CTX_new(),
                                                                           EVP_CIPHER_CTX_free);
  ASSERT(context != nullptr, "OpenSSL has memory");
  EVP_CIPHER_CTX* const gcm = context.get();
  unsigned char* const iv = writable_octets(message);
  unsigned char* const text = iv + gcm_iv_bytes;
  unsigned char* const tag = iv + message.size() - gcm_tag_bytes;
  const bool encrypts = direction == cipher_direction::encrypt;
  int written = 0;
  const bool good =
      EVP_CipherInit_ex(gcm, EVP_aes_256_gcm(), nullptr, key.data(), iv, encrypts ? 1 : 0) == 1 &&
      EVP_CipherUpdate(gcm, text, &written, text, static_cast<int>(tag - text)) == 1 &&
      (encrypts || EVP_CIPHER_CTX_ctrl(gcm, EVP_CTRL_AEAD_SET_TAG, gcm_tag_bytes, tag) == 1) &&
      EVP_CipherFinal_ex(gcm, tag, &written) == 1 &&
      (!encrypts || EVP_CIPHER_CTX_ctrl(gcm, EVP_CTRL_AEAD_GET_TAG, gcm_tag_bytes, tag) == 1);
  OPENSSL_cleanse(key.data(), key.size());
  ERR_clear_error();  // Otherwise, TLS code on this thread would see the stale error.
  return good;
}

}  // namespace

std::string base64url(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

std::string random_text() {
  return base64url(secure_random_bytes(32));
}

std::string encrypt_cookie(std::span<const access::bytes32> cluster_keys, std::string_view purpose,
                           std::string_view text) {
  ASSERT(!cluster_keys.empty(), "there is a key to encrypt with");
  std::string message = secure_random_bytes(gcm_iv_bytes);
  message.append(text).append(gcm_tag_bytes, '\0');
  const bool encrypted = run_gcm(cipher_direction::encrypt, cluster_keys.front(), purpose, message);
  ASSERT(encrypted, "OpenSSL supports AES-256-GCM");
  return base64url(message);
}

std::optional<std::string> decrypt_cookie(std::span<const access::bytes32> cluster_keys,
                                          std::string_view purpose, std::string_view value) {
  const std::string encrypted = from_base64(value).value_or("");
  if (encrypted.size() < gcm_iv_bytes + gcm_tag_bytes) return std::nullopt;
  for (const access::bytes32& key : cluster_keys) {
    std::string message = encrypted;
    if (run_gcm(cipher_direction::decrypt, key, purpose, message)) {
      return message.substr(gcm_iv_bytes, message.size() - gcm_iv_bytes - gcm_tag_bytes);
    }
  }
  return std::nullopt;
}

}  // namespace oklog::signon
