// Fills in the placeholders of a message template.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace oklog {

using named_values = std::map<std::string, std::string, std::less<>>;

// Replaces {name} with its value, and {name|one|many} with `one` if the value is 1, or else `many`.
// A placeholder without a value becomes "?".
std::string fill_in(std::string_view text, const named_values& values);

}  // namespace oklog
