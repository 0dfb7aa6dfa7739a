// A blocking stream of bytes, which decoders read from and also implement.
#pragma once

#include <cstddef>

#include "oklog/base/result.h"

namespace oklog::decode {

// A decoder reads this many bytes from its input at a time.
inline constexpr std::size_t packed_bytes_read = std::size_t{128} * 1024;

class byte_input {
 public:
  virtual ~byte_input() = default;
  // Reads at least one byte, or returns 0 at the end. Fails with `io`, or with `corruption` if
  // compressed data is damaged or truncated. The bytes that were read before remain valid.
  virtual result<std::size_t> read(char* out, std::size_t size) = 0;
  // Returns true if read() would have to wait for the writer of a pipe. The check itself may wait a
  // few milliseconds for more data.
  virtual bool idle() { return false; }
};

}  // namespace oklog::decode
