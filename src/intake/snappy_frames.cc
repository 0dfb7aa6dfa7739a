// Decodes Snappy's framing format, which the Snappy library does not support. See
// https://github.com/google/snappy/blob/main/framing_format.txt.
#include <snappy.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string>

#include "intake/decoders.h"

namespace oklog::intake {
namespace {

constexpr std::size_t snappy_chunk_text_max = 65'536;

constexpr std::array<std::uint32_t, 256> crc32c_table = [] {
  std::array<std::uint32_t, 256> out{};
  for (std::uint32_t byte = 0; byte < out.size(); ++byte) {
    std::uint32_t crc = byte;
    for (int bit = 0; bit < 8; ++bit) crc = crc >> 1U ^ ((crc & 1U) != 0 ? 0x82f6'3b78U : 0U);
    out[byte] = crc;
  }
  return out;
}();

std::uint32_t masked_crc32c(std::string_view text) {
  std::uint32_t crc = ~0U;
  for (const char c : text) {
    crc = crc32c_table[(crc ^ static_cast<unsigned char>(c)) & 255U] ^ crc >> 8U;
  }
  crc = ~crc;
  return (crc >> 15U | crc << 17U) + 0xa282'ead8U;
}

error snappy_damage(const char* what) {
  return fail(errc::invalid, std::string("snappy: ") + what);
}

class snappy_decoder final : public decode::byte_input {
 public:
  explicit snappy_decoder(std::string_view packed) : rest_(packed) {}

  result<std::size_t> read(char* out, std::size_t size) override {
    while (read_ == text_.size()) {
      if (rest_.empty()) return std::size_t{0};
      TRY(next_chunk());
    }
    const std::size_t n = std::min(size, text_.size() - read_);
    std::memcpy(out, text_.data() + read_, n);
    read_ += n;
    return n;
  }

 private:
  result<std::string_view> take(std::size_t size) {
    if (size > rest_.size()) return snappy_damage("the data is truncated");
    const std::string_view out = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return out;
  }

  result<> next_chunk() {
    constexpr unsigned packed = 0;
    constexpr unsigned plain = 1;
    constexpr unsigned skippable = 0x80;  // Chunk types from this value upwards are skipped.
    TRY_LET(const std::string_view head, take(4));
    const unsigned kind = static_cast<unsigned char>(head.front());
    TRY_LET(const std::string_view chunk, take(little_endian(head.substr(1))));
    if (kind >= skippable) return {};
    if (kind > plain) return snappy_damage("unknown chunk type");
    if (chunk.size() < 4) return snappy_damage("a chunk is too short");
    const std::string_view data = chunk.substr(4);
    std::size_t size = data.size();
    const bool told =
        kind == plain || snappy::GetUncompressedLength(data.data(), data.size(), &size);
    if (!told || size > snappy_chunk_text_max) return snappy_damage("a chunk is damaged");
    read_ = 0;
    text_.assign(data);
    if (kind == packed && !snappy::Uncompress(data.data(), data.size(), &text_)) {
      return snappy_damage("a chunk is damaged");
    }
    if (masked_crc32c(text_) != little_endian(chunk.substr(0, 4))) {
      return snappy_damage("a chunk's checksum does not match");
    }
    return {};
  }

  std::string_view rest_;
  std::string text_;  // The text of the last chunk.
  std::size_t read_ = 0;
};

}  // namespace

std::unique_ptr<decode::byte_input> make_snappy_decoder(std::string_view packed) {
  return std::make_unique<snappy_decoder>(packed);
}

}  // namespace oklog::intake
