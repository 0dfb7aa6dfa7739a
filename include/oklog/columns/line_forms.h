// Groups a block's lines by form. Lines of the same form have the same constant text and differ
// only in their values (docs/dev/format.md, "Pieces and steps").
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace oklog::columns {

// A piece is a part of a line that consists of constant text and the value that follows it.
struct form_fragment {
  static constexpr std::uint32_t no_column = UINT32_MAX;

  std::string_view literal;
  std::uint32_t column = no_column;  // Only the last piece of a form may have no column.
};

struct line_forms {
  std::vector<std::vector<form_fragment>> all;
  std::vector<std::uint16_t> of_line;  // For each line, an index into `all`.
};

}  // namespace oklog::columns
