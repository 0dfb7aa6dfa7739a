// An ingester refuses a whole block for one of its topics. In parts, the others get through.
#pragma once

#include <string_view>
#include <vector>

#include "oklog/forward/spool.h"

namespace oklog {

// Null if it has several.
const std::string* only_topic_of(const spooled_block& block);

// Blocks that replace it, one for each topic. Records keep their ids (rule K1). Decompresses, so
// not for the loop. Error: corruption.
result<std::vector<open_block>> split_by_topic(const spooled_block& block, std::string_view data);

}  // namespace oklog
