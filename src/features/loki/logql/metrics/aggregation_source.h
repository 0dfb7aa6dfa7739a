// sum, avg, min, max, count, stddev and stdvar; topk, bottomk, sort and sort_desc.
#pragma once

#include "features/loki/logql/metrics/vector_source.h"
#include "features/loki/logql/syntax/tree.h"

namespace oklog::logql {

// Where values decide an order, NaN comes last, and equal values are ordered by their labels.
source_ptr make_aggregation_source(evaluation& e, const vector_aggregation& aggregation,
                                   source_ptr of);

}  // namespace oklog::logql
