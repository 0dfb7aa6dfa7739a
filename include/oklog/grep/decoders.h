// Decompression, and conversion of UTF-16.
#pragma once

#include "oklog/grep/text_source.h"

namespace oklog::grep {

inline constexpr std::size_t packed_bytes_read = std::size_t{128} * 1024;  // at once

std::unique_ptr<byte_input> make_gzip_decoder(std::unique_ptr<byte_input> packed);
// HTTP's Content-Encoding "deflate". Anything after the end of the stream is ignored.
std::unique_ptr<byte_input> make_deflate_decoder(std::unique_ptr<byte_input> packed);
std::unique_ptr<byte_input> make_zstd_decoder(std::unique_ptr<byte_input> packed,
                                              columnar_blocks columnar);
// The byte order is taken from the mark, or else guessed from the first characters.
std::unique_ptr<byte_input> make_utf16_decoder(std::unique_ptr<byte_input> text);

}  // namespace oklog::grep
