// Encrypts the contents of cookies with OpenSSL's AES-256-GCM, and generates unguessable values.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "oklog/access/signing_keys.h"

namespace oklog::signon {

// Encodes bytes as URL-safe base64 without padding.
std::string base64url(std::string_view bytes);
// Returns 256 bits from OpenSSL's secure generator, as 43 characters of URL-safe base64.
std::string random_text();

// Encrypts `text` with a key that is derived from the first cluster key and from `purpose`.
std::string encrypt_cookie(std::span<const access::bytes32> cluster_keys, std::string_view purpose,
                           std::string_view text);
// Returns nullopt unless `value` was encrypted for the same purpose with one of the keys.
std::optional<std::string> decrypt_cookie(std::span<const access::bytes32> cluster_keys,
                                          std::string_view purpose, std::string_view value);

}  // namespace oklog::signon
