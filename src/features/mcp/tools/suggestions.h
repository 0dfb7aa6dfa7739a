// Builds the follow-up calls that several tools suggest.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "features/mcp/tools/tool.h"

namespace oklog::mcp {

// Returns a round duration, such as "5m", that divides the range into a few dozen steps.
std::string step_for(const selection& lines);

void suggest_count_over_time(std::string_view purpose, const selection& lines, tool_response& out);
// Suggests nothing unless both `field` and `value` pass is_plain_word().
void suggest_lines_with(const selection& lines, std::string_view field, std::string_view value,
                        tool_response& out);
// Call this if no lines were found. run_tool() then also asks the node why nothing matched.
void suggest_wider_search(const selection& lines, tool_response& out);

}  // namespace oklog::mcp
