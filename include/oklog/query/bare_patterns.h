// Patterns for the stored text that find at least the records whose bare line (added_fields.h)
// matches a literal or a regex byte for byte.
//
// The two differ in three ways. Metadata may be inserted at the start, at the end, or between a
// space and a brace; a line end may be missing from the text; and the matcher's regexes do not see
// a trailing CR, or a leading byte order mark or NULs.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace oklog {

// The longest part of the literal that is certain to be in the text. It may be empty.
std::string_view literal_for_text(std::string_view literal);

// Nothing if no useful regex is known. If it equals the given one, it matches exactly the same
// records among those that have no added part. REQUIRES: the regex compiles.
std::optional<std::string> regex_for_text(std::string_view regex);

}  // namespace oklog
