// The parts of a metric query that the engine answers.
#pragma once

#include <optional>

#include "features/loki/logql/metrics/sample_question.h"

namespace oklog::logql {

// A range aggregation, alone or with a `sum` around it whose groups its lines can go to at once.
// It points into the tree.
struct question_part {
  const range_aggregation* range = nullptr;
  const vector_aggregation* sum = nullptr;
};

// Nothing unless all of `m` is such a part.
std::optional<question_part> as_question_part(const metric& m);
// REQUIRES: rounded times.
sample_question question_for(const question_part& part, const evaluation_times& times);

}  // namespace oklog::logql
