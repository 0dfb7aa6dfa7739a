// A tool consists of two pure functions. `ask` turns the arguments into a request for one of the
// node's routes, and `tell` formats the node's response for the model.
#pragma once

#include <string_view>
#include <vector>

#include "features/mcp/tools/arguments.h"
#include "features/mcp/tools/selection.h"
#include "features/mcp/tools/tool_response.h"
#include "oklog/http/local_request.h"
#include "oklog/http/url.h"

namespace oklog::mcp {

struct tool_call {
  arguments given;
  selection lines;
  wall_time now;
};

struct tool {
  std::string_view name;
  std::string_view title;
  std::string_view description;
  std::vector<tool_parameter> parameters;
  // Fails with `invalid` if an argument is not valid.
  result<http::target> (*ask)(const tool_call& call);
  // REQUIRES: the response has status 200.
  result<> (*tell)(const tool_call& call, const http::held_response& response, tool_response& out);
};

tool search_lines_tool();
tool count_lines_tool();
tool find_patterns_tool();
tool find_changes_tool();
tool show_context_tool();
tool list_fields_tool();
tool cluster_status_tool();

const std::vector<tool>& all_tools();
// Returns null if there is no tool with that name.
const tool* find_tool(std::string_view name);

}  // namespace oklog::mcp
