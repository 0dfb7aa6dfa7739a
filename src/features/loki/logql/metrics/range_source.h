// Evaluates a range aggregation from the table of its samples.
#pragma once

#include "features/loki/logql/metrics/sample_request.h"
#include "features/loki/logql/metrics/vector_source.h"

namespace oklog::logql {

// `table` is the result of `q`, which was built for `range`. Fails with errc::invalid if a line has
// a pipeline error or a limit is exceeded, and with errc::cancelled if the query is cancelled.
result<source_ptr> make_range_source(evaluation& e, const range_aggregation& range,
                                     const sample_request& q, const series_table& table);

}  // namespace oklog::logql
