// Puts the vectors of all steps together as the series of an answer.
#pragma once

#include <vector>

#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/vector_source.h"

namespace oklog::logql {

// An answer that is cut has the largest series_max of this many series.
inline constexpr std::uint32_t candidate_series_max = 4 * series_max;

class result_collector {
 public:
  struct rules {
    metric_result::kind is = metric_result::kind::matrix;
    bool keeps_order = false;  // of the one vector; otherwise series are ordered by labels
    bool may_cut = false;
  };

  result_collector(evaluation& e, const rules& r) : evaluation_(e), rules_(r), places_(e) {}

  // Error: invalid, if there are too many series.
  result<> add(std::int64_t ms, const instant_vector& values);
  metric_result finish() &&;

 private:
  struct collected {
    series_number series;
    double size = 0;  // the sum of its magnitudes
    std::vector<point> points = {};
  };

  evaluation& evaluation_;
  rules rules_;
  series_marks places_;  // in `all_`
  std::vector<collected> all_;
};

}  // namespace oklog::logql
