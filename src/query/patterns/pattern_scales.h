// Computes a pattern's importance as its severity times the evidence that its rate has risen.
#pragma once

#include <cstddef>
#include <limits>
#include <span>

#include "oklog/query/shape_table.h"

namespace oklog {

class pattern_scales {
 public:
  // If `all_new` is true, no pattern occurred before the range, so every line counts as a rise.
  pattern_scales(std::span<const pattern_count_row> rows, bool all_new);

  double weight_of(const pattern_count_row& row) const;

 private:
  double steepest_rise(const pattern_count_row& row) const;

  bool all_new_;
  // The first time bucket that has any lines. The start of logging does not count as a rise.
  std::size_t first_span_ = std::numeric_limits<std::size_t>::max();
};

}  // namespace oklog
