// Decompresses request bodies.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog::intake {

// Reserves part of a shared memory budget for one delivery. The destructor releases the memory.
class memory_reservation {
 public:
  // `all` counts the bytes in use, and is limited to `most`. Several threads may share it.
  memory_reservation(std::atomic<std::uint64_t>& all, std::uint64_t most)
      : all_(all), most_(most) {}
  ~memory_reservation() { all_ -= held_; }
  memory_reservation(const memory_reservation&) = delete;
  memory_reservation& operator=(const memory_reservation&) = delete;

  // Grows the reservation to `bytes` in total. Returns false if that would exceed the budget.
  bool grow_to(std::uint64_t bytes) {
    if (bytes <= held_) return true;
    const std::uint64_t more = bytes - held_;
    if (all_.fetch_add(more) + more > most_) {
      all_ -= more;
      return false;
    }
    held_ = bytes;
    return true;
  }

 private:
  std::atomic<std::uint64_t>& all_;
  std::uint64_t most_;
  std::uint64_t held_ = 0;
};

// The maximum decompressed size of one request.
inline constexpr std::uint64_t unpacked_bytes_max = 64ULL * 1024 * 1024;

// Returns the body's compression as a Content-Encoding name, or "" for none. Without that header,
// the format is detected from the first bytes, so that compressed files can be posted directly.
std::string packing_of(std::string_view encoding, std::string_view body);

// Decompresses gzip, deflate, zlib, zstd, lz4 or Snappy (framed or a single block). The error is
// not_found for an unsupported format, no_space above `bytes_max`, busy if the budget in `room` is
// exhausted, and invalid for corrupt data.
result<std::string> unpack(std::string_view packing, std::string_view packed,
                           std::uint64_t bytes_max, memory_reservation* room = nullptr);

}  // namespace oklog::intake
