// Translates a log query into the question that the engine answers, so that indexes, filters and
// columns exclude what they can. The engine finds at least all records that the pipeline accepts.
#pragma once

#include <string>
#include <vector>

#include "oklog/logql/tree.h"
#include "oklog/query/query.h"

namespace oklog::logql {

struct lowered_query {
  parameters asked;  // for parse_query(), without times, order and limit
  // The engine finds exactly the records that the selector and all filtering stages accept.
  bool exact = false;
};

lowered_query lower(const log_query& q, const std::vector<std::string>& tenants);

}  // namespace oklog::logql
