// Recognizes an entry of several lines that was earlier stored as separate lines. Without this,
// every known stack trace would look like a new pattern once an agent starts to join its lines.
//
// The pattern of such an entry has up to three parts: the message, the exception and its root
// cause. The entry is known if each part has occurred in a line of its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"

namespace oklog {

// Returns the parts of a pattern, starting with the message. Each part begins with a control
// character, which distinguishes it from a pattern.
std::vector<std::string> entry_parts(std::string_view shape);
bool is_entry_part(std::string_view text);
// Returns true if a line with the pattern `shape` is this part, stored on its own.
bool is_line_of_part(std::string_view shape, std::string_view part);

// Returns a few long words that every line with this pattern or part contains.
std::vector<std::string> longest_fixed_words(std::string_view shape);

// Returns `q` without its search terms and its conditions on levels and patterns, which an entry
// may meet although most of its lines do not.
result<query> query_for_split_lines(query q);

}  // namespace oklog
