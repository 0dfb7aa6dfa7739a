// Reads entries of several lines (docs/dev/format.md, "Levels" and "Shapes"). These rules belong to
// version 6 of `field_rules`, so they do nothing under an earlier version (earlier_rules.h).
#pragma once

#include <cstddef>
#include <string_view>

#include "oklog/query/level.h"

namespace oklog {

// Returns the size of the lines above the entry's message, such as the first line of a
// java.util.logging entry. Returns 0 if the message is on the first line.
std::size_t entry_heading_size(std::string_view text);

// Returns the level on the entry's second line, or `error` if the entry contains a stack trace. The
// result is always `none` for a single line. REQUIRES: no other rule gives the entry a level.
line_level level_of_later_lines(std::string_view text);

}  // namespace oklog
