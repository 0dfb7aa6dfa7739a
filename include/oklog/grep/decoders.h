// Decompresses zstd, including the columnar blocks of segments.
#pragma once

#include "oklog/grep/text_source.h"

namespace oklog::grep {

std::unique_ptr<byte_input> make_zstd_decoder(std::unique_ptr<byte_input> packed,
                                              columnar_blocks columnar);

}  // namespace oklog::grep
