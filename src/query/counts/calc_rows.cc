#include "query/counts/calc_rows.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace oklog {
namespace {

struct ranked_group {
  std::string_view value;
  std::vector<std::uint32_t> cells = {};
  std::pair<std::optional<double>, std::int32_t> result = {};  // `number` and `rest`.
  std::uint64_t lines = 0;
};

// Returns all groups, of which only the first `ranked` are sorted.
std::vector<ranked_group> rank_groups(const calc_table& table, std::size_t ranked,
                                      std::uint64_t min_lines) {
  std::vector<ranked_group> groups;
  value_dictionary values;
  for (std::uint32_t cell = 0; cell < table.cells(); ++cell) {
    const calc_table::group value = table.group_of(cell);
    if (!value) continue;
    const std::uint32_t number = values.add(*value);
    if (number == groups.size()) groups.push_back({*value});
    groups[number].cells.push_back(cell);
  }
  for (ranked_group& g : groups) {
    const calc_value first = table.result_of(table.calc()->functions().front(), g.cells, 1);
    g.lines = table.lines_in(g.cells);
    if (g.lines >= min_lines) g.result = {first.number, first.rest};
  }
  const auto end = groups.begin() + static_cast<std::ptrdiff_t>(std::min(ranked, groups.size()));
  std::partial_sort(groups.begin(), end, groups.end(), [](const auto& a, const auto& b) {
    return std::tie(b.result, b.lines, a.value) < std::tie(a.result, a.lines, b.value);
  });
  return groups;
}

}  // namespace

std::vector<calc_row> rows_of_spans(const calc_table& table, std::uint32_t spans) {
  std::vector<calc_row> rows(spans);
  for (std::uint32_t span = 0; span < spans; ++span) rows[span].span = span;
  for (std::uint32_t cell = 0; cell < table.cells(); ++cell) {
    rows[table.span_of(cell)].cells.push_back(cell);
  }
  return rows;
}

std::vector<calc_row> rows_of_groups(const calc_table& table, const count_report& report) {
  const std::size_t groups_max = report.shown_max;
  std::map<std::tuple<std::uint32_t, calc_row::kind, std::size_t>, calc_row> ordered;
  const auto place = [&](std::uint32_t cell, calc_row::kind is, std::size_t rank) -> calc_row& {
    calc_row& row = ordered[{table.span_of(cell), is, rank}];
    row.is = is;
    row.span = table.span_of(cell);
    row.cells.push_back(cell);
    return row;
  };
  const std::vector<ranked_group> groups = rank_groups(table, groups_max, report.min_lines);
  for (std::size_t rank = 0; rank < groups.size(); ++rank) {
    for (const std::uint32_t cell : groups[rank].cells) {
      if (rank < groups_max) {
        place(cell, calc_row::kind::value, rank).value = groups[rank].value;
      } else {
        place(cell, calc_row::kind::others, 0);
      }
    }
  }
  for (std::uint32_t cell = 0; cell < table.cells(); ++cell) {
    if (!table.group_of(cell)) place(cell, calc_row::kind::none, 0);
  }
  std::vector<calc_row> rows;
  rows.reserve(ordered.size());
  for (auto& [key, row] : ordered) rows.push_back(std::move(row));
  return rows;
}

}  // namespace oklog
