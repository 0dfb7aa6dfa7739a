// One column of a CSV file. Cells are separated by commas, semicolons, tabs or bars, and may be
// quoted, also over several lines.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

// `line` counts from 1.
using list_cell_taker = std::function<result<>(std::string_view cell, std::size_t line)>;

// `column` is a name in the header, in any case, or a number from 1 if the file has no header.
// Lines that begin with # are comments, but the header may be one. A row that is too short gives an
// empty cell. Errors: invalid, and those of `take`.
result<> read_list_column(std::string_view text, const std::string& column,
                          const list_cell_taker& take);

}  // namespace oklog
