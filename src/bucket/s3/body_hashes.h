// The two hashes by which a server checks the body of a PUT. Blocking.
#pragma once

#include <string>
#include <string_view>

#include "oklog/env/fs.h"

namespace oklog::bucket {

inline constexpr std::size_t body_piece_bytes = std::size_t{256} * 1024;

struct body_hashes {
  std::string sha256;  // in hex
  std::string md5;     // in base64; empty if this machine's OpenSSL does not offer MD5
};

body_hashes hash_body(std::string_view body);
result<body_hashes> hash_body(env::file& body, std::uint64_t bytes);
// At most body_piece_bytes of the first `bytes`, from `offset` on. Error: io, if the file is
// shorter.
result<std::string> read_body_piece(env::file& body, std::uint64_t offset, std::uint64_t bytes);

}  // namespace oklog::bucket
