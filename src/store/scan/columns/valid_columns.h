// Decides whether columns that an earlier version wrote still follow the current `field_rules`.
#pragma once

#include <string_view>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"

namespace oklog {

// Returns true if the block's columns give this field the values that parsing its text would give.
// Fails if the block is unreadable.
result<bool> has_valid_columns(columns::reader& block, std::string_view name);

}  // namespace oklog
