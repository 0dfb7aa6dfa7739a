// Translates a log query into the question that the engine answers, so that indexes, filters and
// columns exclude what they can. The engine finds at least all records that the pipeline accepts.
#pragma once

#include <string>
#include <vector>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/query/query.h"

namespace oklog::logql {

struct lowered_query {
  parameters asked;  // for parse_query(), without times, order and limit
  // Among records without an added part, the engine finds exactly those that the pipeline accepts,
  // and no stage changes their line or labels.
  bool exact = false;
};

lowered_query lower(const log_query& q, const std::vector<std::string>& tenants);

}  // namespace oklog::logql
