// Matches the parts of a layout against a text. A placeholder takes the shortest text with which
// the remaining parts match. The matcher gives up after it has examined each byte a few times.
#pragma once

#include <span>

#include "query/formats/format_pattern.h"

namespace oklog {

// Matches from the start of the text to the end of a line.
bool match_layout(std::span<const layout_part> parts, pattern_match& state);
// Finds the first match anywhere. REQUIRES: the first part has an anchor.
// format_pattern::match_at_label() explains `at_label`.
bool search_layout(std::span<const layout_part> parts, pattern_match& state, bool at_label = false);

}  // namespace oklog
