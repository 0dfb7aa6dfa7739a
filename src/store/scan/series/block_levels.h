// The level of each line of a block. A columnar block has a column of them. Those of a block of
// text are small enough to stay in the file's cache, so that only the first question reads the
// text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"
#include "oklog/query/level.h"
#include "oklog/record/batch.h"

namespace oklog {

// REQUIRES: block.rules() == field_rules. Errors are those of the block.
result<> read_levels(columns::reader& block, std::vector<line_level>& out);

// Half a byte for each record.
std::string pack_levels(const batch& records);
void unpack_levels(std::string_view packed, std::vector<line_level>& out);

}  // namespace oklog
