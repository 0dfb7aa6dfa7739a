// The two hashes by which a server checks the body of a PUT. Blocking.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/fs.h"

namespace oklog::bucket {

inline constexpr std::size_t body_piece_bytes = std::size_t{256} * 1024;

struct body_hashes {
  std::string sha256;  // in hex
  std::string md5;     // in base64; empty if this machine's OpenSSL does not offer MD5
  // Of a file: the XXH3 of each piece. Some servers check neither hash, so the sender checks these.
  std::vector<std::uint64_t> pieces;
};

body_hashes hash_body(std::string_view body);
result<body_hashes> hash_body(env::file& body, std::uint64_t begin, std::uint64_t end);
// Reads the piece of the first `bytes` that begins at `offset` once more. Error: io, also if its
// XXH3 is no longer `hash`.
result<std::string> reread_body_piece(env::file& body, std::uint64_t offset, std::uint64_t bytes,
                                      std::uint64_t hash);

}  // namespace oklog::bucket
