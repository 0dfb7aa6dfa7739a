// Formats log lines as rows of a result. Each source's topic and labels are printed once, with a
// number that the rows refer to.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/tool_response.h"

namespace oklog::mcp {

inline constexpr std::size_t line_bytes_usually = 400;
inline constexpr std::size_t line_bytes_in_focus = 6000;

class line_rows {
 public:
  explicit line_rows(tool_response& out) : out_(out) {}

  // Returns false if the line does not fit in the result.
  bool add(const found_line& line, std::size_t bytes_max, std::string_view prefix = "");
  // Adds a note with the number of truncated lines, if there are any.
  void finish();

 private:
  tool_response& out_;
  std::vector<std::string> sources_;
  std::size_t cut_ = 0;
};

}  // namespace oklog::mcp
