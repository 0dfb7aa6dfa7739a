// How much attention a pattern deserves: its severity, times the evidence that it rose.
#pragma once

#include <cstddef>
#include <limits>
#include <span>

#include "oklog/query/shape_table.h"

namespace oklog {

class pattern_scales {
 public:
  // `all_new`: none of the patterns occurred before the range, so each line is evidence.
  pattern_scales(std::span<const shape_row> rows, bool all_new);

  double weight_of(const shape_row& row) const;

 private:
  double steepest_rise(const shape_row& row) const;

  bool all_new_;
  // The first span with any line. That logs begin there is no rise.
  std::size_t first_span_ = std::numeric_limits<std::size_t>::max();
};

}  // namespace oklog
