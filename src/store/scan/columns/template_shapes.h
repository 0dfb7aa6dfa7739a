// Computes the patterns of a template block. It rebuilds and parses one line for each group of
// template_groups.h, and the other lines only if their variables may matter.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "oklog/columns/reader.h"

namespace oklog {

// Encodes `lines` for block_pattern_counts. Returns nullopt if the block has too many templates,
// and fails if it is unreadable. REQUIRES: the block is a template block, and `lines` is in
// ascending order.
result<std::optional<std::string>> encode_template_shapes(columns::reader& block,
                                                          std::span<const std::uint32_t> lines);

}  // namespace oklog
