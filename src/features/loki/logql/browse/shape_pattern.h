// Translates a shape (query/shape.h) into a pattern with which `|>` finds its lines.
//
// A shape is made from a line's message alone, with escapes decoded and blanks joined, while `|>`
// sees the whole line as it is. So the shape is fitted to real lines: its text is spelled as they
// spell it, and <_> stands wherever they have something else.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace oklog::logql {

// The pattern finds each of `lines`, and is valid UTF-8. It is just <_> if they have none of the
// shape's text in common. REQUIRES: there is a line, and none is empty.
std::string pattern_for_shape(std::string_view shape, std::span<const std::string> lines);

}  // namespace oklog::logql
