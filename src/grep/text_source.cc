#include "oklog/grep/text_source.h"

#include <algorithm>
#include <cstring>
#include <optional>

#include "oklog/base/error_cause.h"
#include "oklog/decode/decoders.h"
#include "oklog/decode/packings.h"
#include "oklog/grep/decoders.h"

namespace oklog::grep {
namespace {

class file_input final : public byte_input {
 public:
  explicit file_input(std::shared_ptr<env::file> file) : file_(std::move(file)) {}
  result<std::size_t> read(char* out, std::size_t size) override {
    TRY_LET(const std::size_t n, file_->read_at(offset_, out, size));
    offset_ += n;
    return n;
  }

 private:
  std::shared_ptr<env::file> file_;
  std::uint64_t offset_ = 0;
};

// Gives back what was read to tell the packing, and the error that came behind it.
class peeked_input final : public byte_input {
 public:
  explicit peeked_input(std::unique_ptr<byte_input> rest) : rest_(std::move(rest)) {}

  // Fails where nothing can be read.
  result<std::string_view> peek() {
    first_.resize(packing_bytes);
    std::size_t size = 0;
    while (size < first_.size()) {
      const auto n = rest_->read(first_.data() + size, first_.size() - size);
      if (!n && size == 0) return n.error();
      if (!n) failed_ = n.error();
      if (!n || *n == 0) break;
      size += *n;
      // Whoever writes lines may wait behind a short one.
      if (first_.find('\n') < size) break;
    }
    first_.resize(size);
    return std::string_view(first_);
  }

  result<std::size_t> read(char* out, std::size_t size) override {
    if (at_ == first_.size()) {
      if (failed_) return *failed_;
      return rest_->read(out, size);
    }
    const std::size_t n = std::min(size, first_.size() - at_);
    std::memcpy(out, first_.data() + at_, n);
    at_ += n;
    return n;
  }
  bool idle() override { return at_ == first_.size() && !failed_ && rest_->idle(); }

 private:
  std::string first_;
  std::optional<error> failed_;
  std::size_t at_ = 0;
  std::unique_ptr<byte_input> rest_;
};

std::uint32_t little_endian(std::string_view bytes) {
  std::uint32_t n = 0;
  for (std::size_t i = 0; i < 4; ++i) {
    n |= std::uint32_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
  }
  return n;
}

error refuse(const decode::unread_packing& p, bool inside) {
  const std::string problem =
      std::string(inside ? "the decompressed content is " : "the file is ").append(p.name) +
      ", which oklog cannot read";
  const std::string advice = ". Try: " + std::string(p.reader) + " FILE | oklog query -files -";
  return with_cause(fail(errc::invalid, problem + advice),
                    {causes::unsupported_compression, {{"problem", problem}}});
}

}  // namespace

packing packing_of(std::string_view first) {
  if (decode::unread_packing_of(first)) return packing::other;
  if (first.starts_with("\x1f\x8b")) return packing::gzip;
  if (decode::utf16_order_of(first)) return packing::utf16;
  if (first.size() < 4) return packing::plain;
  constexpr std::uint32_t zstd_frame = 0xfd2fb528;
  constexpr std::uint32_t skippable_frame = 0x184d2a50;  // to ...5f
  const std::uint32_t magic = little_endian(first);
  if (magic == zstd_frame || (magic & ~0xfU) == skippable_frame) return packing::zstd;
  return packing::plain;
}

std::unique_ptr<byte_input> make_file_input(std::shared_ptr<env::file> file) {
  return std::make_unique<file_input>(std::move(file));
}

result<std::unique_ptr<byte_input>> unpack(std::unique_ptr<byte_input> packed,
                                           columnar_blocks columnar) {
  constexpr int layers_max = 4;
  for (int layer = 0; layer < layers_max; ++layer) {
    auto whole = std::make_unique<peeked_input>(std::move(packed));
    TRY_LET(const std::string_view first, whole->peek());
    switch (packing_of(first)) {
      case packing::plain:
        return std::unique_ptr<byte_input>(std::move(whole));
      case packing::utf16:
        return decode::make_utf16_decoder(std::move(whole));
      case packing::gzip:
        packed = decode::make_gzip_decoder(std::move(whole));
        break;
      case packing::zstd:
        packed = make_zstd_decoder(std::move(whole), columnar);
        break;
      case packing::other:
        return refuse(*decode::unread_packing_of(first), layer > 0);
    }
  }
  return fail(errc::invalid,
              "the file has more than " + std::to_string(layers_max) + " layers of compression");
}

}  // namespace oklog::grep
