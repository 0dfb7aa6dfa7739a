#include "oklog/intake/unpack.h"

#include <snappy.h>

#include <algorithm>
#include <cstring>

#include "intake/decoders.h"
#include "oklog/base/ascii.h"
#include "oklog/base/size_text.h"
#include "oklog/decode/decoders.h"
#include "oklog/grep/decoders.h"

namespace oklog::intake {
namespace {

constexpr const char* all_taken = "too many large requests are in progress; try again later";
constexpr std::string_view gzip_magic = "\x1f\x8b\x08";
constexpr std::string_view zstd_magic = "\x28\xb5\x2f\xfd";

constexpr std::size_t first_bytes = std::size_t{64} * 1024;  // In bytes of decompressed text.

error exceeds_unpacked_limit(std::uint64_t bytes_max) {
  return fail(errc::no_space,
              "the body is too large after decompression; the limit is " + limit_text(bytes_max));
}

bool has_zlib_header(std::string_view body) {
  return body.size() >= 2 && (body[0] & 0x0f) == 8 &&
         (static_cast<unsigned char>(body[0]) * 256 + static_cast<unsigned char>(body[1])) % 31 ==
             0;
}

result<std::string> unpack_snappy(std::string_view packed, std::uint64_t bytes_max,
                                  memory_reservation* room) {
  std::size_t size = 0;
  const bool told = snappy::GetUncompressedLength(packed.data(), packed.size(), &size);
  if (told && size > bytes_max) return exceeds_unpacked_limit(bytes_max);
  if (told && room != nullptr && !room->grow_to(size)) return fail(errc::busy, all_taken);
  std::string out;
  if (told && snappy::Uncompress(packed.data(), packed.size(), &out)) return out;
  return fail(errc::invalid, "the body is not a snappy block");
}

}  // namespace

std::unique_ptr<decode::byte_input> open_packed(std::string_view packing, std::string_view packed) {
  auto from = std::make_unique<memory_input>(packed);
  if (packing == "gzip" || packing == "x-gzip") return decode::make_gzip_decoder(std::move(from));
  if (packing == "zstd") {
    return grep::make_zstd_decoder(std::move(from), grep::columnar_blocks::refuse);
  }
  if (packing == "deflate" || packing == "zlib") {
    return decode::make_deflate_decoder(std::move(from));
  }
  if (packing == "lz4") return make_lz4_decoder(packed);
  // Many clients declare "snappy" but send the framed format.
  const bool frames = packing == "snappy" && packed.starts_with(snappy_magic);
  if (frames || packing == "x-snappy-framed") return make_snappy_decoder(packed);
  return nullptr;
}

std::string packing_of(std::string_view encoding, std::string_view body) {
  std::string name = fold_ascii(encoding);
  if (name == "identity") name.clear();
  // Clients confuse these two formats. For example, graypy declares zlib data as "gzip,deflate".
  if (name == "gzip" || name == "deflate" || name == "gzip,deflate" || name == "gzip, deflate") {
    if (body.starts_with(gzip_magic)) return "gzip";
    if (has_zlib_header(body)) return "deflate";
  }
  if (name.empty() && body.starts_with(gzip_magic)) return "gzip";
  if (name.empty() && body.starts_with(zstd_magic)) return "zstd";
  if (name.empty() && body.starts_with(lz4_magic)) return "lz4";
  if (name.empty() && body.starts_with(snappy_magic)) return "snappy";
  return name;
}

result<std::string> unpack(std::string_view packing, std::string_view packed,
                           std::uint64_t bytes_max, memory_reservation* room) {
  const std::string name = fold_ascii(packing);
  const auto text = open_packed(name, packed);
  if (text == nullptr && name == "snappy") return unpack_snappy(packed, bytes_max, room);
  if (text == nullptr) {
    return fail(
        errc::not_found,
        "this Content-Encoding is not supported; use gzip, deflate, zlib, zstd, snappy or lz4");
  }
  std::string out;
  std::size_t size = 0;
  while (true) {
    if (size == out.size()) {
      const std::uint64_t more = std::max({first_bytes, 4 * packed.size(), 2 * size});
      const std::uint64_t wanted = std::min(more, bytes_max);
      if (room != nullptr && !room->grow_to(wanted)) return fail(errc::busy, all_taken);
      // One extra byte detects a body that is too large. It is not reserved, because the whole
      // budget can be as small as `bytes_max`.
      out.resize(wanted == bytes_max ? wanted + 1 : wanted);
    }
    const auto n = text->read(out.data() + size, out.size() - size);
    if (!n) return fail(errc::invalid, "the body is damaged: " + n.error().what);
    size += *n;
    if (size > bytes_max) return exceeds_unpacked_limit(bytes_max);
    if (*n > 0) continue;
    out.resize(size);
    return out;
  }
}

namespace {

constexpr std::size_t read_bytes = std::size_t{256} * 1024;

}  // namespace

result<std::size_t> memory_input::read(char* out, std::size_t size) {
  const std::size_t n = std::min(size, text_.size());
  std::memcpy(out, text_.data(), n);
  text_.remove_prefix(n);
  return n;
}

result<std::string> read_whole(decode::byte_input& from, std::uint64_t bytes_max) {
  std::string out;
  while (true) {
    const std::size_t before = out.size();
    out.resize(before + read_bytes);
    TRY_LET(const std::size_t n, from.read(out.data() + before, read_bytes));
    out.resize(before + n);
    if (out.size() > bytes_max)
      return fail(errc::no_space, "the data is too large after decompression");
    if (n == 0) return out;
  }
}

}  // namespace oklog::intake
