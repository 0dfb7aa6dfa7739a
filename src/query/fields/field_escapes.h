// Which bytes a JSON writer may replace by escapes.
#pragma once

#include <string_view>
#include <vector>

namespace oklog {

// Whether any writer may escape one of its bytes: " \ / < > & ' + = and backquote, control
// characters, and all outside ASCII.
bool may_be_escaped(std::string_view text);
// The runs of bytes that no writer escapes.
std::vector<std::string_view> unescaped_runs(std::string_view text);

}  // namespace oklog
