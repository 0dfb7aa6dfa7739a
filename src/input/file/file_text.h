// The text of a log file, by offset. For gzip and zstd files, offsets are in the decompressed text.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "input/file/file_state.h"
#include "oklog/env/fs.h"

namespace oklog::input {

class file_text {
 public:
  virtual ~file_text() = default;
  // Returns `size` bytes from `offset`, or fewer at the end. They are in `buffer`, or in this
  // object until the next call. Compressed text is read forwards: going back more than known_bytes
  // restarts it. Error: io.
  virtual result<std::string_view> load(std::uint64_t offset, std::size_t size,
                                        std::string& buffer) = 0;
  virtual bool packed() const = 0;
  // Why a packed text ended before it should have; empty where it did not.
  virtual std::string damage() const { return {}; }
};

// Errors: io; invalid where the file holds no text: with what it is, and what reads it.
result<std::unique_ptr<file_text>> open_text(std::shared_ptr<env::file> file);

// UTF-16 as UTF-8. REQUIRES: whole characters, without a mark.
std::string decode_utf16(std::string_view text, file_format order);
// How many bytes of UTF-16 that was.
std::size_t utf16_bytes(std::string_view decoded);

}  // namespace oklog::input
