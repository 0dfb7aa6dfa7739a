// Computes the patterns of a columnar block. Lines with the same form, level, error and message
// pattern form a group, and only the last line of each group is rebuilt and analysed.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "oklog/columns/reader.h"
#include "store/scan/columns/columnar_block.h"

namespace oklog {

// Encodes `lines` for block_pattern_counts. Returns nullopt if the block has too many forms, and
// fails if it is unreadable. REQUIRES: the block is a template block or open_fields() accepts it,
// and `lines` is in ascending order.
result<std::optional<std::string>> encode_column_shapes(columns::reader& block,
                                                        std::span<const std::uint32_t> lines);
// Like encode_column_shapes(), but may return the patterns of all lines, which are cached.
result<std::optional<std::string>> shapes_of_selected(const block_ref& ref, columns::reader& block,
                                                      std::span<const std::uint32_t> lines);

}  // namespace oklog
