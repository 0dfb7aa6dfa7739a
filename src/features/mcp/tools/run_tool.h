// One call of a tool, from its arguments to the text for the model.
#pragma once

#include <string>

#include "features/mcp/node_link.h"
#include "features/mcp/tools/tool.h"

namespace oklog::mcp {

// Takes at most call_time_max. The sentence of an error says what the model or its user can do.
env::awaitable<result<std::string>> run_tool(env::environment env, const tool& t, const json& given,
                                             node_link& node);

}  // namespace oklog::mcp
