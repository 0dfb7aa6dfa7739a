// Reads the level of each line of a block. Blocks with field columns store their levels, as do text
// and template blocks in files grouped by service. For other blocks, the first query computes and
// caches them.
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

// Parses the text if the block's levels are outdated. Fails if the block is unreadable.
result<> read_levels(columns::reader& block, std::vector<line_level>& out);

// Adds levels to the header. `complete` means that no line without a level has a `level` key.
void store_levels(encoded_block& block, std::span<const line_level> levels, bool complete);
// Returns the `complete` flag, or nullopt if the block has no levels that are still valid. Fails
// with `corruption`. REQUIRES: the header frame `head` has been verified.
result<std::optional<bool>> read_stored_levels(std::string_view head, std::uint32_t records,
                                               std::vector<line_level>& out);

// Computes levels for the cache. With `uses_templates`, it parses only one line of each template.
// Each record's level takes half a byte, and a last byte holds the `complete` flag.
std::string pack_levels(const batch& records, bool uses_templates);
// Returns the `complete` flag. REQUIRES: `packed` is a result of pack_levels().
bool unpack_levels(std::string_view packed, std::vector<line_level>& out);

}  // namespace oklog
