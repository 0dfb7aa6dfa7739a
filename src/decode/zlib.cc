// Decodes gzip and HTTP's deflate with zlib. Consecutive gzip members form one text (RFC 1952), and
// trailing zeros are padding. Deflate data is a single stream, with or without a zlib header.
#include <zlib.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/decode/decoders.h"

namespace oklog::decode {
namespace {

enum class zlib_format { gzip, deflate };

// An RFC 1950 header has compression method 8 and a checksum over its two bytes.
bool begins_as_zlib(std::string_view first) {
  if (first.size() < 2) return false;
  const auto a = static_cast<unsigned char>(first[0]);
  const auto b = static_cast<unsigned char>(first[1]);
  return (a & 0x0f) == 8 && (a * 256 + b) % 31 == 0;
}

// zlib selects the format through the window size parameter.
int window_bits(zlib_format format, std::string_view first) {
  if (format == zlib_format::gzip) return MAX_WBITS + 16;
  return begins_as_zlib(first) ? MAX_WBITS : -MAX_WBITS;
}

class zlib_decoder final : public byte_input {
 public:
  zlib_decoder(std::unique_ptr<byte_input> packed, zlib_format format)
      : packed_(std::move(packed)), format_(format), buffer_(packed_bytes_read, '\0') {}
  ~zlib_decoder() override { inflateEnd(&stream_); }
  zlib_decoder(const zlib_decoder&) = delete;

  // If the data is corrupt, returns the text before the corruption, and fails on the next call.
  result<std::size_t> read(char* out, std::size_t size) override {
    if (damage_) return *damage_;
    const auto room = static_cast<uInt>(std::min<std::size_t>(size, 1U << 30));
    stream_.next_out = reinterpret_cast<Bytef*>(out);
    stream_.avail_out = room;
    while (stream_.avail_out == room && !finished_) {
      const result<> done = step();
      if (done) continue;
      if (stream_.avail_out == room) return done.error();
      damage_ = done.error();
    }
    full_ = stream_.avail_out == 0;
    return room - stream_.avail_out;
  }

 private:
  result<> step() {
    // Drain zlib's pending output before reading more input.
    if (stream_.avail_in == 0 && !full_) {
      TRY_LET(const std::size_t n, packed_->read(buffer_.data(), buffer_.size()));
      stream_.next_in = reinterpret_cast<Bytef*>(buffer_.data());
      stream_.avail_in = static_cast<uInt>(n);
      if (n == 0) return end();
      if (!std::exchange(begun_, true)) {
        const int done = inflateInit2(&stream_, window_bits(format_, {buffer_.data(), n}));
        ASSERT(done == Z_OK, "memory for zlib");
      }
    }
    full_ = false;
    if (between_) return begin_member();
    const int done = inflate(&stream_, Z_NO_FLUSH);
    if (done == Z_STREAM_END) {
      between_ = true;
      finished_ = format_ == zlib_format::deflate;
      return {};
    }
    if (done == Z_OK || done == Z_BUF_ERROR) return {};
    return damaged(stream_.msg != nullptr ? stream_.msg : "damaged");
  }

  // Handles the data after a gzip member, which is either another member or padding.
  result<> begin_member() {
    while (stream_.avail_in > 0 && *stream_.next_in == 0) {
      ++stream_.next_in;
      --stream_.avail_in;
      padded_ = true;
    }
    if (stream_.avail_in == 0) return {};
    if (padded_ || *stream_.next_in != 0x1f) {
      return damaged("unexpected data after the end of the compressed stream");
    }
    between_ = false;
    ASSERT(inflateReset(&stream_) == Z_OK, "a stream of zlib");
    return {};
  }

  result<> end() {
    finished_ = true;
    if (between_) return {};
    return damaged(format_ == zlib_format::gzip ? "the file is incomplete" : "incomplete");
  }

  error damaged(const std::string& why) const {
    return fail(errc::corruption, (format_ == zlib_format::gzip ? "gzip: " : "deflate: ") + why);
  }

  std::unique_ptr<byte_input> packed_;
  zlib_format format_;
  std::string buffer_;
  z_stream stream_{};
  std::optional<error> damage_;
  bool begun_ = false;
  bool between_ = false;  // True between two gzip members.
  bool padded_ = false;
  bool finished_ = false;
  bool full_ = false;  // The output buffer was filled, so zlib may have more output.
};

}  // namespace

std::unique_ptr<byte_input> make_gzip_decoder(std::unique_ptr<byte_input> packed) {
  return std::make_unique<zlib_decoder>(std::move(packed), zlib_format::gzip);
}

std::unique_ptr<byte_input> make_deflate_decoder(std::unique_ptr<byte_input> packed) {
  return std::make_unique<zlib_decoder>(std::move(packed), zlib_format::deflate);
}

}  // namespace oklog::decode
