// What all questions of Loki's read API have in common: who asks, about which time, and how that
// becomes a query for the engine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/access/principal.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/query/query.h"

namespace oklog::api::loki {

struct asker {
  access::principal_ptr who = access::anybody();
  std::vector<std::string> tenants = {};  // of X-Scope-OrgID; empty: all
  bool categorizes_labels = false;        // wants the type of each label
  bool accepts_cut = false;      // Drilldown: over a limit it wants a warning instead of an error
  bool refuses_partial = false;  // it shows no warnings, and has not allowed a partial answer
  wall_time now = {};
};

// Neither end is before 1970.
struct time_range {
  wall_time start;  // inclusive
  wall_time end;    // exclusive
};

struct engine_query {
  query asked;         // with labels, in ascending order, without a limit
  bool exact = false;  // see logql::lowered_query
};

// Finds at least the records that `lines` accepts, in the topics that the asker may see. Both times
// are Unix milliseconds, and inclusive.
result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     std::int64_t first_ms, std::int64_t last_ms);
// The same for every millisecond that `range` touches.
result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     const time_range& range);

}  // namespace oklog::api::loki
