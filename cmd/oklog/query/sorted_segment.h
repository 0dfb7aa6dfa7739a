// The text of a file by service in the order of any other store segment: by topic, then by time.
#pragma once

#include <memory>
#include <string>

#include "oklog/grep/text_source.h"

namespace oklog::cmd {

// Null if it is no file by service, or if its footer cannot be read. Blocks.
std::unique_ptr<grep::byte_input> open_sorted_segment(env::filesystem& fs, const std::string& path);

}  // namespace oklog::cmd
