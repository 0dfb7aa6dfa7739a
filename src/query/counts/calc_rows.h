// The rows of a calculation's answer: which cells of its table make up each one.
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

// For lines that are not grouped: one row for each span, also for those without lines.
std::vector<calc_row> rows_of_spans(const calc_table& table, std::uint32_t spans);

// For each span, the groups that have lines in it: the `groups_max` with the highest result of the
// first function over all spans, then all others together, then the lines without the field.
std::vector<calc_row> rows_of_groups(const calc_table& table, std::size_t groups_max);

}  // namespace oklog
