// Converts UTF-16 to UTF-8, without the byte order mark. Invalid units become U+FFFD.
#include <cstring>
#include <optional>

#include "oklog/decode/packings.h"
#include "oklog/base/utf16.h"
#include "oklog/decode/decoders.h"

namespace oklog::decode {
namespace {

class utf16_decoder final : public byte_input {
 public:
  explicit utf16_decoder(std::unique_ptr<byte_input> text)
      : text_(std::move(text)), buffer_(packed_bytes_read, '\0') {}

  result<std::size_t> read(char* out, std::size_t size) override {
    while (at_ == decoded_.size()) {
      if (ended_) return std::size_t{0};
      decoded_.clear();
      at_ = 0;
      TRY(read_more());
    }
    const std::size_t n = std::min(size, decoded_.size() - at_);
    std::memcpy(out, decoded_.data() + at_, n);
    at_ += n;
    return n;
  }
  bool idle() override { return at_ == decoded_.size() && !ended_ && text_->idle(); }

 private:
  result<> read_more() {
    TRY_LET(const std::size_t n, text_->read(buffer_.data(), buffer_.size()));
    ended_ = n == 0;
    std::string_view bytes(buffer_.data(), n);
    if (!reader_) {
      first_ += bytes;
      if (first_.size() < utf16_little_mark.size() && !ended_) return {};
      bytes = first_;
      const auto order = utf16_order_of(bytes).value_or(utf16_order::little_endian);
      reader_.emplace(order == utf16_order::little_endian);
      const bool marked = bytes.starts_with(utf16_little_mark) || bytes.starts_with(utf16_big_mark);
      if (marked) bytes.remove_prefix(utf16_little_mark.size());
    }
    reader_->read(bytes, decoded_);
    if (ended_) reader_->end(decoded_);
    return {};
  }

  std::unique_ptr<byte_input> text_;
  std::string buffer_;
  std::string first_;  // Buffers input until the byte order is known.
  std::optional<utf16_reader> reader_;
  std::string decoded_;
  std::size_t at_ = 0;
  bool ended_ = false;
};

}  // namespace

std::unique_ptr<byte_input> make_utf16_decoder(std::unique_ptr<byte_input> text) {
  return std::make_unique<utf16_decoder>(std::move(text));
}

}  // namespace oklog::decode
