// Reads a series_table one series at a time, in an order that depends only on what it holds.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/query/series_table.h"

namespace oklog {

// Only what the table's cell_needs ask for is set.
struct series_cell {
  std::uint32_t span = 0;
  std::uint64_t count = 0;  // at least 1
  double sum = 0;
  double min = 0;  // NaN only if all values are
  double max = 0;
  timed_value first = {};
  timed_value last = {};
  std::span<const double> values = {};       // in no particular order
  std::span<const std::int64_t> times = {};  // of these values
};

class series_reader {
 public:
  // The table must outlive the reader, unchanged.
  explicit series_reader(const series_table& table);

  // The series that have samples, ascending by key.
  std::size_t size() const { return series_.size(); }
  std::string_view key(std::size_t series) const { return table_.keys_[series_[series]]; }
  // Ascending by span. The values of each cell directly follow those of the one before.
  void read(std::size_t series, std::vector<series_cell>& cells) const;

 private:
  friend class series_table;
  std::span<const std::uint32_t> cell_numbers(std::size_t series) const;
  void order_cells();
  void order_samples();

  const series_table& table_;
  std::vector<std::uint32_t> series_;         // their numbers in the table
  std::vector<std::uint32_t> cells_;          // their numbers, series after series
  std::vector<std::uint32_t> cells_begin_;    // by the series' number, and one for the end
  std::vector<std::uint32_t> samples_begin_;  // by the cell's number
  std::vector<double> values_;
  std::vector<std::int64_t> times_;
};

}  // namespace oklog
