// The column "added" of a block: docs/format.md, "Added parts".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/record/added_parts.h"

namespace oklog {

// REQUIRES: not empty.
void put_added_parts(std::string& out, const added_parts& parts);
// Whether each part fits its text is for batch::set_added() to say. Error: corruption.
result<added_parts> read_added_parts(std::string_view bytes, std::uint32_t records);

}  // namespace oklog
