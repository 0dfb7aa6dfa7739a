// Defines the client and time range that every request to Loki's read API has, and converts a
// request into a query for the engine.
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

enum class partial_results : std::uint8_t {
  allowed,
  hidden_by_client,   // The client would hide the warning, and has not allowed partial results.
  refused_by_header,  // The request has the header `X-Oklog-Partial: refuse`.
};

struct asker {
  access::principal_ptr who = access::anybody();
  std::vector<std::string> tenants = {};  // From X-Scope-OrgID. Empty means all tenants.
  bool categorizes_labels = false;        // True if the client requested label types.
  bool accepts_cut = false;  // True for Grafana Drilldown, which accepts truncated results.
  partial_results partial = partial_results::allowed;
  wall_time now = {};
};

// Neither `start` nor `end` is earlier than 1970.
struct time_range {
  wall_time start;  // inclusive
  wall_time end;    // exclusive
};

struct engine_query {
  query asked;         // Includes labels, is in ascending order and has no limit.
  bool exact = false;  // See logql::lowered_query.
  // Explains that the query selects topics that the client may not read. It is usually empty.
  std::string warning = {};
};

// Returns a query that finds at least the records that `lines` accepts, within the topics that the
// client may read. Both times are inclusive and in Unix milliseconds. `also` holds further
// parameters for the engine, which are certain to apply only if the result is exact.
result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     std::int64_t first_ms, std::int64_t last_ms,
                                     const parameters& also = {});
// This overload covers every millisecond that overlaps `range`.
result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     const time_range& range, const parameters& also = {});

}  // namespace oklog::api::loki
