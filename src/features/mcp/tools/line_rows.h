// Log lines as rows of an answer. The topic and labels of a source are given once, under a number.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/tool_answer.h"

namespace oklog::mcp {

inline constexpr std::size_t line_bytes_usually = 400;
inline constexpr std::size_t line_bytes_in_focus = 6000;

class line_rows {
 public:
  explicit line_rows(tool_answer& out) : out_(out) {}

  // False if there is no room for it.
  bool add(const found_line& line, std::size_t bytes_max, std::string_view prefix = "");
  // Notes how many lines were cut, if any.
  void finish();

 private:
  tool_answer& out_;
  std::vector<std::string> sources_;
  std::size_t cut_ = 0;
};

}  // namespace oklog::mcp
