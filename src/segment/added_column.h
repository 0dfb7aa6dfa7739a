// Encodes a block's "added" and "added names" columns (docs/dev/format.md, "Added parts").
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/record/batch.h"

namespace oklog {

// REQUIRES: `parts` is not empty.
void put_added_parts(std::string& out, const added_parts& parts);
// Fails with `errc::corruption`. batch::set_added() checks later that each part fits its text.
result<added_parts> read_added_parts(std::string_view bytes, std::uint32_t records);

inline constexpr std::size_t added_names_bytes_max = 2048;
// Returns nullopt if there are too many field names, or if some occur only in a message's JSON.
std::optional<std::string> added_names_column(const batch& records);

}  // namespace oklog
