// Finds the parts of a metric query that the query engine can compute directly.
#pragma once

#include <optional>

#include "features/loki/logql/metrics/sample_request.h"

namespace oklog::logql {

// A range aggregation, optionally inside a `sum` whose groups can be computed directly from the
// lines. Both members point into the syntax tree.
struct metric_subquery {
  const range_aggregation* range = nullptr;
  const vector_aggregation* sum = nullptr;
};

// Returns nullopt unless the whole of `m` is a `metric_subquery`.
std::optional<metric_subquery> as_question_part(const metric& m);
// REQUIRES: `times` has been rounded to steps.
sample_request question_for(const metric_subquery& part, const evaluation_times& times);

}  // namespace oklog::logql
