// Decoders for compressed bodies that are held in memory. `packed` must outlive its decoder.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/decode/byte_input.h"

namespace oklog::intake {

class memory_input final : public decode::byte_input {
 public:
  // `text` must outlive this object.
  explicit memory_input(std::string_view text) : text_(text) {}
  result<std::size_t> read(char* out, std::size_t size) override;

 private:
  std::string_view text_;
};

// Returns null unless `packing` names a format that can be decompressed as a stream.
std::unique_ptr<decode::byte_input> open_packed(std::string_view packing, std::string_view packed);

// Reads all remaining input. Fails with errc::no_space if it exceeds `bytes_max`.
result<std::string> read_whole(decode::byte_input& from, std::uint64_t bytes_max);

inline constexpr std::string_view lz4_magic = "\x04\x22\x4d\x18";
// The first chunk of snappy's framing format.
inline constexpr std::string_view snappy_magic{"\xff\x06\0\0sNaPpY", 10};

std::unique_ptr<decode::byte_input> make_lz4_decoder(std::string_view packed);
std::unique_ptr<decode::byte_input> make_snappy_decoder(std::string_view packed);

// Little-endian. REQUIRES: bytes.size() <= 4.
constexpr std::uint32_t little_endian(std::string_view bytes) {
  std::uint32_t out = 0;
  for (std::size_t i = bytes.size(); i > 0; --i) {
    out = out << 8U | static_cast<unsigned char>(bytes[i - 1]);
  }
  return out;
}

}  // namespace oklog::intake
