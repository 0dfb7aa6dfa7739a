// Next calls that several tools suggest.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "features/mcp/tools/tool.h"

namespace oklog::mcp {

// A round duration that divides the range into a few dozen steps, such as "5m".
std::string step_for(const selection& lines);

void suggest_count_over_time(std::string_view purpose, const selection& lines, tool_answer& out);
// Nothing unless both are plain words.
void suggest_lines_with(const selection& lines, std::string_view field, std::string_view value,
                        tool_answer& out);
// For a call that has found no line. The node is then asked why.
void suggest_wider_search(const selection& lines, tool_answer& out);

}  // namespace oklog::mcp
