// Streaming decoders for gzip, deflate and UTF-16. The zstd decoder is in grep/decoders.h.
#pragma once

#include <memory>

#include "oklog/decode/byte_input.h"

namespace oklog::decode {

std::unique_ptr<byte_input> make_gzip_decoder(std::unique_ptr<byte_input> packed);
// Decodes HTTP's Content-Encoding "deflate". Anything after the end of the stream is ignored.
std::unique_ptr<byte_input> make_deflate_decoder(std::unique_ptr<byte_input> packed);
// The byte order is taken from the mark, or else guessed from the first characters.
std::unique_ptr<byte_input> make_utf16_decoder(std::unique_ptr<byte_input> text);

}  // namespace oklog::decode
