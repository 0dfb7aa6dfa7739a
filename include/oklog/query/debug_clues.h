// Rules out most lines for `level=debug` without parsing them. It must know every way in which a
// text gets that level (docs/format.md, "Levels"). Pure.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

namespace oklog {

// Places in a text of any number of lines, ascending. Each line with the level debug has one.
std::vector<std::size_t> find_debug_clues(std::string_view text);

}  // namespace oklog
