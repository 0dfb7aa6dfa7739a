// The results of the protocol's methods.
#pragma once

#include <optional>
#include <string>

#include "features/mcp/protocol/json_rpc.h"
#include "oklog/base/result.h"

namespace oklog::mcp {

// Of any method but tools/call; nothing if the request's revision has no such method.
std::optional<ordered_json> immediate_result(const rpc_message& request);

// Of tools/call. An error is the tool's, so that the model sees it and can correct its call.
ordered_json tool_result(const rpc_message& request, const result<std::string>& text);

}  // namespace oklog::mcp
