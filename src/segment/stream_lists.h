// The section of a footer that names the streams of each block (rule L1).
#pragma once

#include <string>
#include <string_view>

#include "oklog/segment/store_segment.h"

namespace oklog {

// REQUIRES: its header was checked, and it has packed ids. Error: corruption.
result<stream_list_ptr> list_streams(std::string_view block_bytes);

// REQUIRES: every block has its list.
std::string put_stream_lists(const store_footer& footer);
// Gives every block its list. Error: corruption.
result<> read_stream_lists(std::string_view bytes, store_footer& footer);

}  // namespace oklog
