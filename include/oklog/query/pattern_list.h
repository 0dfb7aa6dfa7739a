// Several patterns in one text, one per line, as grep takes them. No record contains a line feed.
// For lists saved on Windows, a leading byte order mark and a CR at the end of a line are ignored.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// Returns at least one pattern. A text that is only a CR or a byte order mark is kept as it is.
std::vector<std::string> split_pattern_list(std::string_view list);

// A regex that matches this text. It stays readable: only signs with a meaning are escaped.
std::string escape_regex(std::string_view text);

}  // namespace oklog
