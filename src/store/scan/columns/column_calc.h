// Adds lines to a calculation by the numbers of their values (column_values.h). Each different
// value is parsed once, and each group's cell is looked up once for each span of time.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/query/calc_table.h"
#include "store/scan/columns/column_values.h"

namespace oklog {

class column_calc {
 public:
  // `fields`: the one that lines are grouped by, if any, then those of the calculation. All calls
  // have the same `fields` and `to`. REQUIRES: some lines, ascending.
  void add(std::span<const column_values> fields, std::span<const std::uint32_t> lines,
           std::uint32_t span, calc_table& to);

 private:
  struct known_cell {
    std::uint32_t span = ~0U;
    std::uint32_t cell = 0;
  };
  // The values for number n are those from ends[n - 1] to ends[n].
  struct parsed_values {
    std::vector<field_measure::parsed> values;
    std::vector<std::uint32_t> ends;
  };

  void find_cells(const column_values& groups, std::span<const std::uint32_t> lines,
                  std::uint32_t span, calc_table& to);
  void add_field(const column_values& field, parsed_values& parsed, field_measure& to);
  std::span<const std::string_view> decode(std::string_view encoded);
  std::span<const std::string_view> decode_different(std::string_view encoded);

  std::vector<known_cell> known_;  // for each number that stands for at most one group
  std::vector<parsed_values> parsed_;
  // A line and its cell; a line with an array of groups has several.
  std::vector<std::uint32_t> lines_;
  std::vector<std::uint32_t> cells_;
  std::vector<std::uint32_t> amount_cells_;
  std::vector<double> amounts_;
  std::vector<std::vector<std::string_view>> decoded_{1};
};

}  // namespace oklog
