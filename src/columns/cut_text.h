// Represents the lines of a block after they have been split into constant text and values.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "columns/fragment_table.h"
#include "oklog/columns/text_span.h"

namespace oklog::columns {

struct cut_line {
  text_span text;  // Excludes the line feed.
  std::uint32_t first_piece = 0;
  std::uint32_t pieces = 0;
  std::uint32_t first_value = 0;
  std::string_view level;  // Empty unless splitting the line also revealed its level.
};

struct cut_text {
  std::string_view text;
  std::vector<cut_line> lines;
  std::vector<fragment_number> path;  // The pieces of all lines, concatenated.
  std::vector<text_span> values;   // One entry for each piece in `path` that has a value.

  std::string_view view(text_span span) const { return {text.data() + span.begin, span.size}; }
  std::span<const fragment_number> path_of(const cut_line& line) const {
    return {path.data() + line.first_piece, line.pieces};
  }
};

}  // namespace oklog::columns
