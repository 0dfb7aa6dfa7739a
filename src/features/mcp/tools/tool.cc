#include "features/mcp/tools/tool.h"

#include <algorithm>

namespace oklog::mcp {

const std::vector<tool>& all_tools() {
  static const std::vector<tool> tools{
      search_lines_tool(), count_lines_tool(), find_patterns_tool(), find_changes_tool(),
      show_context_tool(), list_fields_tool(), cluster_status_tool()};
  return tools;
}

const tool* find_tool(std::string_view name) {
  const auto found = std::ranges::find(all_tools(), name, &tool::name);
  return found != all_tools().end() ? &*found : nullptr;
}

}  // namespace oklog::mcp
