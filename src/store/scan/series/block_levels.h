// The level of each line of a block. A columnar block has a column of them. So has a block of
// text in a file by service. Those of other blocks are small enough to stay in the file's cache, so
// that only the first question reads the text.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"
#include "oklog/query/level.h"
#include "oklog/segment/block.h"

namespace oklog {

// REQUIRES: block.rules() == field_rules. Errors are those of the block.
result<> read_levels(columns::reader& block, std::vector<line_level>& out);

// For a block of text. `complete`: no line without a level has a key of that name.
void store_levels(encoded_block& block, std::span<const line_level> levels, bool complete);
// Returns `complete`; nothing if it has no levels by our rules. REQUIRES: its header frame was
// checked. Error: corruption.
result<std::optional<bool>> read_stored_levels(std::string_view head, std::uint32_t records,
                                               std::vector<line_level>& out);

// Half a byte for each record.
std::string pack_levels(const batch& records);
void unpack_levels(std::string_view packed, std::vector<line_level>& out);

}  // namespace oklog
