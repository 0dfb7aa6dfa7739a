// The answer to a calculation, as /store/calc sends it (docs/protocol.md).
#pragma once

#include <optional>
#include <string>

#include "oklog/query/coverage.h"
#include "oklog/query/histogram.h"

namespace oklog {

// One object, one line: {"functions":[{"name":"p95(took)","unit":"seconds","exact":true}],
// "by":"path","rows":[{"value":"/tea","lines":N,"results":[0.25]}, ...],"fields":[...],"total":N,
// "coverage":{...}}. With `over_time` each row has "from_ms". If the table is full:
// {"error":"..."}. REQUIRES: h.calc().
std::string calc_json(const time_histogram& h, const coverage& c, const query_stats& s,
                      std::size_t groups_max, bool over_time,
                      std::optional<bool> done = std::nullopt);

}  // namespace oklog
