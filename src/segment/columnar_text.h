// The text of a columnar block. Keeps one reader for each thread.
#pragma once

#include <string>
#include <string_view>

#include "oklog/segment/block.h"

namespace oklog {

// Replaces `out` by the text in `frames`, which must have exactly `raw_bytes`. `details` may be
// null. Errors: corruption; invalid for a newer version.
result<> text_of_columns(std::string_view frames, std::size_t raw_bytes, std::string& out,
                         columnar_details* details);

}  // namespace oklog
