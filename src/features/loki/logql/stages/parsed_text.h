// How the keys and values that parsers find become names and values of labels.
#pragma once

#include <string>
#include <string_view>

#include "oklog/query/field_texts.h"

namespace oklog::logql {

// Appends a key to a name, after '_' unless either is empty. Whitespace around the key is dropped,
// characters that a name cannot have become '_', and a name's leading digit gets one in front.
void append_key(std::string& name, std::string_view key);
// The name for a key alone: the key itself, or a view into `room`.
std::string_view name_of_key(std::string_view key, std::string& room);

// Whether each backslash begins an escape of JSON.
bool has_valid_escapes(std::string_view text);
// Whether it has U+FFFD, or bytes that are not UTF-8.
bool has_bad_characters(std::string_view text);
// Replaces these with spaces.
std::string_view without_bad_characters(std::string_view text, field_texts& texts);

}  // namespace oklog::logql
