// Detects lines that end in a carriage return (CR) without a line feed, as on the classic Mac OS.
#pragma once

#include <cstddef>
#include <string_view>

namespace oklog {

// Returns the offset of the next CR that is followed by text instead of a line end, or npos.
std::size_t find_lone_cr(std::string_view text, std::size_t from = 0);

// Returns true if most lines of the text end in a lone CR, or if several such lines follow its last
// line feed. A stray CR within an ordinary line does not count.
bool has_cr_lines(std::string_view text);

}  // namespace oklog
