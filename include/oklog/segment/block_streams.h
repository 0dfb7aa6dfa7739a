// The streams of a block, without the ids of its records. Where many streams take turns, decoding
// those takes much longer than a question to its columns.
#pragma once

#include <string_view>

#include "oklog/segment/block.h"

namespace oklog {

// Like decode_columns(), but `runs` has only one record of each stream, dated like the block's
// first. Errors as there.
result<block_columns> decode_streams(std::string_view header_frame);

}  // namespace oklog
