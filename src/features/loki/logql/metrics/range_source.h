// A range aggregation, from the table of its samples.
#pragma once

#include "features/loki/logql/metrics/sample_question.h"
#include "features/loki/logql/metrics/vector_source.h"

namespace oklog::logql {

// `table` answers `q`, which was made for `range`. Error: invalid, if a line has failed the query
// or a limit is passed; or cancelled.
result<source_ptr> make_range_source(evaluation& e, const range_aggregation& range,
                                     const sample_question& q, const series_table& table);

}  // namespace oklog::logql
