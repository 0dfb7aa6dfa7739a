// The frame of an open block: checks its head, and fetches, checks and unpacks streams on demand.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/buffer_pool.h"
#include "columns/directory.h"
#include "columns/unpacker.h"
#include "oklog/columns/byte_source.h"

namespace oklog::columns {

class open_block {
 public:
  result<> open(std::string_view frames);
  result<> open(byte_source& frames);

  const directory& contents() const { return directory_; }
  // Followed by padding, as is all that the directory points to.
  result<std::string_view> stream(std::uint32_t index);
  // Cleared by open().
  buffer_pool& memory() { return memory_; }

 private:
  result<> read_directory(std::size_t frames_size);
  // Valid until the next call.
  result<std::string_view> fetch(std::size_t offset, std::size_t size);
  result<std::string_view> unpack(std::string_view packed, std::size_t raw_bytes);

  byte_source* source_ = nullptr;
  std::string_view at_hand_;  // all frames, or what has been read of their beginning
  std::string beginning_;
  std::string fetched_;

  directory directory_;
  std::string_view packed_small_;
  std::size_t large_begin_ = 0;
  std::string_view small_;                  // null until it is unpacked
  std::vector<std::string_view> unpacked_;  // likewise, for each large stream
  unpacker unpacker_;
  buffer_pool memory_;
};

// The hash in the head. `front`: the frame up to the end of the small streams.
std::uint64_t front_hash(std::string_view front);

}  // namespace oklog::columns
