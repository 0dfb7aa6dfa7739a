// A part of a metric query while it is evaluated. It gives its values one step at a time, so that
// memory is needed for the series of a step and not for those of all steps.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "features/loki/logql/metrics/evaluation.h"

namespace oklog::logql {

struct vector_element {
  series_number series;
  double value;
};
using instant_vector = std::vector<vector_element>;

class vector_source {
 public:
  explicit vector_source(evaluation& e) : evaluation_(e) {}
  virtual ~vector_source() = default;

  // Replaces what `out` holds. REQUIRES: it is called for each step in turn, from 0 on.
  result<> at(std::uint32_t step, instant_vector& out) {
    out.clear();
    TRY(fill(step, out));
    if (out.size() > longest_) {
      evaluation_.use_bytes((out.size() - longest_) * sizeof(vector_element));
      longest_ = out.size();
    }
    return evaluation_.check();
  }

 protected:
  virtual result<> fill(std::uint32_t step, instant_vector& out) = 0;

  evaluation& evaluation_;

 private:
  std::size_t longest_ = 0;
};

using source_ptr = std::unique_ptr<vector_source>;

}  // namespace oklog::logql
