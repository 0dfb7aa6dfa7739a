// Masks the numbers and IDs in a text much faster than pattern_builder can compute its pattern. The
// masked text has the same pattern, so it serves as the key of a cache.
#pragma once

#include <string>
#include <string_view>

namespace oklog {

// Returns the size of a prefix of `text` whose pattern does not depend on the masked bytes. The
// prefix is the whole text, or a space or line feed follows it.
std::size_t maskable_size(std::string_view text);

// Replaces runs of ASCII letters, digits and hyphens with "0" if they contain a digit. The result
// points into `buffer`.
std::string_view mask_words(std::string_view text, std::string& buffer);

}  // namespace oklog
