// Builds the rows of a calculation's result from the cells of its table.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/query/calc_table.h"

namespace oklog {

struct calc_row {
  enum class kind : std::uint8_t { all, value, others, none };
  kind is = kind::all;
  std::string_view value;
  std::uint32_t span = 0;
  std::vector<std::uint32_t> cells;
};

// Returns one row for each time bucket, including empty ones. This is used for ungrouped lines.
std::vector<calc_row> rows_of_spans(const calc_table& table, std::uint32_t spans);

// Returns a row for each non-empty group in each time bucket. The top `shown_max` groups come
// first, ranked by the first function over the whole range. They are followed by one row for all
// other groups and one for the lines without the field.
std::vector<calc_row> rows_of_groups(const calc_table& table, const count_report& report);

}  // namespace oklog
