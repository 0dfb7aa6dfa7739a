// The shapes of a columnar block's lines. Lines of one form and level, with equal errors and with
// messages of equal shapes, are a group. Only the last line of each is put together and shaped.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "oklog/columns/reader.h"
#include "store/scan/columns/columnar_block.h"

namespace oklog {

// For block_shapes, which leaves out all other lines. Nothing if the block has too many forms.
// REQUIRES: block.rules() == field_rules; `lines` ascend. Errors are those of the block.
result<std::optional<std::string>> encode_column_shapes(columns::reader& block,
                                                        std::span<const std::uint32_t> lines);
// The same, or those of all lines, which are cached.
result<std::optional<std::string>> shapes_of_selected(const block_ref& ref, columns::reader& block,
                                                      std::span<const std::uint32_t> lines);

}  // namespace oklog
