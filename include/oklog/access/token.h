// A token is "oklog_", 160 random bits and a checksum, in letters and digits that are hard to
// confuse, and that a double click selects as one word. The access file holds only its SHA-256.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace oklog::access {

inline constexpr std::string_view token_prefix = "oklog_";
inline constexpr std::size_t token_size = 6 + 32 + 6;

using token_seed = std::array<std::uint8_t, 20>;

// `random`: from the system's entropy.
std::string make_token(const token_seed& random);
// Checks the format and the checksum, which catches mistyped and truncated tokens.
bool is_token(std::string_view text);
// Whether it has the form of a person's token, a JWT: JSON in base64, and two more parts.
bool is_signed_token(std::string_view text);
// "sha256:" and 64 digits, as a line of the access file has it.
std::string token_hash(std::string_view token);

inline constexpr std::size_t authorization_bytes_max = 64 << 10;

// Extracts the token from an Authorization header, without validating it. Nothing if there is none.
//   Bearer TOKEN
//   Basic base64(user:TOKEN), or base64(TOKEN:) as `curl -u TOKEN:` sends it
//   ApiKey TOKEN, or base64(id:TOKEN) as clients of Elasticsearch send it
//   TOKEN

std::optional<std::string> token_of(std::string_view authorization);

}  // namespace oklog::access
