// Counts lines by the numbers of their values (column_values.h). A value is only looked up in the
// histogram once for each span of time, however many blocks have it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "oklog/query/histogram.h"
#include "store/scan/columns/column_values.h"

namespace oklog {

class column_tally {
 public:
  // All calls have the same `fields`.
  void add(std::span<const column_values> fields, std::span<const std::uint32_t> lines,
           std::uint32_t span, time_histogram& to);
  // Hands over what is still held back.
  void flush(std::span<const column_values> fields, time_histogram& to);

  const value_dictionary& pairs() const { return pairs_; }

 private:
  void count(std::uint32_t group, std::uint32_t lines = 1) {
    if (lines_[group] == 0) [[unlikely]]
      counted_.push_back(group);
    lines_[group] += lines;
  }
  void add_pairs(std::span<const column_values> fields, std::span<const std::uint32_t> lines);

  std::uint32_t span_ = 0;
  std::vector<std::uint64_t> lines_;    // of each value or pair, in that span
  std::vector<std::uint32_t> counted_;  // those that have any
  value_dictionary pairs_;              // the encoded values of the first two fields, or of more
  integer_cache known_pairs_;
  std::vector<std::uint32_t> of_lines_;  // the number of each line's values so far
};

}  // namespace oklog
